// Fills the offset map from the dirty part of a log, a buffer at a time. Any thread may run it; what it
// refers to must outlive it.
#pragma once
#include <memory>

#include "cleaner/cleaner_map.h"
#include "cleaner/cleaner_transactions.h"
#include "segment/batch_scanner.h"
#include "segment/log_view.h"
#include "tributary/storage/cleaner.h"

namespace tributary::storage {

class Indexer {
 public:
  struct Range {
    Offset from;
    Offset upto;  // the start of a segment
    size_t buffer;
    size_t inflated_limit;
  };
  Indexer(FileSystem& fs, const LogView& view, Range range, OffsetMap& map, CleaningStats& stats);

  // Returns true once the range is read or the map is full. OffsetMap::latest then tells how far the map
  // reaches.
  Result<bool> step();
  // The offset where the positions of all of a link's sources were last named, or -1 if not in this range.
  Offset positions_named_at() const { return positions_named_at_; }

 private:
  Status open_segment();
  Result<bool> note_batch(const BatchScanner::Item& item);
  Result<bool> put_records(const wire::BatchView& batch);

  FileSystem& fs_;
  const LogView& view_;
  Range range_;
  OffsetMap& map_;
  CleaningStats& stats_;
  CleanedTransactions transactions_;
  Offset positions_named_at_ = -1;
  bool begun_ = false;
  size_t segment_;
  std::shared_ptr<File> file_;
  std::unique_ptr<BatchScanner> scanner_;         // of segment_; null before its first batch
  std::vector<std::pair<KeyHash, Offset>> keys_;  // of one batch
};

// Reads the next batch and checks it. If it is damaged, returns kCorruption with segment and position in the
// message.
Result<std::optional<BatchScanner::Item>> next_good_batch(BatchScanner& scanner, Offset segment_base);

}  // namespace tributary::storage
