// An option that is given twice adds up or is refused. No value is dropped in silence.
#pragma once
#include <CLI/CLI.hpp>

namespace tributary::cli {

// The words do not include the name of the program. Throws as CLI::App::parse() does.
void parse_command_line(CLI::App& program, const std::vector<std::string>& words);

}  // namespace tributary::cli
