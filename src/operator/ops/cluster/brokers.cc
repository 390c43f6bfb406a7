#include "cluster/brokers.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "tributary/client/kafka_error.h"
#include "tributary/wire/messages/describe_cluster.h"

namespace tributary::ops {
namespace {

// At lower levels of metadata.version, the controllers do not know which directories are cordoned (KIP-1066).
Status check_level(Cluster& cluster) {
  constexpr int16_t kFirstLevel = 30;
  TRIBUTARY_ASSIGN(const auto features, cluster.features());
  const auto level = std::ranges::find(features, "metadata.version", &Feature::name);
  if (level == features.end() || level->finalized >= kFirstLevel) return {};
  return fail(
      Errc::kUnsupported,
      fmt::format(
          "draining a broker needs metadata.version {0} or later, but the cluster has {1}. Once all brokers "
          "and controllers support it, run: tributary cluster set-feature "
          "metadata.version {0}. It may not be possible to lower it again",
          kFirstLevel, level->finalized));
}

Result<std::string> cordoned_dirs_of(Cluster& cluster, int32_t broker) {
  return read_config(cluster, {ConfigResource::Type::kBroker, std::to_string(broker)}, kCordonedDirs);
}

}  // namespace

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

Result<RegisteredBroker> find_broker(Cluster& cluster, const Metadata& metadata, int32_t id) {
  TRIBUTARY_ASSIGN(const auto brokers, registered_brokers(cluster, metadata));
  const auto found = std::ranges::find(brokers, id, &RegisteredBroker::id);
  if (found == brokers.end())
    return fail(Errc::kNotFound, fmt::format("there is no broker {}; see: tributary broker list", id));
  return *found;
}

Status set_cordon(Cluster& cluster, const RegisteredBroker& broker, ConfigOperation operation,
                  Commitment commitment) {
  if (operation == ConfigOperation::kSet) TRIBUTARY_TRY(check_level(cluster));
  const ConfigResource resource{ConfigResource::Type::kBroker, std::to_string(broker.id)};
  const ConfigChange change{operation, kCordonedDirs, operation == ConfigOperation::kSet ? "*" : ""};
  std::vector<ConfigOutcome> outcomes;
  TRIBUTARY_TRY(change_configs(cluster, {resource}, {change}, commitment, outcomes,
                               broker.alive ? broker.id : kAnyBroker));
  for (const ConfigOutcome& outcome : outcomes) {
    if (outcome.error != wire::ErrorCode::kNone)
      return fail(Errc::kUnsupported, fmt::format("cannot change {} of broker {}: {}", kCordonedDirs,
                                                  broker.id, describe(outcome.error, outcome.message)));
  }
  return {};
}

bool is_drained(Cluster& cluster, int32_t broker) { return cordoned_dirs_of(cluster, broker) == "*"; }

Result<std::vector<int32_t>> drained_brokers(Cluster& cluster, const Metadata& metadata,
                                             std::map<int32_t, std::string>* silent) {
  std::vector<int32_t> drained;
  for (const BrokerInfo& broker : metadata.brokers) {
    const auto cordoned = cordoned_dirs_of(cluster, broker.id);
    if (!cordoned && lacks_a_right(cluster, broker.id, cordoned.error()))
      return tl::unexpected(cordoned.error());
    if (!cordoned && cordoned.error().code == Errc::kIo && silent != nullptr)
      (*silent)[broker.id] = cordoned.error().message;
    if (cordoned == "*") drained.push_back(broker.id);
  }
  return drained;
}

}  // namespace tributary::ops
