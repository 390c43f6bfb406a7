#include "shard/state_directory.h"

#include "tributary/config/resolve.h"

namespace tributary::broker {

// Beside the log directory: Kafka refuses to start on one with a directory in it that it does not know.
std::string state_directory(const config::Values& values) {
  if (std::string configured = values.get_string("state.dir"); !configured.empty()) return configured;
  std::string first = config::log_dirs(values).front();
  while (first.size() > 1 && first.ends_with('/')) first.pop_back();
  return first + ".state";
}

}  // namespace tributary::broker
