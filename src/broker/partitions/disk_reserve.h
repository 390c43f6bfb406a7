// Keeps space free on the disk of one directory, so that the node can always start, vote and delete. Records
// are refused while there is still room. Other programs may fill that room, so a file of the same size holds
// more: it shrinks when a write needs the space, and grows again later. Any thread.
#pragma once
#include <atomic>
#include <string>

#include "tributary/base/mutex.h"
#include "tributary/storage/file_system.h"

namespace tributary::broker {

// What space is wanted for. The later the purpose, the more of the reserve it may use.
enum class SpaceUse {
  kRecords,     // nothing of it, and they leave room beside it
  kCompaction,  // nothing of it
  kGrowth,      // a quarter: new partitions
  kGroups,      // half: the records of groups and transaction coordinators, so that reading goes on
  kIndexes,     // three quarters: a segment needs them before retention can delete it
  kControl,     // all: the metadata log, votes and checkpoints
};

// `path` is relative to a log directory.
SpaceUse space_use_of(std::string_view path);

class DiskReserve {
 public:
  static constexpr std::string_view kFileName = ".reserve";

  // The reserve has `most_bytes`, or a sixteenth of a small disk. `fs` must outlive this object.
  DiskReserve(storage::FileSystem& fs, std::string directory, uint64_t most_bytes);

  const std::string& directory() const { return directory_; }
  bool contains(std::string_view path) const;
  // While this is true, records are refused. Only refill() ends it.
  bool is_full() const { return full_; }
  // The disk is full, or so little is left for records that it may be full within seconds.
  bool is_filling() const { return full_ || is_nearly_full_; }

  // Returns whether that many bytes may be written. Free space on a full disk counts as a part of the
  // reserve. It seldom has to ask the system while the disk is not full.
  bool admit(SpaceUse use, uint64_t bytes);
  // A write of `bytes` has found no space. Returns true if the reserve has given up some.
  bool release(SpaceUse use, uint64_t bytes);
  // Frees a little on a full disk, for files that are written past this object.
  void release_slack();
  // Logs write indexes when they are closed. They must leave space for the next start.
  void begin_shutdown() { stopping_ = true; }
  // Measures the disk, and lets the file grow if there is space. To be called regularly, and only while the
  // directory is locked. It may wait for the disk.
  void refill();

 private:
  struct Space {
    uint64_t usable;
    uint64_t target;  // for the file
    uint64_t held;    // by the file
    int64_t for_records() const;
  };

  std::optional<Space> measure() REQUIRES(mutex_);
  bool admit_records(uint64_t bytes);
  uint64_t kept_from(SpaceUse use, const Space& space) const;
  bool shrink(const Space& space, SpaceUse use, uint64_t bytes) REQUIRES(mutex_);
  Status resize(uint64_t size) REQUIRES(mutex_);

  storage::FileSystem& fs_;
  const std::string directory_;
  const std::string path_;
  const uint64_t most_bytes_;
  std::atomic<bool> full_{false}, is_nearly_full_{false};
  std::atomic<bool> stopping_{false};
  std::atomic<int64_t> budget_{0};  // of records, until the disk has to be measured again
  Mutex mutex_;
  bool was_allocated_ GUARDED_BY(mutex_) = false;  // by this process: a copy of the file may have holes
};

}  // namespace tributary::broker
