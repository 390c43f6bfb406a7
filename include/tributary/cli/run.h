// The `tributary` program: parses the command line, runs the command, and returns the exit code that
// docs/reference/cli.md describes.
#pragma once

namespace tributary::cli {

int run(int argc, char** argv);

}  // namespace tributary::cli
