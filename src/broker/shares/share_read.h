// Reads a partition for share groups, from its log or from the archive.
#pragma once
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
