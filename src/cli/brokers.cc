#include "brokers.h"

#include <map>

#include "configs.h"
#include "tributary/wire/messages/describe_cluster.h"

namespace tributary::cli {

Result<std::vector<RegisteredBroker>> registered_brokers(Cluster& cluster, const Metadata& metadata) {
  std::map<int32_t, RegisteredBroker> brokers;
  for (const TopicInfo& topic : metadata.topics) {
    for (const PartitionInfo& partition : topic.partitions) {
      for (const int32_t id : partition.replicas) brokers[id] = {id, "", false, {}};
    }
  }
  for (const BrokerInfo& broker : metadata.brokers)
    brokers[broker.id] = {broker.id, broker.rack.value_or(""), true, broker.address};
  TRIBUTARY_ASSIGN(const bool served, cluster.serves(wire::ApiKey::kDescribeCluster));
  if (served) {
    wire::DescribeClusterRequest request;
    request.include_fenced_brokers = true;
    TRIBUTARY_ASSIGN(const auto answer, cluster.ask<wire::DescribeClusterResponse>(kAnyBroker, request));
    for (const auto& broker : answer->brokers)
      brokers[broker.broker_id] = {broker.broker_id,
                                   std::string(broker.rack.value_or("")),
                                   !broker.is_fenced,
                                   {std::string(broker.host), static_cast<uint16_t>(broker.port)}};
  }
  std::vector<RegisteredBroker> list;
  list.reserve(brokers.size());
  for (auto& [id, broker] : brokers) list.push_back(std::move(broker));
  return list;
}

bool is_drained(Cluster& cluster, int32_t broker) {
  const auto cordoned =
      read_config(cluster, {ConfigResource::Type::kBroker, std::to_string(broker)}, kCordonedDirs);
  return cordoned && *cordoned == "*";
}

std::vector<int32_t> drained_brokers(Cluster& cluster, const Metadata& metadata) {
  std::vector<int32_t> drained;
  for (const BrokerInfo& broker : metadata.brokers) {
    if (is_drained(cluster, broker.id)) drained.push_back(broker.id);
  }
  return drained;
}

}  // namespace tributary::cli
