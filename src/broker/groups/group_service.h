// The topic of committed offsets, the view of groups, and their lag.
#pragma once
#include "coordinators/coordinators.h"

namespace tributary::broker {

class GroupLag;

inline constexpr std::string_view kOffsetsTopic = "__consumer_offsets";

class GroupService {
 public:
  GroupService(PartitionService& logs, Coordinators& coordinators);
  ~GroupService();
  void start();
  void stop();  // when the control thread has ended

  PartitionService& partitions;
  Node& node = partitions.node;
  Coordinators::Kind& kind;
  CoordinatorTopic& topic = kind.topic;
  SharedView& view = kind.view;
  const std::unique_ptr<GroupLag> lag;
};

}  // namespace tributary::broker
