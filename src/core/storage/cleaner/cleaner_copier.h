// Rewrites one group of segments, a buffer at a time. Any thread may run it; what it refers to must outlive
// it.
#pragma once
#include <map>
#include <memory>

#include "cleaner/cleaner_filter.h"
#include "cleaner/cleaner_groups.h"
#include "cleaner/cleaner_output.h"
#include "segment/batch_scanner.h"
#include "segment/log_view.h"
#include "tributary/storage/cleaner.h"

namespace tributary::storage {

class GroupCopier {
 public:
  // What all groups of a pass share.
  struct Tools {
    const LogView& view;
    BatchFilter* filter;    // null if the pass erases
    const SiftBatch* sift;  // null if it compacts
    CleanedTransactions& transactions;
    CleaningStats& stats;
    size_t buffer;
  };
  GroupCopier(Tools tools, const SegmentGroup& group, CleanedPlace place);

  // Returns true once the whole group is written and synced.
  Result<bool> step();
  const SegmentGroup& group() const { return group_; }
  const CleanedOutput& output() const { return output_; }

 private:
  Status open_source();
  Status copy(const BatchScanner::Item& item);
  Result<BatchFilter::Outcome> erase(const BatchScanner::Item& item);

  Tools tools_;
  const SegmentGroup& group_;
  CleanedOutput output_;
  size_t last_filled_ = 0;  // index of the last source that has batches
  size_t source_ = 0;
  Offset next_ = 0;                         // the offset after the last batch that was read
  std::map<Offset, AbortedEntry> aborted_;  // in an erasing pass, by the offset of the marker
  std::shared_ptr<File> file_;
  std::unique_ptr<BatchScanner> scanner_;  // of source_; null before its first batch
};

}  // namespace tributary::storage
