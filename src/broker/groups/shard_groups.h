// The group coordinators of one shard. Runs on the shard's thread. Any thread may read the probe.
#pragma once
#include "coordinators/shard_coordinators.h"
#include "groups/cluster_watch.h"
#include "groups/cut_watch.h"
#include "groups/end_offsets.h"
#include "groups/group_host.h"
#include "groups/group_service.h"

namespace tributary::broker {

class ShardGroups final : public ShardHosts<GroupHost> {
 public:
  ShardGroups(Shard& shard, GroupService& service);

  void on_image(const control::ImagePtr& before, const control::ImagePtr& now) override;
  void on_deleted_topics(const std::shared_ptr<const std::vector<std::string>>& names) override;
  void stop() override;
  void release() override;

  const group::CoordinatorConfig& config() const { return config_; }
  group::CoordinatorProbe& coordinators() { return coordinators_; }
  ClusterWatch& cluster() { return cluster_; }
  const CutWatch& cuts() const { return cuts_; }
  EndOffsets& end_offsets() { return end_offsets_; }
  // Only its feature turns off the share protocol.
  bool serves(group::GroupType type) const {
    return type == group::GroupType::kShare || std::ranges::count(protocols_, type_name(type)) > 0;
  }
  void report(std::string_view event);  // logs it, unless there are too many

 private:
  std::shared_ptr<CoordinatorHost> make_host(replica::Partition& partition) override;

  const group::CoordinatorConfig config_;
  group::CoordinatorProbe coordinators_;
  const std::vector<std::string> protocols_;
  ClusterWatch cluster_;
  CutWatch cuts_;
  EndOffsets end_offsets_{shard_};
  net::RateLimit reports_;
};

}  // namespace tributary::broker
