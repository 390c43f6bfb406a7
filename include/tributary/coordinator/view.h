// A view: a materialized copy of a coordinator's topic in RocksDB. For each partition that this broker holds,
// it has the newest state as of some offset of the log. It is only a cache of the log: it is written without
// a WAL, and if it does not provably match the log, it is dropped and rebuilt.
//
// Keys begin with the partition, so dropping or listing one partition is a range operation. The position
// (applied offset, its leader epoch, the topic id) is written in the same batch as the changes that lead to
// it. If a function other than Changes::add fails with kCorruption, the database is damaged and must be
// rebuilt.
//
// Calls block and belong on a thread pool. Different partitions may be used by different threads at once, but
// calls for the same partition must not overlap.
#pragma once
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "tributary/base/bytes.h"
#include "tributary/base/ids.h"
#include "tributary/base/result.h"
#include "tributary/base/uuid.h"

namespace rocksdb {
class DB;
class WriteBatch;
}  // namespace rocksdb

namespace tributary::coordinator {

// How far the view of a partition has come.
struct ViewPosition {
  Offset applied = -1;                        // the last offset of the last applied batch
  LeaderEpoch leader_epoch = kNoLeaderEpoch;  // of that batch
  Uuid topic_id;
  bool operator==(const ViewPosition&) const = default;
};

// The state of the log that a view must match.
struct LogState {
  Uuid topic_id;
  Offset start = 0;
  Offset end = 0;
  // Compaction may have removed tombstones below this offset. 0 if the cleaner has never run.
  Offset cleaned_to = 0;
  // Returns the end offset of the largest leader epoch that is not above the given one, as
  // Log::end_offset_for_epoch does.
  std::function<Offset(LeaderEpoch)> end_of_epoch;
};
// Returns null if a view at `position` can continue with the next record of the log, or else the reason why
// it has to be rebuilt.
std::optional<std::string> view_fault(const ViewPosition& position, const LogState& log);

struct LogRecord {
  Offset offset = 0;  // the higher one of two commits wins, whenever their transactions ended
  ByteView key;
  std::optional<ByteView> value;
  ProducerId transaction = kNoProducer;  // set for transactional records
};
struct LogMarker {
  ProducerId producer;
  bool commit;
};

class View {
 public:
  struct Options {
    // The caller should flush when this much has been applied since the last flush. At three times as much,
    // apply() fails with kBusy.
    size_t write_buffer_bytes = 16 << 20;
    size_t block_cache_bytes = 16 << 20;
  };
  struct Database {
    std::shared_ptr<rocksdb::DB> db;
    std::string reset_reason;
    size_t most_unflushed;
  };
  // Opens or creates the database. A corrupt one, or one of another format, is replaced by an empty one.
  // Fails with kBusy if another process uses it.
  static Result<Database> open_database(const std::string& directory, const Options& options,
                                        std::string_view format);
  explicit View(Database database) : database_(std::move(database)) {}
  virtual ~View() = default;

  // Returns why the previous database was discarded, or an empty text if it was not.
  const std::string& reset_reason() const { return database_.reset_reason; }

  std::optional<ViewPosition> position(int32_t partition);
  Status drop(int32_t partition);

  // Collects the changes for one write batch.
  class Changes {
   public:
    virtual ~Changes() = default;
    // Fails if the record is malformed; it is then left out. apply() reports errors of the database.
    virtual Status add(const LogRecord& record) = 0;
    virtual Status add(const LogMarker& marker) = 0;
    virtual int32_t partition() const = 0;
    virtual Result<rocksdb::WriteBatch*> finish() = 0;
  };
  virtual std::unique_ptr<Changes> begin(int32_t partition) = 0;
  // Writes all changes and the position that they lead to, or nothing. Fails with kBusy if flush() must come
  // first.
  Status apply(Changes& changes, const ViewPosition& position);

  // Returns what a new coordinator has to load at once: groups with members, or unfinished transactions.
  virtual Result<std::vector<std::string>> active_ids(int32_t /*partition*/) { return {}; }

  // Returns the size of the changes since the last flush, which are only in memory. When it reaches
  // write_buffer_bytes, the caller stops applying, syncs the logs up to the applied position, and then
  // flushes. So the view on disk is never ahead of the logs.
  size_t unflushed_bytes() const;
  Status flush();
  uint64_t disk_bytes() const;

 protected:
  rocksdb::DB& db() const { return *database_.db; }

 private:
  const Database database_;
};

}  // namespace tributary::coordinator
