// Writes the manual page tributary(1) in roff from the command tree, with the text of --help.
#pragma once
#include <CLI/CLI.hpp>
#include <string>

namespace tributary::cli {

std::string man_page(const CLI::App& program);

}  // namespace tributary::cli
