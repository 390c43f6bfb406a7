// Connects a group coordinator to the broker. Lives on the partition's shard.
#pragma once
#include "coordinators/coordinator_log.h"
#include "tributary/group/environment.h"

namespace tributary::broker {

class GroupEnvironment final : public LogEnvironment<group::Environment> {
 public:
  explicit GroupEnvironment(CoordinatorLog& log);

  void append_in(const group::Transaction& transaction, std::vector<group::Record> records,
                 AppendDone done) override;
  void append_marker(const wire::EndTxnMarker& marker, AppendDone done) override;
  void load(const std::string& group, LoadDone done) override;
  int32_t partition_count(std::string_view topic) const override;
  Uuid topic_id(std::string_view topic) const override;
  std::string_view topic_name(const Uuid& id) const override;
  std::optional<int64_t> topic_hash(std::string_view topic) const override;
  void for_each_topic(const std::function<void(std::string_view)>& visit) const override;
  group::GroupSettings settings(group::GroupType type, std::string_view group) const override;
  group::Revisions revisions() const override;
  LeaderEpoch first_leader_epoch(std::string_view topic) const override;
  std::optional<group::PartitionCut> cut_of(std::string_view topic, int32_t partition) const override;
  TimestampMs failed_back_ms(std::string_view topic) const override;
  void ask_share_coordinator(share::Command command, share::Done done) override;
  void report(std::string_view event) override;
  Uuid random_id() override;
};

}  // namespace tributary::broker
