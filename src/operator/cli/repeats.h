// An option that is given twice adds up or is refused. No value is dropped in silence.
#pragma once
#include <CLI/CLI.hpp>

namespace tributary::cli {

// Throws as CLI::App::parse() does.
void parse_command_line(CLI::App& program, int argc, const char* const* argv);

}  // namespace tributary::cli
