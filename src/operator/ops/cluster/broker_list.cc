#include <fmt/format.h>

#include <algorithm>

#include "cluster/brokers.h"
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

Json to_json(const ListedBroker& listed) {
  const RegisteredBroker& broker = listed.broker;
  const bool located = !broker.address.host.empty();
  return {{"id", broker.id},
          {"host", located ? Json(broker.address.host) : Json(nullptr)},
          {"port", located ? Json(broker.address.port) : Json(nullptr)},
          {"rack", broker.rack.empty() ? Json(nullptr) : Json(broker.rack)},
          {"state", listed.state()},
          {"replicas", listed.replicas},
          {"leaders", listed.leaders},
          {"silent", listed.is_silent}};
}

Result<std::vector<ListedBroker>> broker_list(Session& session, const BrokerListOptions&) {
  Cluster& cluster = session.cluster();
  TRIBUTARY_ASSIGN(const Metadata metadata, cluster.whole_metadata());
  TRIBUTARY_ASSIGN(const auto brokers, registered_brokers(cluster, metadata));
  std::map<int32_t, std::string> silent;
  TRIBUTARY_ASSIGN(const auto drained, drained_brokers(cluster, metadata, &silent));
  for (const auto& [broker, reason] : silent)
    session.report.footnote(
        fmt::format("broker {} does not respond; it is listed as running until an active controller notices "
                    "that it is down ({})",
                    broker, reason));
  auto loads = loads_of(metadata);
  std::vector<ListedBroker> list;
  list.reserve(brokers.size());
  for (const RegisteredBroker& broker : brokers) {
    const auto [replicas, leaders] = loads[broker.id];
    list.push_back(
        {broker, std::ranges::count(drained, broker.id) > 0, replicas, leaders, silent.contains(broker.id)});
  }
  return list;
}

}  // namespace tributary::ops
