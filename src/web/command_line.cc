#include "command_line.h"

#include <algorithm>

namespace tributary::web {
namespace {

constexpr size_t kLongestCommand = 64 << 10;

}  // namespace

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

void CommandLine::add_argument(std::string_view text) {
  has_argument_like_option_ = has_argument_like_option_ || text.starts_with('-');
  arguments_ += " " + shell_word(text);
}

void CommandLine::add_option(std::string_view flag, std::string_view value) {
  add_flag(flag);
  options_ += (value.starts_with('-') ? "=" : " ") + shell_word(value);
}

// No command line can carry a zero byte.
std::string CommandLine::text() const {
  const std::string line =
      input_ + "tributary " + verb_ +
      (has_argument_like_option_ ? options_ + " --" + arguments_ : arguments_ + options_);
  return verb_.empty() || line.size() > kLongestCommand || line.find('\0') != std::string::npos ? "" : line;
}

}  // namespace tributary::web
