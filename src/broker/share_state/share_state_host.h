// The share coordinator of one partition of __share_group_state, and its connection to the broker.
#pragma once
#include "coordinators/coordinator_host.h"
#include "tributary/share/coordinator.h"

namespace tributary::broker {

class ShardShareStates;
class ShareStateHost;

class ShareStateEnvironment final : public LogEnvironment<share::CoordinatorEnvironment> {
 public:
  ShareStateEnvironment(CoordinatorLog& log, ShareStateHost& host);

  void at_end_of_turn(std::function<void()> action) override { shard_.schedule(std::move(action)); }
  bool has_partition(const Uuid& topic, int32_t partition) const override;
  bool is_deleted(const Uuid& topic) const override;
  Offset log_start() const override { return log_.partition().log().start_offset(); }
  Offset high_watermark() const override { return log_.partition().high_watermark(); }
  size_t max_batch_bytes() const override;
  void prune(Offset before) override;

 private:
  ShareStateHost& host_;
};

class ShareStateHost final : public HostOf<share::Coordinator, share::View, share::Key> {
 public:
  ShareStateHost(Shard& shard, ShardShareStates& states, replica::Partition& partition);

  // Moves the log's start once the snapshots that replace the older records are on disk.
  void prune(Offset before);

 private:
  void read_active() override;
  void start_coordinator(const std::vector<std::string>& active_ids) override;
  void move_start(Offset before, const Status& synced);

  ShardShareStates& states_;
  ShareStateEnvironment environment_{log(), *this};
  share::StoredStates loaded_;  // until the coordinator starts
};

}  // namespace tributary::broker
