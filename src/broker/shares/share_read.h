// Reads a partition for share groups, from its log or from the archive.
#pragma once
#include <deque>

#include "shard/shard.h"
#include "tributary/net/buffer.h"
#include "tributary/share/window.h"

namespace tributary::broker {

// Whole batches. The first one has the offset `from`, or is the next after it.
struct ShareRecords {
  Offset from = 0;
  net::BufferPtr buffer = nullptr;
  ByteView bytes = {};
  std::vector<storage::AbortedTransaction> aborted = {};

  std::vector<share::LogBatch> batches() const;
  std::vector<Offset> markers(Offset begin, Offset end) const;  // of transactions
  // Returns the batches from the one with `first` to the one with `last`.
  ByteView part(Offset first, Offset last) const;
};

// What was read in the background, until its reader takes it. A fetch starts a read of each cold partition,
// but may take only one of them. So only the newest stay. One thread.
class ReadAheads {
 public:
  using Reader = const void*;
  void put(Reader reader, Result<ShareRecords> records);
  std::optional<Result<ShareRecords>> take(Reader reader);

 private:
  struct Entry {
    Reader reader;
    size_t bytes;
    Result<ShareRecords> records;
  };
  std::deque<Entry> entries_;  // the oldest comes first
  size_t bytes_ = 0;
};

// If it has neither, the archive is loading the records.
struct SharePlan {
  std::optional<storage::ReadPlan> read = {};
  std::optional<Offset> gone_until = {};  // the records below this offset no longer exist
};
// Calls `loaded` when it is worth asking again. Fails with kOutOfRange if the offset is below the archive.
Result<SharePlan> plan_share_read(Shard& shard, const replica::Partition& partition,
                                  const storage::ReadRequest& request, const std::function<void()>& loaded);
// Any thread.
Result<ShareRecords> read_share_records(storage::ReadPlan& plan, Offset from, storage::ReadMode mode);

// Finds where a new group begins: at the first record from `time` on, or else at the end. Without a time, at
// the earliest offset. `done` runs on the shard.
void find_share_start(Shard& shard, const replica::Partition& partition, std::optional<TimestampMs> time,
                      std::function<void(Result<Offset>)> done);

}  // namespace tributary::broker
