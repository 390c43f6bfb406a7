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
  Uuid random_id() override;
};

}  // namespace tributary::broker
