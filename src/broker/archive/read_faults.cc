#include "archive/read_faults.h"

#include "archive/archive_cache.h"
#include "archive/archive_service.h"
#include "archive/shard_archive.h"

namespace tributary::broker {

namespace {
constexpr std::chrono::seconds kReadReviewEvery{1};
constexpr int64_t kReadPauseNs = 1'000'000'000;
constexpr int64_t kReadSilenceNs = 10'000'000'000;
constexpr int64_t kReadFaultLastsNs = 30'000'000'000;
}  // namespace

void ReadFaults::begin(const archive::PartitionAddress& address) {
  if (is_stopped_) return;
  ArchiveProblems& problems = shard_.archive().service().problems;
  Reads& reads =
      partitions_.try_emplace({address.topic_id, address.partition}, problems, address).first->second;
  if (reads.pending++ == 0) reads.waits_since_ns = shard_.now_ns();
  review_later();
}

void ReadFaults::end(const Key& key, const std::string& object, const Status& outcome) {
  const auto at = partitions_.find(key);
  if (at == partitions_.end()) return;
  Reads& reads = at->second;
  --reads.pending;
  reads.waits_since_ns = shard_.now_ns();
  if (!outcome) return raise(reads, outcome.error(), object);
  if (reads.failed_object.value_or(object) == object) reads.clear_fault();
}

void ReadFaults::note_success(const Key& key, const std::string& object) {
  const auto at = partitions_.find(key);
  if (at != partitions_.end() && at->second.failed_object == object) at->second.clear_fault();
}

std::optional<Error> ReadFaults::of(const Key& key) const {
  const auto at = partitions_.find(key);
  return at == partitions_.end() ? std::nullopt : at->second.fault;
}

Status ReadFaults::check_pause(const Key& key, const std::string& object) const {
  const auto at = partitions_.find(key);
  if (at == partitions_.end()) return {};
  const Reads& reads = at->second;
  if (!reads.fault || reads.failed_object != object || shard_.now_ns() - reads.failed_ns >= kReadPauseNs)
    return {};
  return tl::unexpected<Error>(*reads.fault);
}

Error ReadFaults::silence(const archive::PartitionAddress& address) const {
  return explain(address, shard_.archive().service().cache->silence());
}

void ReadFaults::stop() {
  is_stopped_ = true;
  timer_.cancel();
  partitions_.clear();
}

Error ReadFaults::explain(const archive::PartitionAddress& address, const Error& cause) const {
  return {cause.code == Errc::kCorruption ? Errc::kCorruption : Errc::kIo,
          fmt::format("cannot read the archived records of {}-{} in {}: {}", address.topic, address.partition,
                      shard_.archive().service().store->name(), cause.message)};
}

void ReadFaults::raise(Reads& reads, const Error& cause, std::optional<std::string> object) {
  reads.fault = explain(reads.address, cause);
  reads.failed_object = std::move(object);
  reads.failed_ns = shard_.now_ns();
  reads.problem.raise(reads.fault->message);
}

void ReadFaults::review_later() {
  if (!timer_.armed() && !partitions_.empty())
    timer_ = shard_.timers().after(kReadReviewEvery, [this] { review(); });
}

void ReadFaults::review() {
  timer_ = {};
  const int64_t now = shard_.now_ns();
  const ArchiveCache& cache = *shard_.archive().service().cache;
  for (auto at = partitions_.begin(); at != partitions_.end();) {
    Reads& reads = at->second;
    const bool has_failed = reads.fault && now - reads.failed_ns < kReadFaultLastsNs;
    if (reads.pending > 0 && now - reads.waits_since_ns >= kReadSilenceNs) {
      if (!has_failed || !reads.failed_object) raise(reads, cache.silence(), std::nullopt);
    } else if (!has_failed) {
      reads.clear_fault();
    }
    at = reads.pending == 0 && !reads.fault ? partitions_.erase(at) : std::next(at);
  }
  review_later();
}

}  // namespace tributary::broker
