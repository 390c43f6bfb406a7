// The group coordinator of one partition of __consumer_offsets, and its work in the background.
#pragma once
#include "coordinators/coordinator_host.h"
#include "groups/group_environment.h"
#include "tributary/group/coordinator.h"

namespace tributary::broker {

class ShardGroups;

class GroupHost final : public HostOf<group::Coordinator, group::View, group::GroupSummary> {
 public:
  GroupHost(Shard& shard, ShardGroups& groups, replica::Partition& partition);

  void expire_offsets();
  using Topics = std::shared_ptr<const std::vector<std::string>>;
  void forget_topics(const Topics& topics);

 private:
  void start_coordinator(const std::vector<std::string>& active_ids) override;

  ShardGroups& groups_;
  GroupEnvironment environment_{log()};
  bool expiring_ = false;
  std::vector<Topics> forgotten_while_loading_;
};

}  // namespace tributary::broker
