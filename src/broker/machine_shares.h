// How many threads and open files a broker takes of its machine.
#pragma once
#include <algorithm>

#include "tributary/config/machine.h"
#include "tributary/config/values.h"

namespace tributary::broker {

inline size_t shard_count_of(const config::Values& values, const config::Machine& machine) {
  const int64_t configured = values.get_long("network.threads");
  return static_cast<size_t>(configured > 0 ? configured : machine.cpus);
}

inline size_t disk_threads_of(const config::Values& values, const config::Machine& machine) {
  const int64_t configured = values.get_long("io.threads");
  return configured > 0 ? static_cast<size_t>(configured)
                        : static_cast<size_t>(std::clamp(machine.cpus, 2, 16));
}

// Half of the descriptors are for clients. Some are kept for connections to other brokers, the view of
// groups and files that are open for a moment.
inline size_t open_log_files_of(const config::Machine& machine) {
  return static_cast<size_t>(machine.open_files / 2 - std::min<uint64_t>(machine.open_files / 8, 1024));
}

}  // namespace tributary::broker
