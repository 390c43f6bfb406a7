// If a request fails because another broker leads the partition, the response names that leader, so that the
// client need not ask for it (KIP-951).
#pragma once
#include "replication/shard_replicas.h"
#include "shard/endpoint.h"
#include "shard/shard.h"

namespace tributary::broker {

// The metadata of a broker that is cut off would send clients back to it.
inline bool can_give_hints(Shard& shard) {
  return !shard.replicas().is_replaced() && !shard.replicas().is_cut_off();
}

inline bool wants_hint(wire::ErrorCode error) {
  return error == wire::ErrorCode::kNotLeaderOrFollower || error == wire::ErrorCode::kFencedLeaderEpoch;
}

template <typename Response, typename Answer>
void add_leader_hint(Response& response, Answer& answer, const control::Image& image,
                     const control::TopicPtr& topic, int32_t index, std::string_view listener) {
  if (!topic || index < 0 || static_cast<size_t>(index) >= topic->partitions.size()) return;
  const auto& partition = topic->partitions[static_cast<size_t>(index)];
  answer.current_leader.leader_id = raw(partition.leader);
  answer.current_leader.leader_epoch = raw(partition.leader_epoch);
  const auto broker = image.find_broker(partition.leader);
  const auto* endpoint = broker && !broker->fenced ? endpoint_on(*broker, listener) : nullptr;
  const bool known = std::ranges::any_of(
      response.node_endpoints, [&](const auto& one) { return one.node_id == raw(partition.leader); });
  if (endpoint == nullptr || known) return;
  auto& node = response.node_endpoints.emplace_back();
  node.node_id = raw(partition.leader);
  node.host = endpoint->host;
  node.port = endpoint->port;
  if (broker->rack) node.rack = *broker->rack;
}

}  // namespace tributary::broker
