#include "tributary/ops/cluster_verbs.h"

#include "cluster/quorum_facts.h"

namespace tributary::ops {
namespace {

// Returns the leader of the metadata quorum, or what brokers name as the controller if they do not tell it.
Result<int32_t> active_controller(Cluster& cluster, const Metadata& metadata) {
  TRIBUTARY_ASSIGN(const bool served, cluster.serves(wire::ApiKey::kDescribeQuorum));
  if (!served) return metadata.controller;
  const auto quorum = ask_quorum(cluster);
  return quorum ? quorum->log().leader_id : metadata.controller;
}

}  // namespace

size_t ClusterInfo::partitions() const {
  size_t count = 0;
  for (const TopicInfo& topic : metadata.topics) count += topic.partitions.size();
  return count;
}

Json to_json(const ClusterInfo& info) {
  Json json = {{"cluster_id", info.metadata.cluster_id},
               {"controller", info.controller < 0 ? Json(nullptr) : Json(info.controller)},
               {"topics", info.metadata.topics.size()},
               {"partitions", info.partitions()},
               {"brokers", Json::array()},
               {"features", Json::array()}};
  for (const BrokerInfo& broker : info.metadata.brokers) {
    json["brokers"].push_back({{"id", broker.id},
                               {"host", broker.address.host},
                               {"port", broker.address.port},
                               {"rack", broker.rack ? Json(*broker.rack) : Json(nullptr)}});
  }
  for (const Feature& feature : info.features) {
    json["features"].push_back({{"name", feature.name},
                                {"finalized", feature.finalized},
                                {"supported_min", feature.supported_min},
                                {"supported_max", feature.supported_max}});
  }
  return json;
}

Result<ClusterInfo> cluster_info(Session& session, const ClusterInfoOptions&) {
  TRIBUTARY_ASSIGN(Metadata metadata, session.cluster().metadata(std::nullopt));
  TRIBUTARY_ASSIGN(const int32_t controller, active_controller(session.cluster(), metadata));
  TRIBUTARY_ASSIGN(auto features, session.cluster().features());
  return ClusterInfo{std::move(metadata), controller, std::move(features)};
}

}  // namespace tributary::ops
