#include "api/services.h"

#include "api/api_table.h"
#include "api/fetch_session.h"
#include "archive/archive_cache.h"
#include "controller/controller_apis.h"
#include "transactions/producer_ids.h"

namespace tributary::broker {

namespace {

size_t shard_count_of(const config::Values& values, const config::Machine& machine) {
  const int64_t configured = values.get_long("network.threads");
  return static_cast<size_t>(configured > 0 ? configured : machine.cpus);
}

// These threads mostly wait, so a machine with few CPUs needs several, too.
size_t disk_threads_of(const config::Values& values, const config::Machine& machine) {
  const int64_t configured = values.get_long("io.threads");
  return configured > 0 ? static_cast<size_t>(configured)
                        : static_cast<size_t>(std::clamp(machine.cpus, 8, 16));
}

// Half of the descriptors are for clients. Some are kept for connections to other brokers, the view of
// groups and files that are open for a moment.
size_t open_log_files_of(const config::Machine& machine) {
  return static_cast<size_t>(machine.open_files / 2 - std::min<uint64_t>(machine.open_files / 8, 1024));
}

}  // namespace

Services::Services(const BrokerOptions& options)
    : shard_count(shard_count_of(*options.values, options.machine)),
      disks(options.make_file_system(), *options.values, open_log_files_of(options.machine),
            [this](const std::string& path, const Error& error) { partitions.on_io_error(path, error); }),
      node({*options.values, api_table(), controller_api_table(), *options.clock,
            net::limits_of(*options.values, options.machine),
            net::request_memory_of(*options.values, options.machine),
            disk_threads_of(*options.values, options.machine)}),
      cluster(node, options.on_fault),
      controller(cluster, health, options.on_waiting),
      apis(node, shard_count, Random::from_system().next()) {}

// Unfinished work may hold connections, partitions and requests of any shard, and the parts of a shard use
// the services. So the work goes first, then the shards, and then the services.
Services::~Services() {
  node.network.request_memory.call_when_freed(nullptr);
  node.network.partial_frame_memory.call_when_freed(nullptr);
  health.release();
  cluster.release();
  if (archive.cache) archive.cache->drop_handlers();
  apis.release();
  node.drop_handlers();
  coordinators.drop_handlers();
  transactions.producer_ids.reset();
  partitions.release();
  for (auto& shard : node.shards) shard->release();
  apis.fetch_sessions.reset();  // the sessions return their watches to the shards
  node.shards.clear();
}

}  // namespace tributary::broker
