// Builds the `tributary` command that does the same as a request. Whatever names and values contain, a POSIX
// shell passes them on as they are. Pure.
#pragma once
#include <string>
#include <string_view>
#include <vector>

namespace tributary::web {

std::string shell_word(std::string_view text);

class CommandLine {
 public:
  // `words` are such as "topic create". Without them, there is no command.
  void set_verb(std::string_view words) { verb_ = words; }
  void add_argument(std::string_view text);
  void add_flag(std::string_view flag) { options_ += " " + std::string(flag); }
  void add_option(std::string_view flag, std::string_view value);
  void set_input(std::string_view text) { input_ = "printf %s " + shell_word(text) + " | "; }

  std::string text() const;  // empty if there is no command

 private:
  std::string verb_, input_, arguments_, options_;
  bool has_argument_like_option_ = false;
};

}  // namespace tributary::web
