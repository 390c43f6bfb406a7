#include "tributary/archive/hour_folder.h"

#include <fmt/format.h>

#include <algorithm>

namespace tributary::archive {
namespace {

// Times outside of these years are mistakes, and count for the first or the last hour. Years of more than
// four digits would not sort.
constexpr std::chrono::sys_seconds kFirstTime{},
    kLastTime = std::chrono::sys_days(std::chrono::year(9999) / 12 / 30);

std::chrono::sys_seconds second_of(TimestampMs timestamp) {
  const std::chrono::sys_time<std::chrono::milliseconds> time{std::chrono::milliseconds(timestamp)};
  return std::clamp(std::chrono::floor<std::chrono::seconds>(time), kFirstTime, kLastTime);
}

TimestampMs timestamp_of(std::chrono::sys_seconds time) { return time.time_since_epoch().count() * 1000; }

}  // namespace

Result<TimeZone> load_zone(const std::string& name) {
  TimeZone zone;
  if (cctz::load_time_zone(name, &zone)) return zone;
  return fail(
      Errc::kInvalidArgument,
      fmt::format("there is no time zone '{}'; check the name, and that the package tzdata is installed",
                  name));
}

Hour hour_of(TimestampMs timestamp, const TimeZone& zone) {
  return Hour(cctz::convert(second_of(timestamp), zone));
}

TimestampMs end_of(Hour hour, const TimeZone& zone) {
  const TimeZone::civil_lookup last = zone.lookup(cctz::civil_second(hour + 1) - 1);
  const bool is_skipped = last.kind == TimeZone::civil_lookup::SKIPPED;
  return timestamp_of(is_skipped ? last.trans : last.post + std::chrono::seconds(1));
}

TimestampMs floor_to_hour(TimestampMs timestamp, const TimeZone& zone) {
  const std::chrono::sys_seconds time = second_of(timestamp);
  const cctz::civil_second local = cctz::convert(time, zone);
  return timestamp_of(time - std::chrono::minutes(local.minute()) - std::chrono::seconds(local.second()));
}

std::string default_hourly_prefix(std::string_view cluster_id) {
  return fmt::format("hourly/{}/", cluster_id);
}

std::string hour_folder(std::string_view topic, Hour hour, HourlyLayout layout) {
  const std::string_view form = layout == HourlyLayout::kHive ? "{}/dt={:04}-{:02}-{:02}/hr={:02}"
                                                              : "{}/hourly/{:04}/{:02}/{:02}/{:02}";
  return fmt::format(fmt::runtime(form), topic, hour.year(), hour.month(), hour.day(), hour.hour());
}

std::vector<Hour> ended_hours(TimestampMs after, TimestampMs until, const TimeZone& zone) {
  constexpr int kLargestShift = 3;  // hours by which clocks are set back
  std::vector<Hour> ended;
  const Hour last = hour_of(until, zone) + kLargestShift;
  for (Hour hour = hour_of(after, zone) - kLargestShift; hour <= last; ++hour) {
    const TimestampMs end = end_of(hour, zone);
    const bool exists = hour_of(end - 1, zone) == hour;  // a clock change can skip an hour
    if (exists && end > after && end <= until) ended.push_back(hour);
  }
  return ended;
}

}  // namespace tributary::archive
