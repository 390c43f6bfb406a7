// The positions in a gathered partition (link/position.h), as a consumer receives them. The batches that name
// all sources are close together, so nothing here reads more than a few short pieces of the log.
#pragma once
#include "log_reader.h"
#include "tributary/link/position.h"

namespace tributary::audit {

class PositionReader {
 public:
  struct Entry {
    Offset at = 0;  // of its first batch
    std::vector<link::SourcePosition>
        sources;                          // empty: a client has written the batch, or its position is gone
    std::optional<wire::BatchView> data;  // null: the position names all sources
    Offset end() const { return data ? data->next_offset() : at + 1; }
  };

  PositionReader(Side& side, const PartitionId& id, Range range)
      : batches_(side, id, range, ops::Isolation::kReadUncommitted) {}

  // Returns null at the end. The entry's batch is valid until the next call.
  Result<std::optional<Entry>> next();
  const BatchReader& batches() const { return batches_; }

 private:
  BatchReader batches_;
};

class GatheredLog {
 public:
  using Positions = std::map<link::SourceKey, link::SourcePosition>;

  GatheredLog(Side& side, PartitionId id) : side_(side), id_(std::move(id)) {}

  const PartitionId& id() const { return id_; }
  Range range() const { return range_; }
  PositionReader read(Offset from) { return {side_, id_, {from, range_.until}}; }

  // Updates last(). Unless a link may write here, it does not look far back for positions.
  Status follow(const Log& log, bool is_fed);
  const Positions& last() const { return last_; }

  // What remains at the start of the log, after records were deleted.
  struct Head {
    Positions first;                   // of the sources that had begun by then
    std::multiset<uint32_t> nameless;  // the digests of records whose position is gone
  };
  Result<const Head*> head();

  // Where a source of last() has come to an offset.
  struct Crossing {
    std::optional<link::SourcePosition> before, behind;  // the positions on both sides
    Offset at = 0;                                       // of `before`, or the start of the log
  };
  // The search begins around `hint`, an offset of this log.
  Result<Crossing> find(const link::SourceKey& source, Offset offset, Offset hint);

 private:
  Status probe(const link::SourceKey& source, Offset offset, Offset from, Range& open, Crossing& crossing);

  Side& side_;
  const PartitionId id_;
  Range range_;
  Offset followed_ = 0;       // last() has the positions below
  bool is_complete_ = false;  // last() has all sources
  Positions last_;
  std::optional<Head> head_;
};

uint32_t digest_of(const wire::RecordView& record);

}  // namespace tributary::audit
