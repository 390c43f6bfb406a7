#include "common/typed_time.h"

#include <fmt/format.h>

#include <algorithm>

#include "tributary/base/parse_number.h"
#include "tributary/base/text.h"
#include "tributary/base/time_text.h"
#include "tributary/ops/typed_span.h"

namespace tributary::ops {
namespace {

constexpr int64_t kMsPerMinute = 60'000, kMsPerDay = 86'400'000;

// Reads a time from left to right. The text is in lower case.
class TimeScanner {
 public:
  explicit TimeScanner(std::string_view text) : rest_(text) {}

  std::optional<TimestampMs> scan(TimestampMs now) {
    const std::optional<int> days_ago = take("today") ? 0 : take("yesterday") ? 1 : std::optional<int>();
    const std::optional<TimestampMs> date = days_ago ? 0 : take_date();
    if (!date) return std::nullopt;
    const bool has_space = take_spaces();
    const bool has_clock = take("t") || (has_space && !next_digits().empty());
    if (!has_clock && !has_space && !rest_.empty()) return std::nullopt;
    const auto clock = has_clock ? take_clock() : 0;
    take_spaces();
    const auto zone = take_zone();
    if (!clock || !zone || !rest_.empty()) return std::nullopt;
    const TimestampMs day = days_ago ? ((now + *zone) / kMsPerDay - *days_ago) * kMsPerDay : *date;
    return day + *clock - *zone;
  }

 private:
  bool take(std::string_view word) {
    if (!rest_.starts_with(word)) return false;
    rest_.remove_prefix(word.size());
    return true;
  }
  bool take_spaces() {
    const size_t spaces = std::min(rest_.find_first_not_of(' '), rest_.size());
    rest_.remove_prefix(spaces);
    return spaces > 0;
  }
  std::string_view next_digits() const { return rest_.substr(0, rest_.find_first_not_of("0123456789")); }
  std::string_view take_any_of(std::string_view characters) {
    const std::string_view taken = rest_.substr(0, rest_.find_first_not_of(characters));
    rest_.remove_prefix(taken.size());
    return taken;
  }

  // The next two bring their part into the form of RFC 3339, and let parse_timestamp() check it.
  std::optional<TimestampMs> take_date() {
    const auto date = parse_timestamp(fmt::format("{}T00:00:00Z", take_any_of("0123456789-")), 0);
    return date ? std::optional(*date) : std::nullopt;
  }
  std::optional<int64_t> take_clock() {
    const std::string_view zero = next_digits().size() == 1 ? "0" : "";
    const std::string_view clock = take_any_of("0123456789:.");
    const std::string_view seconds = std::ranges::count(clock, ':') == 1 ? ":00" : "";
    const auto time = parse_timestamp(fmt::format("1970-01-01T{}{}{}Z", zero, clock, seconds), 0);
    return time ? std::optional(*time) : std::nullopt;
  }

  // Returns how far the zone is ahead of UTC.
  std::optional<int64_t> take_zone() {
    if (rest_.empty() || take("z") || take("utc")) return 0;
    const int64_t sign = rest_.starts_with('-') ? -1 : 1;
    if (!take("+") && !take("-")) return std::nullopt;
    std::string digits(take_any_of("0123456789:"));
    if (digits.size() == 5 && digits[2] == ':') digits.erase(2, 1);
    if (digits.size() == 2) digits += "00";
    const auto number = parse_number<int64_t>(digits);
    if (digits.size() != 4 || !number || *number / 100 > 23 || *number % 100 > 59) return std::nullopt;
    return sign * (*number / 100 * 60 + *number % 100) * kMsPerMinute;
  }

  std::string_view rest_;
};

std::optional<TimestampMs> read_typed_time(std::string_view text, TimestampMs now) {
  constexpr std::string_view kAgo = " ago";
  text = trim(text, " ");
  if (const auto time = parse_timestamp(text, now)) return *time;
  const std::string lower = to_lower(text);
  if (!lower.ends_with(kAgo)) return TimeScanner(lower).scan(now);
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
