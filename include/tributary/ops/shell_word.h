// Quotes names in the commands that users are shown.
#pragma once
#include <string>
#include <string_view>

namespace tributary::ops {

// Returns the text as one word of a POSIX shell.
std::string shell_word(std::string_view text);

}  // namespace tributary::ops
