// Builds the command tree with the global options.
#pragma once
#include <CLI/CLI.hpp>
#include <memory>

#include "common/session.h"

namespace tributary::cli {

// Parsing fills session.options and session.verb. The session has to live as long as the program.
std::unique_ptr<CLI::App> make_program(Session& session);

}  // namespace tributary::cli
