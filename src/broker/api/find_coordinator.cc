// FindCoordinator. Returns the leader of the key's partition of __consumer_offsets, __transaction_state or
// __share_group_state. The first request creates that topic, and gets its response when the topic exists, if
// that does not take long.
#include "api/answer_in_time.h"
#include "api/cut_off.h"
#include "api/handlers.h"
#include "api/services.h"
#include "groups/group_service.h"
#include "replication/shard_replicas.h"
#include "shard/endpoint.h"
#include "shard/shard.h"
#include "tributary/share/state.h"

namespace tributary::broker {
namespace {

using wire::ErrorCode;
using FoundCoordinator = wire::FindCoordinatorResponse::Coordinator;

constexpr int8_t kGroup = 0;
constexpr int8_t kTransaction = 1;
constexpr int8_t kSharePartition = 2;
constexpr int16_t kFirstWithKeys = 4;
constexpr int16_t kFirstWithSharePartitions = 6;

FoundCoordinator refusal(std::string_view key, ErrorCode error, std::string_view why) {
  FoundCoordinator answer;
  answer.key = key;
  answer.node_id = -1;
  answer.port = -1;
  answer.error_code = error;
  answer.error_message = why;
  return answer;
}

FoundCoordinator leader_of(Request& request, const control::Image& image, const control::TopicPtr& topic,
                           std::string_view key) {
  constexpr std::string_view kUnavailable = "The coordinator is not available.";
  if (!topic) return refusal(key, ErrorCode::kCoordinatorNotAvailable, kUnavailable);
  const int32_t partition = partition_of_key(key, static_cast<int32_t>(topic->partitions.size()));
  const NodeId leader = topic->partitions[static_cast<size_t>(partition)].leader;
  const auto broker = image.find_broker(leader);
  const auto* endpoint =
      broker && !broker->fenced ? endpoint_on(*broker, request.connection().listener().name) : nullptr;
  if (endpoint == nullptr) return refusal(key, ErrorCode::kCoordinatorNotAvailable, kUnavailable);
  FoundCoordinator answer;
  answer.key = key;
  answer.node_id = raw(leader);
  answer.host = endpoint->host;
  answer.port = endpoint->port;
  return answer;
}

FoundCoordinator share_coordinator_of(Request& request, const control::Image& image, std::string_view text) {
  if (request.version() < kFirstWithSharePartitions)
    return refusal(text, ErrorCode::kInvalidRequest, "Share coordinators need version 6 of this request");
  const std::optional<share::Key> key = share::Key::parse(text);
  if (!key) return refusal(text, ErrorCode::kInvalidRequest, "The key is not GROUP:TOPIC-ID:PARTITION");
  FoundCoordinator found =
      leader_of(request, image, image.find_topic(control::kShareStateTopic), key->text());
  found.key = text;
  return found;
}

// Returns the kind of coordinator whose topic the request may create, or null.
Coordinators::Kind* kind_to_create(const Request& request, const wire::FindCoordinatorRequest& message) {
  Services& services = request.services();
  if (message.key_type == kGroup) return &services.groups.kind;
  if (message.key_type == kTransaction) return &services.transactions.kind;
  const auto is_valid = [](std::string_view key) { return share::Key::parse(key).has_value(); };
  const bool wants_shares = message.key_type == kSharePartition &&
                            request.version() >= kFirstWithSharePartitions &&
                            std::ranges::any_of(message.coordinator_keys, is_valid);
  return wants_shares ? &services.share_states.kind : nullptr;
}

// Returns the right that a key of this type needs.
std::pair<AclOperation, AclResource> right_for(int8_t type, std::string_view key) {
  if (type == kGroup) return {AclOperation::kDescribe, AclResource::group(key)};
  if (type == kTransaction) return {AclOperation::kDescribe, AclResource::transactional_id(key)};
  return {AclOperation::kClusterAction, AclResource::cluster()};
}

bool may_find_some(const Request& request, const wire::FindCoordinatorRequest& message) {
  const auto is_allowed = [&, access = request.access()](std::string_view key) {
    const auto [operation, resource] = right_for(message.key_type, key);
    return access.allows(operation, resource);
  };
  return request.version() < kFirstWithKeys ? is_allowed(message.key)
                                            : std::ranges::any_of(message.coordinator_keys, is_allowed);
}

template <typename Found>
void deny_coordinator(const Access& access, int8_t type, std::string_view key, Found& found) {
  const auto [operation, resource] = right_for(type, key);
  if (access.authorize(operation, resource)) return;
  found.error_code = type == kGroup         ? ErrorCode::kGroupAuthorizationFailed
                     : type == kTransaction ? ErrorCode::kTransactionalIdAuthorizationFailed
                                            : ErrorCode::kClusterAuthorizationFailed;
  found.error_message = std::nullopt;
  found.node_id = found.port = -1;
  found.host = {};
}

void deny_coordinators(const Request& request, const wire::FindCoordinatorRequest& message,
                       wire::FindCoordinatorResponse& response) {
  const Access access = request.access();
  if (request.version() < kFirstWithKeys) deny_coordinator(access, message.key_type, message.key, response);
  for (FoundCoordinator& found : response.coordinators)
    deny_coordinator(access, message.key_type, found.key, found);
}

void answer(Request& request, const wire::FindCoordinatorRequest& message) {
  const control::ImagePtr image = request.shard().image();
  const auto find = [&](std::string_view key) {
    if (message.key_type == kGroup) return leader_of(request, *image, image->find_topic(kOffsetsTopic), key);
    if (message.key_type == kSharePartition) return share_coordinator_of(request, *image, key);
    if (message.key_type != kTransaction)
      return refusal(key, ErrorCode::kInvalidRequest,
                     "This broker does not support that type of coordinator");
    return leader_of(request, *image, image->find_topic(control::kTransactionStateTopic), key);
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
  deny_coordinators(request, message, response);
  request.respond(response);
  if (request.shard().replicas().is_cut_off()) send_away(request);
}

}  // namespace

void find_coordinator(RequestPtr request, const wire::FindCoordinatorRequest& message) {
  const Answer found = [asked = message](Request& now) { answer(now, asked); };
  if (!may_find_some(*request, message)) return answer(*request, message);
  if (request->shard().replicas().is_replaced()) {
    return relay_find_coordinator(std::move(request), found, [message](const Request& now, auto& response) {
      deny_coordinators(now, message, response);
    });
  }
  Coordinators::Kind* kind = kind_to_create(*request, message);
  if (kind == nullptr || request->shard().image()->find_topic(kind->view.kind().topic))
    return answer(*request, message);
  kind->topic.ensure([found, end = answer_in_time(std::move(request), found)] { end(found); });
}

}  // namespace tributary::broker
