// Producers choose the timestamps, so these are in no order along a log. A lookup by time tells where the
// first record of a span is, but not which of the later ones belong to it. Only each record's own time does.
#pragma once
#include <cstdint>

#include "tributary/base/ids.h"

namespace tributary::link {

struct TimeSpan {
  TimestampMs from = INT64_MIN;   // the default: no start
  TimestampMs until = INT64_MAX;  // exclusive; the default: no end

  bool has_start() const { return from != INT64_MIN; }
  bool has_end() const { return until != INT64_MAX; }
  bool is_limited() const { return has_start() || has_end(); }
  // A record without a timestamp may be of any time.
  bool contains(TimestampMs time) const {
    return time == kNoTimestamp || (time >= from && (time < until || !has_end()));
  }
  bool operator==(const TimeSpan&) const = default;
};

}  // namespace tributary::link
