#include "fs/segment_name.h"

#include <fmt/format.h>

#include "tributary/base/parse_number.h"

namespace tributary::storage {

namespace {
constexpr size_t kOffsetDigits = 20;
}

std::string join_path(std::string_view directory, std::string_view name) {
  return fmt::format("{}/{}", directory, name);
}

std::string parent_path(std::string_view path) {
  const size_t slash = path.find_last_of('/');
  if (slash == std::string_view::npos) return ".";
  return std::string(slash == 0 ? "/" : path.substr(0, slash));
}

std::string segment_path(std::string_view directory, Offset base, std::string_view suffix) {
  return fmt::format("{}/{:020}{}", directory, base, suffix);
}

std::optional<SegmentName> parse_segment_name(std::string_view name) {
  if (name.size() <= kOffsetDigits || name[kOffsetDigits] != '.') return std::nullopt;
  const Offset base = parse_number<Offset>(name.substr(0, kOffsetDigits)).value_or(-1);
  if (base < 0) return std::nullopt;
  return SegmentName{base, name.substr(kOffsetDigits)};
}

}  // namespace tributary::storage
