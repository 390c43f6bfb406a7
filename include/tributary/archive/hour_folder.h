// The hours of a time zone, and their folders of hourly files.
#pragma once
#include <cctz/time_zone.h>

#include <cstdint>
#include <string>
#include <vector>

#include "tributary/base/ids.h"
#include "tributary/base/result.h"

namespace tributary::archive {

using TimeZone = cctz::time_zone;  // the default is UTC
// Loads a zone such as Europe/Berlin from the system's database.
Result<TimeZone> load_zone(const std::string& name);

enum class HourlyLayout : uint8_t {
  kCamus,  // TOPIC/hourly/YYYY/MM/dd/HH
  kHive,   // TOPIC/dt=YYYY-MM-dd/hr=HH
};

inline constexpr TimestampMs kMsPerHour = 3'600'000;

// An hour as the zone's clocks show it. If a clock change repeats an hour, both rounds are the same Hour.
using Hour = cctz::civil_hour;
Hour hour_of(TimestampMs timestamp, const TimeZone& zone);
// Returns when the hour is over for the last time.
TimestampMs end_of(Hour hour, const TimeZone& zone);
// Returns the last time, not after `timestamp`, at which the zone's clocks showed a full hour.
TimestampMs floor_to_hour(TimestampMs timestamp, const TimeZone& zone);

// What the keys of a cluster's hourly files begin with, unless a prefix is configured.
std::string default_hourly_prefix(std::string_view cluster_id);
std::string hour_folder(std::string_view topic, Hour hour, HourlyLayout layout);

// Returns the hours that end after `after` and not later than `until`, in order.
std::vector<Hour> ended_hours(TimestampMs after, TimestampMs until, const TimeZone& zone);

}  // namespace tributary::archive
