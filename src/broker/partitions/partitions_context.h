// The part of the shared context that this folder adds: the log directories and their partitions.
#pragma once
#include "controller/controller_context.h"
#include "tributary/net/io_throttle.h"

namespace tributary::broker {

class DirectoryCordons;
class FullDisks;
class LogCleaner;
class LogDirFailures;
class LogScrubber;
class PartitionManager;
class ReplicaMoves;

struct PartitionsContext : ControllerContext {
  std::unique_ptr<LogDirFailures> log_dir_failures;
  std::unique_ptr<DirectoryCordons> directory_cordons;
  std::unique_ptr<FullDisks> full_disks;
  std::unique_ptr<PartitionManager> partitions;
  std::unique_ptr<LogCleaner> cleaner;
  std::unique_ptr<LogScrubber> scrubber;
  std::unique_ptr<ReplicaMoves> replica_moves;  // control thread
  // The throttles for replication (KIP-73): for what leaders here send, and for what followers here fetch.
  net::IoThrottle leader_throttle;
  net::IoThrottle follower_throttle;
  net::IoThrottle spread_throttle;  // for replicas that the controller moves to this rack
  std::atomic<bool> start_cancelled{false};

  explicit PartitionsContext(const ContextOptions& options);
  ~PartitionsContext();
};

}  // namespace tributary::broker
