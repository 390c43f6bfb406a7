// Gets passwords from files, standard input and the terminal, so that none has to be on the command line.
#pragma once
#include <string>

#include "tributary/base/result.h"

namespace tributary::cli {

// Returns the first line of the file. The path "-" means standard input, of which no more than that line is
// taken.
Result<std::string> read_password(const std::string& path);

// Asks at the terminal, which does not show what is typed. If there is none, the error ends with `advice`.
Result<std::string> prompt_password(std::string_view prompt, std::string_view advice);

}  // namespace tributary::cli
