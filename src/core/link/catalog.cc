#include "tributary/link/catalog.h"

#include "tributary/control/topic_names.h"

namespace tributary::link {

SourceCatalog read_catalog(const wire::MetadataResponse& answer) {
  SourceCatalog catalog;
  catalog.cluster_id = answer.cluster_id.value_or("");
  for (const auto& broker : answer.brokers) {
    catalog.brokers.emplace(NodeId{broker.node_id},
                            SourceBroker{std::string(broker.host), static_cast<uint16_t>(broker.port),
                                         std::string(broker.rack.value_or(""))});
  }
  for (const auto& topic : answer.topics) {
    if (topic.error_code != wire::ErrorCode::kNone || !topic.name || topic.is_internal ||
        control::is_internal_topic(*topic.name))
      continue;
    SourceTopic& known = catalog.topics[std::string(*topic.name)];
    known.id = topic.topic_id;
    known.partitions.resize(topic.partitions.size());
    for (const auto& partition : topic.partitions) {
      const auto index = static_cast<size_t>(partition.partition_index);
      if (index < known.partitions.size())
        known.partitions[index] = {NodeId{partition.leader_id}, LeaderEpoch{partition.leader_epoch}};
    }
  }
  return catalog;
}

}  // namespace tributary::link
