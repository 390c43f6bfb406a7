#include "common/typed_time.h"

#include <fmt/format.h>
#include <re2/re2.h>

#include <algorithm>

#include "tributary/base/parse_number.h"
#include "tributary/base/text.h"
#include "tributary/base/time_text.h"
#include "tributary/ops/typed_span.h"

namespace tributary::ops {
namespace {

// Brings a day, a clock time and a zone into the form of RFC 3339. The text is in lower case.
std::optional<TimestampMs> read_day_and_clock(const std::string& text, TimestampMs now) {
  constexpr int64_t kMsPerDay = 86'400'000;
  static const re2::RE2 kForm(R"((?:(today|yesterday)|(\d{4}-\d\d-\d\d)))"
                              R"((?:(?: *t| +)(\d\d?:\d\d)(:\d\d(?:\.\d+)?)? *| +|$))"
                              R"((?:z|utc|([+-]\d\d(?::?\d\d)?))?)");
  std::string word, date, minute, second, zone;
  if (!re2::RE2::FullMatch(text, kForm, &word, &date, &minute, &second, &zone)) return std::nullopt;
  const auto time =
      parse_timestamp(fmt::format("{}T{}{}{}", date.empty() ? "1970-01-01" : date,
                                  minute.empty() ? "00:00" : minute, second.empty() ? ":00" : second, zone),
                      0);
  if (!time) return std::nullopt;
  if (word.empty()) return *time;
  const TimestampMs local_now = now - *parse_timestamp("1970-01-01T00:00:00" + zone, 0);
  return (local_now / kMsPerDay - (word == "today" ? 0 : 1)) * kMsPerDay + *time;
}

std::optional<TimestampMs> read_typed_time(std::string_view text, TimestampMs now) {
  constexpr std::string_view kAgo = " ago";
  text = trim(text, " ");
  if (const auto time = parse_timestamp(text, now)) return *time;
  const std::string lower = to_lower(text);
  if (!lower.ends_with(kAgo)) return read_day_and_clock(lower, now);
  const auto duration = parse_duration(text.substr(0, text.size() - kAgo.size()));
  return duration ? std::optional(now - duration->count()) : std::nullopt;
}

}  // namespace

Result<TimestampMs> parse_typed_time(std::string_view text, TimestampMs now) {
  if (const auto time = read_typed_time(text, now)) return std::max<TimestampMs>(*time, 0);
  return fail(
      Errc::kInvalidArgument,
      fmt::format("'{}' is not a time: expected 2026-12-26, '2026-12-26 09:00', 2026-12-26T09:00+0100, "
                  "today, yesterday, -1h, milliseconds (13 digits) or seconds (10 digits)",
                  text));
}

std::string describe_time(TimestampMs time, TimestampMs now) {
  return fmt::format("{} (UTC{})", to_rfc3339(time), time > now ? ", in the future" : "");
}

std::string describe_span(std::optional<TimestampMs> from, std::optional<TimestampMs> until,
                          TimestampMs now) {
  return fmt::format("from {} to {}", from ? describe_time(*from, now) : "the start",
                     until ? describe_time(*until, now) : "the end");
}

Status check_past(std::string_view option, std::string_view text, TimestampMs time, TimestampMs now) {
  if (time <= now) return {};
  const bool is_duration = parse_duration(text) && !parse_number<uint64_t>(text);
  return fail(Errc::kInvalidArgument,
              fmt::format("{} {} means {} (UTC), which is in the future; {}", option, text, to_rfc3339(time),
                          is_duration ? fmt::format("for {0} ago, write {1} -{0}", text, option)
                                      : "a time without a zone, such as +0100, is in UTC"));
}

Result<TypedSpan> parse_typed_span(std::string_view from, std::string_view to, TimestampMs now) {
  TypedSpan span;
  if (!from.empty()) {
    TRIBUTARY_ASSIGN(span.from, parse_typed_time(from, now));
    TRIBUTARY_TRY(check_past("--from", from, *span.from, now));
  }
  if (!to.empty()) {
    TRIBUTARY_ASSIGN(span.until, parse_typed_time(to, now));
  }
  if (span.until.value_or(INT64_MAX) <= span.from.value_or(0))
    return fail(Errc::kInvalidArgument, "--to must be later than --from");
  return span;
}

}  // namespace tributary::ops
