#include "records/scan_cursor.h"

#include <fmt/format.h>

#include "tributary/base/parse_number.h"
#include "tributary/base/text.h"

namespace tributary::ops {
namespace {

// Returns none if one of them is not a number.
std::vector<int64_t> parse_scan_numbers(std::string_view text) {
  std::vector<int64_t> numbers;
  for (const std::string& part : split(text, '.')) {
    const auto number = parse_number<int64_t>(part);
    if (!number) return {};
    numbers.push_back(*number);
  }
  return numbers;
}

std::optional<ScanRange> parse_scan_range(std::string_view text) {
  const std::vector<int64_t> numbers = parse_scan_numbers(text);
  if (numbers.size() < 3 || numbers.size() > 6 || numbers[0] < 0 || numbers[0] > INT32_MAX)
    return std::nullopt;
  ScanRange range{static_cast<int32_t>(numbers[0]), numbers[1], numbers[2]};
  if (numbers.size() % 2 == 0) range.time = numbers.back();
  if (numbers.size() > 4) {
    range.later_from = numbers[3];
    range.later_until = numbers[4];
    if (!range.is_known() || range.later_from < range.until || range.later_until <= range.later_from)
      return std::nullopt;
  }
  const bool is_valid = range.is_known() ? range.from <= range.until : range.from == -1 && range.until == -1;
  return is_valid ? std::optional(range) : std::nullopt;
}

}  // namespace

std::string to_text(const ScanCursor& cursor) {
  std::string text = cursor.topic_id;
  if (cursor.times.is_limited()) text += fmt::format("~t{}.{}", cursor.times.from, cursor.times.until);
  for (const ScanRange& range : cursor.ranges) {
    text += fmt::format("~{}.{}.{}", range.partition, range.from, range.until);
    if (range.later_until > 0) text += fmt::format(".{}.{}", range.later_from, range.later_until);
    if (range.time) text += fmt::format(".{}", *range.time);
  }
  return text;
}

Result<ScanCursor> parse_cursor(std::string_view text) {
  const auto wrong = fail(Errc::kInvalidArgument, "cursor: this is not a cursor that a search returned");
  const std::vector<std::string> parts = split(text, '~');
  if (parts.empty()) return wrong;
  ScanCursor cursor{parts.front(), {}};
  for (size_t i = 1; i < parts.size(); ++i) {
    if (i == 1 && parts[i].starts_with('t')) {
      const std::vector<int64_t> times = parse_scan_numbers(parts[i].substr(1));
      if (times.size() != 2) return wrong;
      cursor.times = {times[0], times[1]};
      continue;
    }
    const auto range = parse_scan_range(parts[i]);
    if (!range || (!cursor.ranges.empty() && range->partition <= cursor.ranges.back().partition))
      return wrong;
    cursor.ranges.push_back(*range);
  }
  return cursor;
}

}  // namespace tributary::ops
