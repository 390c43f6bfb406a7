// Knows where each leader epoch began in a log; epochs and offsets both rise. It is stored in
// `leader-epoch-checkpoint`, which is written along with the first batch of a new epoch and synced with the
// log. Single-threaded.
#pragma once
#include <algorithm>
#include <string>
#include <vector>

#include "tributary/storage/log.h"

namespace tributary::storage {

struct EpochEntry {
  int32_t epoch;
  Offset start_offset;
  bool operator==(const EpochEntry&) const = default;
};

class LeaderEpochCache {
 public:
  // Adds an entry and removes those that contradict it. Returns true if anything changed.
  bool assign(int32_t epoch, Offset start_offset);
  void truncate_from_end(Offset end_offset);      // removes entries that begin at or above it
  void truncate_from_start(Offset start_offset);  // the epoch at this offset then begins here
  void clear();

  LeaderEpoch latest() const;
  LeaderEpoch epoch_at(Offset offset) const;
  EpochEndOffset end_offset(int32_t asked, Offset log_end_offset) const;
  const std::vector<EpochEntry>& entries() const { return entries_; }

  // Changed since the last save or load.
  bool is_dirty() const { return changed_from_ < INT64_MAX; }
  // Like is_dirty(), but ignores epochs that begin at or above `end_offset`.
  bool is_dirty_below(Offset end_offset) const { return changed_from_ < end_offset; }
  void saved() { changed_from_ = INT64_MAX; }
  void changed(Offset from = 0) { changed_from_ = std::min(changed_from_, from); }
  std::string encode() const;
  // Returns kCorruption for a malformed file and leaves the cache empty.
  Status decode(std::string_view text);

 private:
  std::vector<EpochEntry> entries_;
  Offset changed_from_ = INT64_MAX;  // the lowest start offset of an added, removed or changed entry
};

}  // namespace tributary::storage
