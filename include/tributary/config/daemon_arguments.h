// The command line of tributaryd. It is read without CLI11, which takes longer to compile than all of main.
#pragma once
#include <string>
#include <vector>

#include "tributary/base/result.h"

namespace tributary::config {

struct DaemonArguments {
  std::vector<std::string> yaml_files, properties_files, overrides, kafka_overrides;
  std::string default_file;
  bool help = false;
  bool version = false;
  bool check_config = false;
  std::string adopt_check;
  bool rebuild_quorum = false;
  bool dry_run = false;
  bool print_defaults = false;
  bool print_docs = false;
  bool print_protocol = false;
  int ready_fd = -1;
};

// `words` follow the name of the program. An option that is given twice adds up or is refused.
Result<DaemonArguments> parse_daemon_arguments(const std::vector<std::string>& words);
std::string daemon_help();

}  // namespace tributary::config
