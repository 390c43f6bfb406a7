#include "tributary/ops/shell_word.h"

#include <algorithm>
#include <cctype>
#include <cstdint>

namespace tributary::ops {

std::string shell_word(std::string_view text) {
  const auto is_plain = [](char c) {
    return std::isalnum(static_cast<uint8_t>(c)) != 0 ||
           std::string_view("_-.,:/@=+").find(c) != std::string_view::npos;
  };
  if (!text.empty() && text.front() != '=' && std::ranges::all_of(text, is_plain)) return std::string(text);
  std::string word = "'";
  for (const char c : text) word += c == '\'' ? std::string("'\\''") : std::string(1, c);
  return word + "'";
}

}  // namespace tributary::ops
