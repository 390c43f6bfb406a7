// The log directories and their partitions. Main thread, unless stated otherwise.
#pragma once
#include "cluster/cluster_service.h"
#include "partitions/bounded_file_system.h"
#include "partitions/reserving_file_system.h"
#include "shard/replication_throttle.h"
#include "tributary/net/io_throttle.h"
#include "tributary/replica/partition.h"

namespace tributary::broker {

class DirectoryCordons;
class FullDisks;
class LogCleaner;
class LogDirFailures;
class LogScrubber;
class PartitionManager;
class ReplicaMoves;
class StableOffsets;

// Outlives all open files.
struct Disks {
  Disks(std::unique_ptr<storage::FileSystem> real, const config::Values& values, size_t open_files,
        std::function<void(const std::string& path, const Error&)> on_error);

  DiskReserves reserves;
  const std::unique_ptr<storage::FileSystem> watched;  // tells `on_error`
  BoundedFileSystem fs;                                // the same, for all that is kept open
};

class PartitionService {
 public:
  using OnCleaned = std::function<void(const storage::TopicPartition&)>;
  // Called on the partition's shard, with an offset of the damaged segment.
  using OnDamage = std::function<void(Shard&, replica::Partition&, Offset, const Error&)>;

  PartitionService(ClusterService& membership, Disks& disks);
  ~PartitionService();

  // The steps of a start, in this order.
  void take_directories(const NodeDirectories& directories, std::function<void(const Error&)> on_fault);
  Status open(std::vector<std::unique_ptr<storage::LogDirectory>> logs, OnCleaned on_cleaned,
              OnDamage on_damage);
  Status start(const control::ImagePtr& image);  // opens the logs
  void begin_upkeep();

  void on_io_error(const std::string& path, const Error& error);  // any thread
  void follow(const control::ImagePtr& image);                    // control thread
  void reconfigure();                                             // control thread; the settings have changed

  void stop();     // while the shards still run
  Status close();  // when their threads have ended
  Status mark_clean();
  void release();  // destroys what may hold partitions

  ClusterService& cluster;
  Node& node = cluster.node;
  // Null until the start has come to them.
  std::unique_ptr<LogDirFailures> log_dir_failures;
  std::unique_ptr<DirectoryCordons> directory_cordons;
  std::unique_ptr<FullDisks> full_disks;
  std::unique_ptr<PartitionManager> manager;
  std::unique_ptr<LogCleaner> cleaner;
  std::unique_ptr<LogScrubber> scrubber;
  std::unique_ptr<ReplicaMoves> replica_moves;  // control thread
  const std::unique_ptr<StableOffsets> stable_offsets;
  // The throttles for replication (KIP-73): for what leaders here send, and for what followers here fetch.
  net::IoThrottle leader_throttle;
  net::IoThrottle follower_throttle;
  net::IoThrottle spread_throttle;  // for replicas that the controller moves to this rack
  net::IoThrottle move_throttle;    // for all other reassignments
  CopySlots copy_slots;
  std::atomic<bool> start_cancelled{false};

 private:
  void finish_recovery();

  Disks& disks_;
};

}  // namespace tributary::broker
