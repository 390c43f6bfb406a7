#include "tributary/base/time_text.h"

#include <cctz/time_zone.h>
#include <fmt/format.h>

#include <algorithm>

#include "tributary/base/parse_number.h"

namespace tributary {
namespace {

using std::chrono::milliseconds;

struct Unit {
  std::string_view name;
  int64_t ms;
};
// A longer name has to come before a name that it begins with.
constexpr Unit kUnits[] = {{"ms", 1}, {"s", 1000}, {"m", 60'000}, {"h", 3'600'000}, {"d", 86'400'000}};

tl::unexpected<Error> no_duration(std::string_view text) {
  return fail(Errc::kInvalidArgument,
              fmt::format("'{}' is not a duration: expected 500ms, 10s, 5m, 1h30m or 2d", text));
}
tl::unexpected<Error> no_time(std::string_view text) {
  return fail(Errc::kInvalidArgument,
              fmt::format("'{}' is not a time: expected milliseconds (13 digits), seconds (10 digits), "
                          "2024-05-01, 2024-05-01T10:00:00Z or a duration such as -1h",
                          text));
}

std::optional<TimestampMs> parse_rfc3339(const std::string& text) {
  for (const char* format : {"%E4Y-%m-%dT%H:%M:%E*S%Ez", "%E4Y-%m-%dT%H:%M:%E*S", "%E4Y-%m-%d"}) {
    if (cctz::time_point<milliseconds> time; cctz::parse(format, text, cctz::utc_time_zone(), &time))
      return time.time_since_epoch().count();
  }
  return std::nullopt;
}

}  // namespace

Result<milliseconds> parse_duration(std::string_view text) {
  if (const auto seconds = parse_number<uint32_t>(text)) return std::chrono::seconds(*seconds);
  constexpr int64_t kLongest = int64_t{100} * 365 * 86'400'000;
  std::string_view rest = text;
  int64_t total = 0;
  while (!rest.empty()) {
    const size_t digits = std::min(rest.find_first_not_of("0123456789"), rest.size());
    const auto number = parse_number<uint32_t>(rest.substr(0, digits));
    rest.remove_prefix(digits);
    const auto* unit = std::ranges::find_if(kUnits, [&](const Unit& u) { return rest.starts_with(u.name); });
    if (!number || unit == std::end(kUnits)) return no_duration(text);
    rest.remove_prefix(unit->name.size());
    total += *number * unit->ms;
    if (total > kLongest) return no_duration(text);
  }
  if (text.empty()) return no_duration(text);
  return milliseconds(total);
}

Result<TimestampMs> parse_timestamp(std::string_view text, TimestampMs base) {
  if (text == "now") return base;
  if (const auto number = parse_number<uint64_t>(text)) {
    if (text.size() == 13) return static_cast<TimestampMs>(*number);
    if (text.size() == 9 || text.size() == 10) return static_cast<TimestampMs>(*number * 1000);
    return no_time(text);
  }
  if (const auto time = parse_rfc3339(std::string(text))) return *time;
  const bool is_past = text.starts_with('-');
  const auto duration = parse_duration(text.substr(is_past ? 1 : 0));
  if (!duration) return no_time(text);
  return is_past ? base - duration->count() : base + duration->count();
}

std::string to_rfc3339(TimestampMs time) {
  // The format has no other times.
  constexpr TimestampMs kStartOfYear0 = -62'167'219'200'000, kEndOfYear9999 = 253'402'300'799'999;
  const cctz::time_point<milliseconds> point{milliseconds(std::clamp(time, kStartOfYear0, kEndOfYear9999))};
  return cctz::format("%E4Y-%m-%dT%H:%M:%E3SZ", point, cctz::utc_time_zone());
}

}  // namespace tributary
