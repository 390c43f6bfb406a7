// Reads the archived records of a topic for its table. Calls wait for the store.
#pragma once
#include "tributary/archive/aborted_transactions.h"
#include "tributary/table/writer.h"

namespace tributary::table {

// What the archive has of one partition from a position on.
struct Waiting {
  archive::PartitionAddress address;
  archive::Timeline timeline = {};
  Offset limit = INT64_MAX;  // the table must not pass this offset
  Status obstacle = {};      // why not
  bool is_finished = false;  // the topic is deleted, and its last records are archived

  // Returns null if there is nothing to export.
  const archive::Piece* piece_at(Offset offset) const;
};

struct Location {
  Waiting waiting;
  std::optional<Offset> fork;  // the log was cut here, below the position, and continues differently
};
// Also sets the epoch of `position`, and moves it back after a fork: to that offset, or in a table of the
// kind kLatest to its start.
Result<Location> locate(archive::ObjectStore& store, const archive::PartitionAddress& address, Kind kind,
                        const std::optional<Archived>& archived, Position& position);

// The committed records of one archived segment.
class PieceReader {
 public:
  static Result<PieceReader> open(archive::ObjectStore& store, const Waiting& waiting, Offset from,
                                  size_t batch_limit);

  // Visits the remaining records until `visit` returns false. Then this returns false, and the next call
  // begins with the same record.
  using Visit = std::function<Result<bool>(const wire::BatchView&, const wire::RecordView&)>;
  Result<bool> read(const Visit& visit);

  // All earlier records have been visited.
  Offset next() const { return next_; }

 private:
  PieceReader(std::string key, archive::SegmentContent content, archive::OffsetRange offsets,
              size_t batch_limit);
  Result<bool> read_batch(const wire::BatchView& batch, const Visit& visit);

  std::string key_;
  std::vector<uint8_t> batches_;
  archive::AbortedBatches aborted_;
  size_t at_ = 0, batch_limit_;
  Offset next_, until_;
};

}  // namespace tributary::table
