#include "archive/lost_offsets.h"

#include <sstream>

#include "archive/hold_watch.h"
#include "partitions/log_dir_failures.h"
#include "partitions/partition_manager.h"
#include "tributary/archive/gaps.h"

namespace tributary::broker {
namespace {

// Each line has TOPIC TOPIC-ID PARTITION FROM UNTIL.
constexpr std::string_view kLossesFile = "/unarchived-offsets-checkpoint";

}  // namespace

std::vector<std::string> working_log_directories(const PartitionService& partitions) {
  std::vector<std::string> paths;
  const auto& directories = partitions.manager->directories();
  for (size_t i = 0; i < directories.size(); ++i)
    if (!partitions.log_dir_failures->has_failed(i)) paths.push_back(directories[i]->path());
  return paths;
}

LostOffsets::LostOffsets(ArchiveService& service)
    : service_(service), saving_(service.pool, [this] { save(); }) {}

void LostOffsets::load() {
  const Lock lock(mutex_);
  for (const std::string& directory : working_log_directories(partitions_)) {
    std::istringstream lines(
        storage::read_file(partitions_.manager->file_system(), directory + std::string(kLossesFile))
            .value_or(""));
    archive::PartitionAddress address{service_.node.cluster_id, "", {}, 0};
    archive::OffsetRange offsets;
    for (std::string id;
         lines >> address.topic >> id >> address.partition >> offsets.from >> offsets.until;) {
      address.topic_id = Uuid::parse(id).value_or(Uuid{});
      if (!address.topic_id.is_zero() && offsets.from >= 0 && offsets.from < offsets.until)
        note(address, offsets);
    }
  }
  if (!losses_.empty()) service_.problems.suspect_gap(losses_.front().address);
}

void LostOffsets::save() {
  constexpr std::chrono::milliseconds kSavingPause{1'000};
  Lock lock(mutex_);
  if (std::exchange(is_saved_, true)) return;
  std::string text;
  for (const Loss& loss : losses_)
    text += fmt::format("{} {} {} {} {}\n", loss.address.topic, loss.address.topic_id.to_string(),
                        loss.address.partition, loss.offsets.from, loss.offsets.until);
  lock.unlock();
  bool is_written = true;
  for (const std::string& directory : working_log_directories(partitions_))
    is_written &= storage::write_file_atomically(partitions_.manager->file_system(),
                                                 directory + std::string(kLossesFile), text)
                      .has_value();
  if (is_written) return;
  lock.lock();
  is_saved_ = false;
  saving_.run_after(kSavingPause);
}

void LostOffsets::add(const archive::PartitionAddress& address, const archive::OffsetRange& offsets) {
  if (offsets.from >= offsets.until) return;
  const Lock lock(mutex_);
  note(address, offsets);
  is_saved_ = false;
  saving_.run_now();
  service_.problems.suspect_gap(address);
}

void LostOffsets::note(const archive::PartitionAddress& address, const archive::OffsetRange& offsets) {
  auto loss = std::ranges::find_if(losses_, [&](const Loss& one) {
    return one.address.topic_id == address.topic_id && one.address.partition == address.partition &&
           one.offsets.from <= offsets.from && offsets.from <= one.offsets.until;
  });
  if (loss == losses_.end())
    loss = losses_.insert(
        loss, {address, offsets, std::make_unique<ArchiveProblem>(service_.problems, ArchiveTrouble::kGap)});
  loss->offsets.until = std::max(loss->offsets.until, offsets.until);
  loss->problem->raise(fmt::format(
      "{0}-{1}: {2} were deleted to make room on the disk, although the archive had not confirmed them. Run "
      "'tributary archive verify {0}' to see which are lost, and add --accept-gaps to end this problem",
      address.topic, address.partition, archive::to_string(loss->offsets)));
}

int64_t LostOffsets::count() {
  const Lock lock(mutex_);
  int64_t sum = 0;
  for (const Loss& loss : losses_) sum += loss.offsets.until - loss.offsets.from;
  return sum;
}

bool LostOffsets::compare_with_store() {
  Lock lock(mutex_);
  for (auto loss = losses_.begin(); loss != losses_.end();) {
    const archive::OffsetRange offsets = loss->offsets;
    lock.unlock();
    const Result<bool> settled = is_settled(*loss, offsets);
    lock.lock();
    if (!settled && settled.error().code != Errc::kInvalidArgument) break;
    if (!settled.value_or(false) || loss->offsets != offsets) {
      ++loss;
      continue;
    }
    loss = losses_.erase(loss);
    is_saved_ = false;
    saving_.run_now();
  }
  return !losses_.empty();
}

Result<bool> LostOffsets::is_settled(Loss& loss, const archive::OffsetRange& offsets) {
  archive::ObjectStore& store = *service_.store;
  if (loss.marked_until < offsets.until) {
    TRIBUTARY_TRY(service_.hold_watch->allow_writes());
    TRIBUTARY_TRY(archive::mark_lost(store, loss.address, offsets));
    loss.marked_until = offsets.until;
  }
  TRIBUTARY_ASSIGN(const archive::SegmentListing stored, archive::list_segments(store, loss.address, 0));
  const auto gaps =
      archive::without(archive::find_gaps(stored, archive::Timeline::of(stored)), stored.accepted);
  return archive::without(gaps, {{0, offsets.from}, {offsets.until, INT64_MAX}}).empty();
}

}  // namespace tributary::broker
