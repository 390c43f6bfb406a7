// Keeps the pieces of the archive that clients read as files on the local disk. Threads of its own load them,
// so nobody who reads the logs waits for the object store. The least recently used ones are removed when
// there are too many; a read that still uses them is not disturbed. Any thread.
#pragma once
#include <chrono>
#include <functional>
#include <list>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "tributary/archive/aborted_transactions.h"
#include "tributary/archive/old_log.h"
#include "tributary/archive/progress.h"
#include "tributary/base/metrics.h"
#include "tributary/base/mutex.h"
#include "tributary/net/executors.h"
#include "tributary/storage/stored_segment.h"

namespace tributary::broker {

struct ArchiveCacheOptions {
  std::string directory;  // everything in it is removed
  uint64_t max_bytes = 0;
  size_t threads = 1;
};

struct ArchiveReadProbe {
  Counter bytes, requests, errors;
};

class ArchiveCache {
 public:
  using SegmentPtr = std::shared_ptr<const storage::StoredSegment>;
  ArchiveCache(ArchiveCacheOptions options, archive::ObjectStore& store);
  ~ArchiveCache();

  Status open();
  // Ends the threads. Work that still waits is never called.
  void stop() {
    pool_.stop();
    pool_.join();
  }
  void drop_handlers() { pool_.drop_handlers(); }

  // What decides how the transactions of a piece have ended.
  struct History {
    std::shared_ptr<const archive::OldLog> old;
    archive::LogOnDisk log;
    Offset open_from = INT64_MAX;  // where a transaction begins that is open at the log's start
  };
  // Returns the piece if it is here. Otherwise loads it, and then calls `loaded` on a thread of this object.
  using Loaded = std::function<void(const Status&)>;
  SegmentPtr find(const archive::PartitionAddress& address, const History& history,
                  const archive::Piece& piece, Loaded loaded);
  // Runs `work` on a thread of this object, where it may wait for the store.
  void run(std::function<void()> work) { net::post(pool_, std::move(work)); }
  archive::ObjectStore& store() { return store_; }
  // Returns the piece, if necessary after loading it. Only for work given to run().
  Result<SegmentPtr> load(const archive::PartitionAddress& address, const History& history,
                          const archive::Piece& piece);
  // Returns what the brokers of a cluster have recorded. The restores of many partitions share that for some
  // seconds. Only for work given to run().
  struct Recorded {
    archive::RecordedEnds ends;
    archive::RecordedLogs logs;
  };
  Result<std::shared_ptr<const Recorded>> recorded(const std::string& cluster_id);
  // Removes the pieces whose keys begin with `prefix`. Returns false if one is still being loaded.
  bool forget(const std::string& prefix);
  // Returns the error for a caller that has waited for the store too long.
  Error silence() const;

  const ArchiveReadProbe& probe() const { return probe_; }
  uint64_t size_bytes() const;

 private:
  struct Entry {
    SegmentPtr segment;  // null while the piece is being loaded
    uint64_t bytes = 0;
    std::vector<Loaded> waiting;
    std::list<std::string>::iterator use;
  };

  Result<SegmentPtr> fetch(const archive::PartitionAddress& address, const History& history,
                           const archive::Piece& piece, uint64_t& bytes);
  SegmentPtr touch(const std::string& key) REQUIRES(mutex_);
  void keep(const std::string& key, const Result<SegmentPtr>& outcome, uint64_t bytes);

  const ArchiveCacheOptions options_;
  archive::ObjectStore& store_;
  const std::shared_ptr<storage::FileSystem> fs_;
  mutable Mutex mutex_;
  std::map<std::string, Entry> entries_ GUARDED_BY(mutex_);
  std::list<std::string> uses_ GUARDED_BY(mutex_);  // keys, the least recently used first
  uint64_t bytes_ GUARDED_BY(mutex_) = 0;
  uint64_t directories_ GUARDED_BY(mutex_) = 0;
  Mutex recorded_mutex_;
  struct {
    std::string cluster_id;
    std::chrono::steady_clock::time_point valid_until;
    std::shared_ptr<const Recorded> content;
  } recorded_ GUARDED_BY(recorded_mutex_);
  ArchiveReadProbe probe_;
  net::WorkerPool pool_;
};

}  // namespace tributary::broker
