#include "groups/offset_file.h"

#include <fmt/format.h>

#include <algorithm>
#include <sstream>

#include "tributary/base/parse_number.h"
#include "tributary/base/text.h"
#include "tributary/ops/text_file.h"

namespace tributary::cli {

Result<std::map<std::pair<std::string, int32_t>, Offset>> parse_offset_file(std::istream& in) {
  std::map<std::pair<std::string, int32_t>, Offset> offsets;
  std::string line;
  for (int number = 1; std::getline(in, line); ++number) {
    const std::string typed = line;
    std::ranges::replace_if(
        line, [](char c) { return c == ',' || c == ';' || c == '\t' || c == '\r' || c == '"'; }, ' ');
    const auto words = split(line, ' ');
    if (words.empty() || words[0].starts_with('#')) continue;
    const auto bad = [&] {
      return fail(Errc::kInvalidArgument,
                  fmt::format("line {}: expected topic, partition and offset, found '{}'", number,
                              typed.substr(0, 60)));
    };
    if (words.size() != 3) return bad();
    const auto partition = parse_number<int32_t>(words[1]);
    const auto offset = parse_number<Offset>(words[2]);
    if (!partition || *partition < 0 || !offset || *offset < 0) return bad();
    if (offsets.try_emplace({words[0], *partition}, *offset).first->second != *offset)
      return fail(Errc::kInvalidArgument,
                  fmt::format("line {}: {} partition {} has a different offset on an earlier line", number,
                              words[0], *partition));
  }
  return offsets;
}

Result<std::map<std::pair<std::string, int32_t>, Offset>> read_offset_file(const std::string& path) {
  TRIBUTARY_ASSIGN(const std::string text, ops::read_text_file(path));
  std::istringstream in(text);
  auto offsets = parse_offset_file(in);
  if (!offsets) return fail(offsets.error().code, fmt::format("{}: {}", path, offsets.error().message));
  if (offsets->empty()) return fail(Errc::kInvalidArgument, fmt::format("{} contains no offsets", path));
  return offsets;
}

}  // namespace tributary::cli
