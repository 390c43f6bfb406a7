// The group coordinator of one partition of __consumer_offsets, and its work in the background.
#pragma once
#include "coordinators/coordinator_host.h"
#include "groups/group_environment.h"
#include "tributary/group/coordinator.h"
#include "tributary/link/failback.h"
#include "tributary/reports/failbacks.h"

namespace tributary::broker {

class ShardGroups;

class GroupHost final : public HostOf<group::Coordinator, group::View, group::GroupSummary> {
 public:
  GroupHost(Shard& shard, ShardGroups& groups, replica::Partition& partition);

  void expire_offsets();
  using Topics = std::shared_ptr<const std::vector<std::string>>;
  void forget_topics(const Topics& topics);
  // Goes through all groups if a failback waits for that.
  void lower_offsets();
  reports::LoweringPartition report_lowering();  // it also repeats a pass that has met an obstacle

 private:
  using Cuts = link::Failbacks::ByTopic<link::Cut>;
  struct Lowering;

  Cuts cuts_to_lower() const;
  void lower_group(const std::shared_ptr<Lowering>& pass, const std::string& group, bool fences);
  void end_lowering(const std::shared_ptr<Lowering>& pass, const std::string& obstacle);
  void start_coordinator(const std::vector<std::string>& active_ids) override;

  ShardGroups& groups_;
  GroupEnvironment environment_{log()};
  bool expiring_ = false;
  std::vector<Topics> forgotten_while_loading_;
  std::shared_ptr<Lowering> lowering_;  // the pass in progress
  Cuts fenced_, lowered_;               // of those that are still being lowered
  std::string obstacle_;                // of the last pass
};

}  // namespace tributary::broker
