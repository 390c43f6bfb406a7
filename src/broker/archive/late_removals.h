// A topic that is no longer uploaded keeps its objects. If it is trimmed or purged then, the store must learn
// of that as well (tributary/archive/removals.h), or a restore would bring the records back.
#pragma once
#include <atomic>
#include <map>

#include "archive/archive_service.h"
#include "tributary/archive/removals.h"
#include "tributary/base/mutex.h"
#include "tributary/replica/partition.h"

namespace tributary::broker {

// Returns false if the store has nothing of the partition, so that it needs no marks. Waits for the store.
Result<bool> store_late_removals(ArchiveService& service, const archive::PartitionAddress& address,
                                 LeaderEpoch epoch, archive::Removals removals);

// Writes the marks, on the archive's pool. When the topic is deleted, archive/last_uploads.h takes over.
class LateRemovals {
 public:
  struct Task {
    archive::PartitionAddress address;
    LeaderEpoch epoch{};
    archive::Removals removals;
    std::shared_ptr<std::atomic<bool>> is_unarchived;  // set if the store has nothing of the partition
  };

  explicit LateRemovals(ArchiveService& service);
  void add(Task task);  // replaces an earlier one of the partition; any thread

 private:
  using Tasks = std::map<std::pair<Uuid, int32_t>, Task>;

  void run();

  ArchiveService& service_;
  Mutex mutex_;
  Tasks tasks_ GUARDED_BY(mutex_);
  ArchiveProblem problem_;
  JobPool::Job job_;
};

// Lives on the shard while a partition is led there, but not uploaded.
class LateRemovalWatch final : replica::ProgressObserver {
 public:
  LateRemovalWatch(ArchiveService& service, replica::Partition& partition);
  void look(const replica::Partition& partition);

 private:
  void on_progress(replica::Partition& partition, replica::ProgressHook&) override { look(partition); }

  ArchiveService& service_;
  replica::ProgressHook hook_;
  Offset trimmed_ = 0;
  TimestampMs raised_ = 0;
  const std::shared_ptr<std::atomic<bool>> is_unarchived_ = std::make_shared<std::atomic<bool>>();
};

}  // namespace tributary::broker
