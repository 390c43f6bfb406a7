// The offsets that this broker has deleted before they were archived. The store is usually down when that
// happens, so they are noted in the log directories. Each range is a problem, also after a restart, until the
// archive turns out to have it or an operator accepts the gap.
#pragma once
#include <list>

#include "archive/archive_service.h"
#include "tributary/base/mutex.h"

namespace tributary::broker {

// A filling disk is no reason to give up fewer bytes of a partition than this.
inline constexpr uint64_t kLeastRoomWorthALoss = 1 << 20;

// Returns the paths of the log directories that have not failed. Any thread.
std::vector<std::string> working_log_directories(const PartitionService& partitions);

class LostOffsets {
 public:
  explicit LostOffsets(ArchiveService& service);

  void load();  // before any other call
  void save();  // if something has changed; may wait for the disk
  void add(const archive::PartitionAddress& address, const archive::OffsetRange& offsets);  // any thread
  int64_t count();  // of the offsets that are a problem; any thread
  // Marks the losses in the store, and forgets those that are settled. Returns whether any are left. One
  // thread at a time; it may wait for the store.
  bool compare_with_store();

 private:
  struct Loss {
    archive::PartitionAddress address;
    archive::OffsetRange offsets;
    std::unique_ptr<ArchiveProblem> problem;
    Offset marked_until = 0;  // only compare_with_store() uses it
  };

  void note(const archive::PartitionAddress& address, const archive::OffsetRange& offsets) REQUIRES(mutex_);
  Result<bool> is_settled(Loss& loss, const archive::OffsetRange& offsets);

  ArchiveService& service_;
  PartitionService& partitions_ = service_.links.groups.partitions;
  Mutex mutex_;
  std::list<Loss> losses_ GUARDED_BY(mutex_);
  bool is_saved_ GUARDED_BY(mutex_) = true;
  JobPool::Job saving_;
};

}  // namespace tributary::broker
