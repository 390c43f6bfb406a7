// What the messages between voters have in common: they are about one partition, and their responses name the
// leader.
#pragma once
#include <string_view>

#include "leader_search.h"
#include "metadata_store.h"
#include "tributary/quorum/raft_node.h"
#include "voter_history.h"

namespace tributary::quorum {

// Returns null if the message is not about exactly one partition.
template <typename Message>
const auto* only_partition(const Message& message) {
  const bool one = message.topics.size() == 1 && message.topics[0].partitions.size() == 1;
  return one ? &message.topics[0].partitions[0] : nullptr;
}
inline const wire::FetchResponse::PartitionData* only_partition(const wire::FetchResponse& message) {
  const bool one = message.responses.size() == 1 && message.responses[0].partitions.size() == 1;
  return one ? &message.responses[0].partitions[0] : nullptr;
}

// The leader as a response names it. A response has views into this object.
struct KnownLeader {
  LeaderAndEpoch leader;
  std::optional<Endpoint> at;
};

template <typename Response>
void name_endpoint(const KnownLeader& known, Response& response) {
  if (!known.at) return;
  auto& node = response.node_endpoints.emplace_back();
  node.node_id = raw(known.leader.leader);
  node.host = known.at->host;
  node.port = known.at->port;
}

// A response to Vote, BeginQuorumEpoch or EndQuorumEpoch.
template <typename Response>
Response epoch_response(wire::ErrorCode error, const KnownLeader& known) {
  Response response;
  auto& topic = response.topics.emplace_back();
  topic.topic_name = kMetadataTopic;
  auto& partition = topic.partitions.emplace_back();
  partition.error_code = error;
  partition.leader_id = raw(known.leader.leader);
  partition.leader_epoch = raw(known.leader.epoch);
  name_endpoint(known, response);
  return response;
}

// Begins a request of the same three kinds.
template <typename Request>
auto& begin_request(Request& request, std::string_view cluster_id) {
  request.cluster_id = cluster_id;
  auto& topic = request.topics.emplace_back();
  topic.topic_name = kMetadataTopic;
  return topic.partitions.emplace_back();
}

template <typename Listener>
void list_endpoints(const std::vector<Endpoint>& endpoints, std::vector<Listener>& out) {
  for (const Endpoint& endpoint : endpoints) {
    Listener& one = out.emplace_back();
    one.name = endpoint.name;
    one.host = endpoint.host;
    one.port = endpoint.port;
  }
}
template <typename Listener>
std::vector<Endpoint> endpoints_of(const std::vector<Listener>& listed) {
  std::vector<Endpoint> endpoints;
  endpoints.reserve(listed.size());
  for (const Listener& one : listed)
    endpoints.push_back({std::string(one.name), std::string(one.host), one.port});
  return endpoints;
}

}  // namespace tributary::quorum
