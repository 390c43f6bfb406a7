// What a search still has to read. The client keeps it between calls, so the broker keeps nothing, and any
// broker can go on. Pure functions.
#pragma once
#include <optional>
#include <string>
#include <vector>

#include "tributary/base/ids.h"
#include "tributary/base/result.h"
#include "tributary/link/time_span.h"

namespace tributary::ops {

struct ScanRange {
  int32_t partition = 0;
  Offset from = -1, until = -1;            // exclusive; -1 until the leader has told its offsets
  std::optional<TimestampMs> time = {};    // of the record at which the scan stands
  Offset later_from = 0, later_until = 0;  // offsets that are read when these are done

  bool is_known() const { return from >= 0; }
  bool operator==(const ScanRange&) const = default;
};

struct ScanCursor {
  std::string topic_id;
  std::vector<ScanRange> ranges;  // by partition
  link::TimeSpan times = {};      // as the first call has understood them, because "-1h" moves on

  bool operator==(const ScanCursor&) const = default;
};

// TOPIC_ID[~tFROM.UNTIL]~PARTITION.FROM.UNTIL[.LATER_FROM.LATER_UNTIL][.TIME]~..., which needs no escape in a
// URL or a header.
std::string to_text(const ScanCursor& cursor);
Result<ScanCursor> parse_cursor(std::string_view text);

}  // namespace tributary::ops
