#include "archive/archive_verifier.h"

#include <algorithm>

#include "archive/archive_state.h"
#include "archive/archive_status.h"
#include "archive/shard_archive.h"
#include "shard/ask_shard.h"
#include "tributary/archive/verification.h"

namespace tributary::broker {

namespace {

// At the default interval: an hour after the start, and then every six hours.
constexpr int kIntervalsUntilFirstPass = 12, kIntervalsBetweenPasses = 72;
constexpr std::chrono::milliseconds kSuspicionPause{500};  // readers of one gap come in numbers
constexpr std::chrono::milliseconds kFailedPassPause{10'000};

std::chrono::milliseconds intervals(const ArchiveService& service, int count) {
  return count * std::min<std::chrono::milliseconds>(service.interval, std::chrono::hours(1));
}

// Returns what is wrong with the partition's objects. Empty: nothing.
std::string describe_loss(const archive::PartitionAddress& address, const std::string& store,
                          const std::vector<archive::OffsetRange>& gaps,
                          const std::vector<archive::SegmentObject>& too_small) {
  if (!too_small.empty())
    return fmt::format(
        "{}{} in {} is too small to contain records; restore an intact copy, or delete the object",
        address.prefix(), too_small.front().name(), store);
  if (gaps.empty()) return {};
  return fmt::format(
      "{}-{}: neither the log nor {} has {}{}. Restore the objects under {}, or run 'tributary archive "
      "verify {} --accept-gaps'",
      address.topic, address.partition, store, archive::to_string(gaps.front()),
      gaps.size() > 1 ? fmt::format(" (and {} more gaps)", gaps.size() - 1) : "", address.prefix(),
      address.topic);
}

}  // namespace

void ArchiveVerifier::Order::add(Order other) {
  is_all = is_all || other.is_all;
  topics.merge(other.topics);
  partitions.merge(other.partitions);
  std::ranges::move(other.waiting, std::back_inserter(waiting));
}

bool ArchiveVerifier::Order::has(const ArchiveLag& lag) const {
  return is_all || topics.contains(lag.topic_id) || partitions.contains({lag.topic_id, lag.partition});
}

ArchiveVerifier::ArchiveVerifier(ArchiveService& service)
    : service_(service),
      problem_(service.problems, ArchiveTrouble::kVerify),
      verifying_(service.pool, [this] { run(); }),
      ordering_(service.pool, [this] {
        add_order({true, {}, {}, {}}, {});
        ordering_.run_after(intervals(service_, kIntervalsBetweenPasses));
      }) {
  ordering_.run_after(intervals(service, kIntervalsUntilFirstPass));
  service.problems.observe_gaps([this](const archive::PartitionAddress& address) {
    add_order({false, {}, {{address.topic_id, address.partition}}, {}}, kSuspicionPause);
  });
}

void ArchiveVerifier::verify_all(Done done) { add_order({true, {}, {}, {std::move(done)}}, {}); }

void ArchiveVerifier::verify(const std::vector<Uuid>& topics, Done done) {
  for (const Uuid& topic : topics) service_.state->store_again(topic);
  add_order({false, {topics.begin(), topics.end()}, {}, {std::move(done)}}, {});
}

void ArchiveVerifier::add_order(Order order, std::chrono::milliseconds delay) {
  const Lock lock(mutex_);
  order_.add(std::move(order));
  verifying_.run_after(delay);
}

void ArchiveVerifier::run() {
  Lock lock(mutex_);
  Order order = std::exchange(order_, {});
  lock.unlock();
  order.partitions.merge(std::exchange(with_gaps_, {}));
  const bool has_losses = lost_offsets_.compare_with_store();
  if (const Status compared = carry_out(order); !compared) {
    problem_.raise("cannot compare the archive with the logs, trying again later: " +
                   compared.error().message);
    return add_order(std::move(order), std::min(intervals(service_, 1), kFailedPassPause));
  }
  problem_.clear();
  if (has_losses || !with_gaps_.empty()) verifying_.run_after(intervals(service_, 1));
  for (const Done& done : order.waiting) done();
}

// The offsets are taken before the listing, so the store must have all that they say.
Status ArchiveVerifier::carry_out(const Order& order) {
  std::map<Uuid, Partitions> topics;
  for (const ArchiveLag& lag : archive_lags(service_)) {
    if (lag.archived > 0 && order.has(lag)) topics[lag.topic_id].try_emplace(lag.partition, lag);
  }
  for (const auto& [id, partitions] : topics) TRIBUTARY_TRY(compare_topic(partitions));
  return {};
}

Status ArchiveVerifier::compare_topic(const Partitions& partitions) {
  const ArchiveLag& first = partitions.begin()->second;
  const archive::PartitionAddress address{node_.cluster_id, first.topic, first.topic_id, first.partition};
  // The leader of the first partition looks after the manifest, which is beside the partitions' folders.
  const bool keeps_manifest = first.partition == 0;
  const std::string prefix =
      partitions.size() == 1 && !keeps_manifest
          ? address.prefix()
          : fmt::format("{}/{}/{}/", address.cluster_id, address.topic, address.topic_id.to_string());
  std::set<int32_t> listed;
  bool has_manifest = false;
  archive::ArchiveVisitor visitor;
  visitor.wants_partition = [&](const auto& found) { return partitions.contains(found.partition); };
  visitor.on_partition = [&](const auto& found, const archive::SegmentListing& stored) {
    listed.insert(found.partition);
    return compare(partitions.at(found.partition), stored);
  };
  visitor.on_manifest = [&](const auto&, const auto&) { has_manifest = true; };
  TRIBUTARY_TRY(archive::walk_archive([&](const auto& request) { return service_.store->list(request); },
                                      prefix, visitor));
  for (const auto& [partition, lag] : partitions) {
    if (!listed.contains(partition)) TRIBUTARY_TRY(compare(lag, {}));
  }
  if (keeps_manifest && !has_manifest) service_.state->store_again(first.topic_id);
  return {};
}

Status ArchiveVerifier::compare(const ArchiveLag& lag, const archive::SegmentListing& stored) {
  const archive::PartitionAddress address{node_.cluster_id, lag.topic, lag.topic_id, lag.partition};
  const archive::PartitionFindings found = archive::examine(stored, lag.expected);
  // Without a start mark, other readers would not see that the first objects are missing.
  if (!found.gaps.empty() && !stored.has_marked_start())
    TRIBUTARY_TRY(archive::mark_absent(
        *service_.store, address,
        {0, std::min(found.gaps.front().from,
                     stored.objects.empty() ? INT64_MAX : stored.objects.front().first)}));
  if (!found.gaps.empty() && !stored.had_gap)
    TRIBUTARY_TRY(archive::mark_gap(*service_.store, address, found.gaps.front()));
  const bool has_problem = ask_shard(*node_.shards[lag.place.shard], [&](Shard& shard) {
    LedPartition* led = shard.archive().find(lag.place);
    if (led == nullptr) return false;
    const auto lost = led->upload().repair(found.gaps);
    for (const archive::OffsetRange& gap : archive::without(found.gaps, {lost.begin(), lost.end()}))
      spdlog::warn("{}-{}: the archive is missing {}; uploading them again", lag.topic, lag.partition,
                   archive::to_string(gap));
    const std::string text = describe_loss(address, service_.store->name(), lost, found.too_small);
    if (text.empty() == led->gap_problem.is_raised()) service_.state->note_change();
    text.empty() ? led->gap_problem.clear() : led->gap_problem.raise(text);
    return !text.empty();
  });
  if (has_problem) with_gaps_.emplace(lag.topic_id, lag.partition);
  return {};
}

}  // namespace tributary::broker
