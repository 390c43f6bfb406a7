// Reads the times that people type on the command line, and shows how they were understood. Pure functions.
#pragma once
#include <optional>
#include <string>
#include <string_view>

#include "tributary/base/ids.h"
#include "tributary/base/result.h"

namespace tributary::ops {

// Accepts what parse_timestamp() does, and also `5h ago` and
//
//   DAY [CLOCK] [ZONE]     DAY    2026-12-26, today, yesterday
//                          CLOCK  9:00, 09:00:30, 09:00:30.5; a space or T comes before it
//                          ZONE   Z, UTC, +01, +0100, +01:00; the default is UTC
//
// `today` is the day that it is in that zone. Times before 1970 become 0.
Result<TimestampMs> parse_typed_time(std::string_view text, TimestampMs now);

// Returns, for example, "2026-12-26T08:00:00.000Z (UTC)".
std::string describe_time(TimestampMs time, TimestampMs now);
// Returns, for example, "from 2026-12-26T08:00:00.000Z (UTC) to the end".
std::string describe_span(std::optional<TimestampMs> from, std::optional<TimestampMs> until, TimestampMs now);

// Fails if `time`, which was typed as `text` for `option`, is in the future.
Status check_past(std::string_view option, std::string_view text, TimestampMs time, TimestampMs now);

}  // namespace tributary::ops
