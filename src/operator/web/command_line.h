// Builds the `tributary` command that does the same as a request. Whatever names and values contain, a POSIX
// shell passes them on as they are. Pure.
#pragma once
#include <string>
#include <string_view>

#include "tributary/ops/shell_word.h"

namespace tributary::web {

using ops::shell_word;

class CommandLine {
 public:
  // `words` are such as "topic create". Without them, there is no command.
  void set_verb(std::string_view words) { verb_ = words; }
  void add_argument(std::string_view text);
  void add_flag(std::string_view flag) { options_ += " " + std::string(flag); }
  void add_option(std::string_view flag, std::string_view value);
  void set_input(std::string_view text) { input_ = "printf %s " + shell_word(text) + " | "; }
  // Adds the argument KEY=VALUE, whose value the shell takes from the variable SECRET, SECRET_2, and so on.
  void add_secret(std::string_view key);
  void rule_out(std::string_view reason) { obstacle_ = reason; }

  std::string text() const;      // empty if there is no command
  std::string obstacle() const;  // why there is none in spite of a verb; else empty

 private:
  std::string line() const;

  std::string verb_, input_, arguments_, options_, obstacle_;
  int secrets_ = 0;
  bool has_argument_like_option_ = false;
};

}  // namespace tributary::web
