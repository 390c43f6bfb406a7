// The command line of tributaryd. It stands in this room because CLI11 is slow to compile, and is compiled
// here for both programs.
#pragma once
#include <string>
#include <vector>

#include "tributary/base/result.h"

namespace tributary::cli {

struct DaemonArguments {
  std::vector<std::string> yaml_files, properties_files, overrides;
  bool check_config = false;
  std::string adopt_check;
  bool rebuild_quorum = false;
  bool dry_run = false;
  bool print_defaults = false;
  bool print_docs = false;
  bool print_protocol = false;
  int ready_fd = -1;
};

// Prints what --help and --version ask for, and what is wrong with a command line. Both end the program:
// with kCancelled if nothing was wrong.
Result<DaemonArguments> parse_daemon_arguments(int argc, char** argv);

}  // namespace tributary::cli
