#include <algorithm>

#include "brokers.h"
#include "tributary/ops/broker_verbs.h"

namespace tributary::ops {
namespace {

struct Load {
  int64_t replicas = 0;
  int64_t leaders = 0;
};

std::map<int32_t, Load> loads_of(const Metadata& metadata) {
  std::map<int32_t, Load> loads;
  for (const TopicInfo& topic : metadata.topics) {
    for (const PartitionInfo& partition : topic.partitions) {
      for (const int32_t replica : partition.replicas) ++loads[replica].replicas;
      if (partition.leader >= 0) ++loads[partition.leader].leaders;
    }
  }
  return loads;
}

}  // namespace

Status broker_list(Session& session, const BrokerListOptions&) {
  Cluster& cluster = session.cluster();
  TRIBUTARY_ASSIGN(const Metadata metadata, cluster.whole_metadata());
  TRIBUTARY_ASSIGN(const auto brokers, registered_brokers(cluster, metadata));
  TRIBUTARY_ASSIGN(const auto drained, drained_brokers(cluster, metadata));
  auto loads = loads_of(metadata);
  Table table({"ID", "HOST", "PORT", "RACK", "STATE", "REPLICAS", "LEADERS"});
  Json json = Json::array();
  for (const RegisteredBroker& broker : brokers) {
    const bool is_drained = std::ranges::find(drained, broker.id) != drained.end();
    const std::string_view state = !broker.alive ? "OFFLINE" : is_drained ? "DRAINED" : "RUNNING";
    const auto [replicas, leaders] = loads[broker.id];
    const bool located = !broker.address.host.empty();
    table.add({std::to_string(broker.id), located ? broker.address.host : "-",
               located ? std::to_string(broker.address.port) : "-", broker.rack.empty() ? "-" : broker.rack,
               std::string(state), std::to_string(replicas), std::to_string(leaders)});
    json.push_back({{"id", broker.id},
                    {"host", located ? Json(broker.address.host) : Json(nullptr)},
                    {"port", located ? Json(broker.address.port) : Json(nullptr)},
                    {"rack", broker.rack.empty() ? Json(nullptr) : Json(broker.rack)},
                    {"state", state},
                    {"replicas", replicas},
                    {"leaders", leaders}});
  }
  session.out.show(table, json);
  return {};
}

}  // namespace tributary::ops
