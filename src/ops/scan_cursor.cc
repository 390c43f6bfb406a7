#include "scan_cursor.h"

#include <fmt/format.h>

#include "tributary/base/parse_number.h"
#include "tributary/base/text.h"

namespace tributary::ops {
namespace {

std::optional<ScanRange> parse_scan_range(std::string_view text) {
  std::vector<int64_t> numbers;
  for (const std::string& part : split(text, '.')) {
    const auto number = parse_number<int64_t>(part);
    if (!number) return std::nullopt;
    numbers.push_back(*number);
  }
  if (numbers.size() < 3 || numbers.size() > 4 || numbers[0] < 0 || numbers[0] > INT32_MAX)
    return std::nullopt;
  ScanRange range{static_cast<int32_t>(numbers[0]), numbers[1], numbers[2]};
  if (numbers.size() == 4) range.time = numbers[3];
  const bool is_valid = range.is_known() ? range.from <= range.until : range.from == -1 && range.until == -1;
  return is_valid ? std::optional(range) : std::nullopt;
}

}  // namespace

std::string to_text(const ScanCursor& cursor) {
  std::string text = cursor.topic_id;
  for (const ScanRange& range : cursor.ranges) {
    text += fmt::format("~{}.{}.{}", range.partition, range.from, range.until);
    if (range.time) text += fmt::format(".{}", *range.time);
  }
  return text;
}

Result<ScanCursor> parse_cursor(std::string_view text) {
  const auto wrong = fail(Errc::kInvalidArgument, "cursor: this is not what a search has returned");
  const std::vector<std::string> parts = split(text, '~');
  if (parts.empty()) return wrong;
  ScanCursor cursor{parts.front(), {}};
  for (size_t i = 1; i < parts.size(); ++i) {
    const auto range = parse_scan_range(parts[i]);
    if (!range || (i > 1 && range->partition <= cursor.ranges.back().partition)) return wrong;
    cursor.ranges.push_back(*range);
  }
  return cursor;
}

}  // namespace tributary::ops
