#include "archive/archive_problems.h"

#include <spdlog/spdlog.h>

namespace tributary::broker {

namespace {

constexpr int kMostLinesPerMinute = 30;

// Returns whether another line may be logged. An outage of the store can stop thousands of partitions.
bool allow_line(int64_t now_ns, int64_t& minute, int& lines) {
  if (std::exchange(minute, now_ns / 60'000'000'000) != minute) lines = 0;
  if (lines == kMostLinesPerMinute) return false;
  ++lines;
  return true;
}

// A recovery begins in a cluster that is healthy apart from its hold. A late source is the link's problem.
HealthProblem::Severity severity_of(ArchiveTrouble kind) {
  const bool is_expected = kind == ArchiveTrouble::kHold || kind == ArchiveTrouble::kHourlySource;
  return is_expected ? HealthProblem::Severity::kWarning : HealthProblem::Severity::kAttention;
}

std::string health_kind(ArchiveTrouble kind) { return fmt::format("archive_{}", name_of(kind)); }

}  // namespace

std::string_view name_of(ArchiveTrouble kind) {
  constexpr std::string_view kNames[] = {
      "hold",          "store", "upload", "settings", "read",   "restore", "hourly_files",
      "hourly_source", "table", "expiry", "verify",   "damage", "gap"};
  return kNames[static_cast<size_t>(kind)];
}

std::vector<ArchiveProblems::Problem> ArchiveProblems::list() const {
  const Lock lock(mutex_);
  std::vector<Problem> all;
  all.reserve(problems_.size());
  for (const auto& [key, text] : problems_) all.push_back({key.first, text});
  return all;
}

bool ArchiveProblems::has(ArchiveTrouble kind) const {
  const Lock lock(mutex_);
  return has_locked(kind);
}

bool ArchiveProblems::has_locked(ArchiveTrouble kind) const {
  const auto first = problems_.lower_bound({kind, 0});
  return first != problems_.end() && first->first.first == kind;
}

void ArchiveProblems::stop() {
  const Lock lock(mutex_);
  is_stopped_ = true;
}

void ArchiveProblems::note_gap(const archive::PartitionAddress& address, const archive::OffsetRange& gap,
                               std::string_view consequence) {
  gap_offsets_.add(static_cast<uint64_t>(gap.until - gap.from));
  suspect_gap(address);
  const Lock lock(mutex_);
  if (allow_line(clock_.monotonic_ns(), minute_, lines_))
    spdlog::error("{}-{}: the archive does not have {}, {}", address.topic, address.partition,
                  archive::to_string(gap), consequence);
}

ArchiveProblems::Key ArchiveProblems::raise(Key key, const std::string& text) {
  const Lock lock(mutex_);
  if (is_stopped_) return key;
  const bool is_first = !has_locked(key.first);
  if (key.second == 0) key.second = ++last_number_;
  if (std::exchange(problems_[key], text) == text) return key;
  if (allow_line(clock_.monotonic_ns(), minute_, lines_)) spdlog::error("{}", text);
  if (is_first)
    health_.raise({health_kind(key.first), "",
                   fmt::format("{}; 'tributary archive status' shows the details",
                               key.first == ArchiveTrouble::kHold
                                   ? "the cluster is awaiting recovery"
                                   : fmt::format("the archive has a problem of type {}", name_of(key.first))),
                   severity_of(key.first)});
  return key;
}

void ArchiveProblems::clear(const Key& key) {
  const Lock lock(mutex_);
  problems_.erase(key);
  if (!is_stopped_ && !has_locked(key.first)) health_.clear(health_kind(key.first));
}

void ArchiveProblem::clear() {
  if (is_raised()) problems_.clear(key_);
  key_.second = 0;
}

}  // namespace tributary::broker
