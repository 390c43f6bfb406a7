// FindCoordinator. Returns the leader of the group's partition of __consumer_offsets. The first request
// creates that topic, and gets its response when the topic exists, if that does not take long.
#include "api/answer_in_time.h"
#include "api/broker_context.h"
#include "api/cut_off.h"
#include "api/handlers.h"
#include "groups/offsets_topic.h"
#include "replication/shard_replicas.h"
#include "shard/endpoint.h"
#include "shard/shard.h"

namespace tributary::broker {
namespace {

using wire::ErrorCode;
using FoundCoordinator = wire::FindCoordinatorResponse::Coordinator;

constexpr int8_t kGroup = 0;
constexpr int8_t kTransaction = 1;
constexpr int16_t kFirstWithKeys = 4;

FoundCoordinator refusal(std::string_view key, ErrorCode error, std::string_view why) {
  FoundCoordinator answer;
  answer.key = key;
  answer.node_id = -1;
  answer.port = -1;
  answer.error_code = error;
  answer.error_message = why;
  return answer;
}

// This broker supports neither share groups nor transactions. If other brokers of the cluster coordinate
// transactions, the client gets their address instead, or a retriable error for partitions that this broker
// leads. Otherwise a transactional client must stop instead of retrying forever, and this is the only fatal
// error that all of those clients know.
FoundCoordinator not_built(std::string_view key, int8_t type) {
  return type == kTransaction ? refusal(key, ErrorCode::kTransactionalIdAuthorizationFailed,
                                        "This broker does not support transactions yet")
                              : refusal(key, ErrorCode::kInvalidRequest,
                                        "This broker does not support that type of coordinator");
}

FoundCoordinator leader_of(Request& request, const control::Image& image, const control::TopicPtr& topic,
                           std::string_view key) {
  constexpr std::string_view kUnavailable = "The coordinator is not available.";
  if (!topic) return refusal(key, ErrorCode::kCoordinatorNotAvailable, kUnavailable);
  const int32_t partition = partition_of_group(key, static_cast<int32_t>(topic->partitions.size()));
  const NodeId leader = topic->partitions[static_cast<size_t>(partition)].leader;
  const auto broker = image.find_broker(leader);
  const auto* endpoint =
      broker && !broker->fenced ? endpoint_on(*broker, request.connection().listener().name) : nullptr;
  const bool unserved = topic->name == control::kTransactionStateTopic && leader == request.context().node_id;
  if (endpoint == nullptr || unserved) return refusal(key, ErrorCode::kCoordinatorNotAvailable, kUnavailable);
  FoundCoordinator answer;
  answer.key = key;
  answer.node_id = raw(leader);
  answer.host = endpoint->host;
  answer.port = endpoint->port;
  return answer;
}

void answer(Request& request, const wire::FindCoordinatorRequest& message) {
  const control::ImagePtr image = request.shard().image();
  const auto transactions = image->find_topic(control::kTransactionStateTopic);
  const auto find = [&](std::string_view key) {
    if (message.key_type == kGroup) return leader_of(request, *image, image->find_topic(kOffsetsTopic), key);
    if (message.key_type == kTransaction && transactions && !request.context().is_single_node)
      return leader_of(request, *image, transactions, key);
    return not_built(key, message.key_type);
  };
  wire::FindCoordinatorResponse response;
  if (request.version() >= kFirstWithKeys) {
    response.coordinators.reserve(message.coordinator_keys.size());
    for (const std::string_view key : message.coordinator_keys) response.coordinators.push_back(find(key));
  } else {
    const FoundCoordinator found = find(message.key);
    response.error_code = found.error_code;
    response.error_message = found.error_message;
    response.node_id = found.node_id;
    response.host = found.host;
    response.port = found.port;
  }
  request.respond(response);
  if (request.shard().replicas().is_cut_off()) send_away(request);
}

}  // namespace

void find_coordinator(RequestPtr request, const wire::FindCoordinatorRequest& message) {
  BrokerContext& context = request->context<BrokerContext>();
  const Answer found = [asked = message](Request& now) { answer(now, asked); };
  if (request->shard().replicas().is_replaced()) return relay_find_coordinator(std::move(request), found);
  if (message.key_type != kGroup || request->shard().image()->find_topic(kOffsetsTopic))
    return answer(*request, message);
  context.offsets_topic->ensure([found, end = answer_in_time(std::move(request), found)] { end(found); });
}

}  // namespace tributary::broker
