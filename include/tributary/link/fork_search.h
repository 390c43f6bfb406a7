// Finds the offset from which a mirror's source has other records than the mirror.
//
// Either log may be compacted. So each step fetches first, and then compares the records that the source
// still has with the mirror's records at the same offsets. Records that only one side has prove nothing.
//
// It does no IO. All offsets are those of the source.
#pragma once
#include <algorithm>
#include <optional>
#include <vector>

#include "tributary/wire/record_batch.h"

namespace tributary::link {

class ForkSearch {
 public:
  // The logs are taken to be the same below `from`. Nothing is compared from `until` on.
  ForkSearch(Offset from, Offset until, size_t inflated_limit)
      : low_(from), high_(until), fork_(until), inflated_limit_(inflated_limit) {}

  bool is_done() const { return low_ >= high_; }
  // The lowest offset that was found to differ, or `until`.
  Offset fork() const { return fork_; }
  bool has_compared() const { return has_compared_; }  // any records that both logs have

  // Where to fetch next. A fork is usually near the end, so the search starts there.
  Offset position() const { return std::max(high_ - step_, low_ + (high_ - low_) / 2); }
  // Returns false if the response has no batch that can be used. The fetch must then be repeated.
  bool on_fetched(ByteView batches);
  // The source no longer has position(). What it has deleted cannot be copied again, so it counts as the
  // same.
  void on_deleted() { low_ = position() + 1; }

  // If it is set, the next step is to read the mirror's batch with this offset, and not to fetch.
  std::optional<Offset> own_offset() const {
    return theirs_.empty() ? std::nullopt : std::optional(first_record_);
  }
  // `batch` is empty if the mirror has none.
  void on_own_batch(ByteView batch);

 private:
  void lower_high(Offset high);

  // Between `high_` and `fork_` the source has no records.
  Offset low_, high_, fork_;
  Offset step_ = 1;
  bool has_compared_ = false;
  size_t inflated_limit_;
  std::vector<uint8_t> theirs_;  // the batch that waits for its comparison
  Offset first_record_ = -1;     // of that batch
};

}  // namespace tributary::link
