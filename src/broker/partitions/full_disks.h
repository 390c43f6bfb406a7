// What the node does about full disks. It looks at them every second. While one is full, it applies retention
// as often, removes deleted files without the usual delay, and has the controller move leaders away. Control
// thread, unless stated otherwise.
#pragma once
#include <functional>
#include <list>
#include <vector>
#include "partitions/partition_service.h"
#include "tributary/net/timer.h"

#include "tributary/base/uuid.h"
#include "tributary/storage/log.h"

namespace tributary::broker {

class DiskReserve;
class DiskReserves;
struct NodeDirectories;

class FullDisks {
 public:
  // Main thread, when the directories are locked. `reserves` must outlive this object.
  FullDisks(PartitionService& service, DiskReserves& reserves, const NodeDirectories& directories);

  void start();           // the logs are open
  void begin_shutdown();  // the logs are about to be closed; any thread

  // Any thread. `directory` is an index into PartitionManager's directories.
  bool is_full(size_t directory) const;
  bool has_room(const storage::Log& log) const;
  bool is_filling(std::string_view path) const;  // see DiskReserve

  // Runs `removal` after the delay, or sooner if a disk is full. If the process stops before that, the next
  // start removes the files.
  void remove_after(int64_t delay_ms, std::function<void()> removal);

 private:
  struct Disk {
    DiskReserve* reserve;
    std::optional<Uuid> id;  // null: it only has the metadata log
    bool was_full = false;   // at the last look
  };

  bool is_short_of_space() const;
  void release_slack();
  void refill();
  void look();
  void report(const Disk& disk, bool is_full);

  PartitionService& service_;
  Node& node_ = service_.node;
  std::vector<Disk> disks_;
  std::vector<Uuid> told_;  // to the controller
  net::Timer timer_;
  std::list<net::Timer> removals_;
};

}  // namespace tributary::broker
