// How far the links of other clusters have copied a compacted log. The cleaner keeps the tombstones that they
// lack, so that no mirror, aggregate topic or failback keeps a deleted key. It does no IO.
#pragma once
#include <span>
#include <vector>

#include "tributary/base/ids.h"
#include "tributary/base/uuid.h"

namespace tributary::storage {

struct CopyPosition {
  int64_t copy = 0;  // identifies the partition that the link writes to
  Offset offset = 0;
  // Both are 0 once the copy has passed them.
  Offset missed_below = 0;        // the cleaner has given up waiting, and removed a tombstone that it lacked
  Offset unknown_below = 0;       // the cleaner may have removed some before it knew of the copy
  TimestampMs awaited_since = 0;  // when the cleaner first waited at this offset; 0: it has not
  bool is_overdue = false;        // the last pass has not waited for it
  bool operator==(const CopyPosition&) const = default;
};

// Returns the number by which a link names the partition that it writes to. It is never 0.
int64_t copy_id(const Uuid& topic, int32_t partition);

class CopyPositions {
 public:
  static constexpr size_t kMost = 1024;
  // A link may have been deleted. So the cleaner waits for at most this many times delete.retention.ms.
  static constexpr int64_t kPatience = 7;

  // These three return whether the change must be stored. Otherwise, the stored positions only keep more
  // tombstones.
  bool note(const CopyPosition& reported);
  // A pass of the cleaner begins. It waits for the copies that are below `end` and not overdue.
  bool await(Offset end, TimestampMs now, int64_t delete_retention_ms);
  bool note_removed_tombstones(Offset below);
  Offset needed_from() const;  // INT64_MAX: nothing is needed

  const CopyPosition* find(int64_t copy) const;
  const std::vector<CopyPosition>& all() const { return all_; }
  std::vector<int64_t> to_numbers() const;
  static CopyPositions from_numbers(std::span<const int64_t> numbers);

 private:
  bool make_room();

  std::vector<CopyPosition> all_;
};

}  // namespace tributary::storage
