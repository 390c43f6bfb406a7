#include "command_line.h"

#include <fmt/format.h>

namespace tributary::web {
namespace {

constexpr size_t kLongestCommand = 64 << 10;

}  // namespace

void CommandLine::add_argument(std::string_view text) {
  has_argument_like_option_ = has_argument_like_option_ || (text.starts_with('-') && text != "-");
  arguments_ += " " + shell_word(text);
}

void CommandLine::add_option(std::string_view flag, std::string_view value) {
  add_flag(flag);
  options_ += (value.starts_with('-') ? "=" : " ") + shell_word(value);
}

// The shell refuses the command if the variable is not set.
void CommandLine::add_secret(std::string_view key) {
  const std::string variable = ++secrets_ == 1 ? "SECRET" : fmt::format("SECRET_{}", secrets_);
  add_argument(std::string(key) + "=");
  arguments_ += fmt::format(R"("${{{}?}}")", variable);
}

std::string CommandLine::line() const {
  return input_ + "tributary " + verb_ +
         (has_argument_like_option_ ? options_ + " --" + arguments_ : arguments_ + options_);
}

std::string CommandLine::obstacle() const {
  if (verb_.empty() || !obstacle_.empty()) return obstacle_;
  const std::string whole = line();
  if (whole.size() > kLongestCommand)
    return fmt::format("it would be longer than {} KiB", kLongestCommand >> 10);
  return whole.find('\0') == std::string::npos ? "" : "a command line cannot contain a zero byte";
}

std::string CommandLine::text() const { return verb_.empty() || !obstacle().empty() ? "" : line(); }

}  // namespace tributary::web
