// The group coordinators of one shard. Runs on the shard's thread. Any thread may read the probe.
#pragma once
#include "coordinators/shard_coordinators.h"
#include "groups/group_host.h"
#include "groups/groups_context.h"

namespace tributary::broker {

class ShardGroups final : public ShardHosts<GroupHost> {
 public:
  explicit ShardGroups(Shard& shard);

  void on_deleted_topics(const std::shared_ptr<const std::vector<std::string>>& names) override;

  const group::CoordinatorConfig& config() const { return config_; }
  group::CoordinatorProbe& coordinators() { return coordinators_; }

 private:
  std::shared_ptr<CoordinatorHost> make_host(replica::Partition& partition) override;

  const group::CoordinatorConfig config_;
  group::CoordinatorProbe coordinators_;
};

}  // namespace tributary::broker
