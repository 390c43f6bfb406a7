#include "archive/late_removals.h"

#include "archive/hold_watch.h"
#include "archive/old_records.h"

namespace tributary::broker {
namespace {

constexpr std::chrono::milliseconds kLateRemovalRetry{2'000};

}  // namespace

Result<bool> store_late_removals(ArchiveService& service, const archive::PartitionAddress& address,
                                 LeaderEpoch epoch, archive::Removals removals) {
  archive::ObjectStore& store = *service.store;
  TRIBUTARY_ASSIGN(const archive::SegmentListing marks, archive::list_marks(store, address));
  if (marks.epochs.empty() && marks.absent.empty()) {
    TRIBUTARY_ASSIGN(const auto last, archive::last_segment(store, address));
    if (!last) return false;
  }
  for (const archive::Deletion& trim : marks.trims)
    if (trim.epoch == epoch) removals.superseded = trim.until;
  TRIBUTARY_TRY(service.hold_watch->allow_writes());
  TRIBUTARY_TRY(archive::store_removals(store, address, epoch, marks, removals));
  return true;
}

LateRemovals::LateRemovals(ArchiveService& service)
    : service_(service),
      problem_(service.problems, ArchiveTrouble::kSettings),
      job_(service.pool, [this] { run(); }) {}

void LateRemovals::add(Task task) {
  const Lock lock(mutex_);
  tasks_[{task.address.topic_id, task.address.partition}] = task;
  job_.run_now();
}

void LateRemovals::run() {
  Lock lock(mutex_);
  Tasks left = std::exchange(tasks_, {});
  lock.unlock();
  for (; !left.empty(); left.erase(left.begin())) {
    const Task& task = left.begin()->second;
    const Result<bool> stored = store_late_removals(service_, task.address, task.epoch, task.removals);
    if (stored == false) *task.is_unarchived = true;
    if (stored) continue;
    problem_.raise(fmt::format("cannot note in {} that records of {} were deleted, trying again later: {}",
                               service_.store->name(), task.address.topic, stored.error().message));
    lock.lock();
    tasks_.merge(left);
    return job_.run_after(kLateRemovalRetry);
  }
  problem_.clear();
}

LateRemovalWatch::LateRemovalWatch(ArchiveService& service, replica::Partition& partition)
    : service_(service) {
  hook_.observer = this;
  partition.add_hook(hook_);
}

void LateRemovalWatch::look(const replica::Partition& partition) {
  if (*is_unarchived_) return;
  const storage::Log& log = partition.log();
  const auto& raises = log.raised_retentions();
  const Offset trimmed = std::max(trimmed_until(partition), log.purged_until());
  const TimestampMs raised = raises.empty() ? 0 : raises.back().time;
  if (trimmed <= trimmed_ && raised <= raised_) return;
  trimmed_ = trimmed;
  raised_ = raised;
  const auto& [topic, index] = partition.name();
  service_.late_removals->add({{service_.node.cluster_id, topic, partition.topic_id(), index},
                               partition.leader_epoch(),
                               {trimmed, 0, raises},
                               is_unarchived_});
}

}  // namespace tributary::broker
