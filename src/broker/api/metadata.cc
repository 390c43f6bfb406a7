// Metadata and DescribeCluster. They return the content of the image, with the addresses on the listener that
// the client uses.
#include <algorithm>
#include <set>

#include "api/answer_in_time.h"
#include "api/cut_off.h"
#include "api/handlers.h"
#include "api/services.h"
#include "cluster/auto_created_topic.h"
#include "cluster/node_numbers.h"
#include "cluster/remote_controller.h"
#include "partitions/partition_manager.h"
#include "replication/shard_replicas.h"
#include "shard/endpoint.h"
#include "shard/shard.h"
#include "tributary/control/topic_names.h"
#include "tributary/link/recovery_order.h"

namespace tributary::broker {
namespace {

using wire::ErrorCode;
using Topic = wire::MetadataResponse::MetadataResponseTopic;

constexpr int16_t kFirstVersionById = 12;
constexpr int8_t kControllers = 2;  // DescribeCluster's endpoint type

// The state of the brokers. It is determined once per request, and used for all partitions.
class Nodes {
 public:
  Nodes(const control::Image& image, std::string_view listener, int16_t version) {
    for (const auto& [id, broker] : image.brokers()) {
      if (broker->fenced) continue;
      const ErrorCode unreachable =
          version >= 6 ? ErrorCode::kListenerNotFound : ErrorCode::kLeaderNotAvailable;
      alive_.push_back(
          {id, endpoint_on(*broker, listener) != nullptr ? ErrorCode::kNone : unreachable, broker.get()});
    }
  }
  ErrorCode leader_error(NodeId leader) const {
    const auto found = find(leader);
    return found == alive_.end() ? ErrorCode::kLeaderNotAvailable : found->error;
  }
  std::vector<int32_t> offline(const control::PartitionImage& partition) const {
    std::vector<int32_t> numbers;
    for (size_t i = 0; i < partition.replicas.size(); ++i) {
      const auto at = find(partition.replicas[i]);
      const auto* broker = at == alive_.end() ? nullptr : at->broker;
      if (!control::is_online(broker, partition, i)) numbers.push_back(raw(partition.replicas[i]));
    }
    return numbers;
  }

 private:
  struct Node {
    NodeId id;
    ErrorCode error;
    const control::BrokerImage* broker;  // owned by the image
  };
  using Alive = std::vector<Node>;  // by id
  Alive::const_iterator find(NodeId node) const {
    const auto at = std::ranges::lower_bound(alive_, node, {}, &Node::id);
    return at != alive_.end() && at->id == node ? at : alive_.end();
  }

  Alive alive_;
};

void fill_partitions(Topic& answer, const control::TopicImage& topic, const Nodes& nodes) {
  answer.partitions.reserve(topic.partitions.size());
  for (size_t i = 0; i < topic.partitions.size(); ++i) {
    const control::PartitionImage& state = topic.partitions[i];
    auto& shown = answer.partitions.emplace_back();
    shown.partition_index = static_cast<int32_t>(i);
    shown.error_code = nodes.leader_error(state.leader);
    shown.leader_id = shown.error_code == ErrorCode::kNone ? raw(state.leader) : -1;
    shown.leader_epoch = raw(state.leader_epoch);
    shown.replica_nodes = node_numbers(state.replicas);
    shown.isr_nodes = node_numbers(state.isr);
    shown.offline_replicas = nodes.offline(state);
  }
}

Topic describe(const control::TopicImage& topic, const Nodes& nodes) {
  Topic answer;
  answer.name = topic.name;
  answer.topic_id = topic.id;
  answer.is_internal = control::is_internal_topic(topic.name);
  fill_partitions(answer, topic, nodes);
  return answer;
}

Topic missing(std::optional<std::string_view> name, const Uuid& id, ErrorCode error) {
  Topic answer;
  answer.name = name;
  answer.topic_id = id;
  answer.error_code = error;
  answer.is_internal = name && control::is_internal_topic(*name);
  return answer;
}

bool wants_all(const wire::MetadataRequest& message, int16_t version) {
  return !message.topics || (version == 0 && message.topics->empty());
}

// One topic id is enough. Topics without an id are then left out, as in Kafka.
bool asks_by_id(const wire::MetadataRequest& message) {
  return message.topics &&
         std::ranges::any_of(*message.topics, [](const auto& asked) { return !asked.topic_id.is_zero(); });
}

// Versions 10 and 11 have the field for topic ids, but Kafka does not support it there.
bool refused_by_version(const wire::MetadataRequest& message, int16_t version) {
  if (version < 10 || version >= kFirstVersionById || !message.topics) return false;
  return asks_by_id(message) ||
         std::ranges::any_of(*message.topics, [](const auto& asked) { return !asked.name; });
}

void refuse_all(Request& request, const wire::MetadataRequest& message) {
  wire::MetadataResponse response;
  for (const auto& asked : *message.topics) {
    response.topics.push_back(missing(asked.name.value_or(""), asked.topic_id, ErrorCode::kInvalidRequest));
  }
  request.count_error();
  request.respond(response);
}

bool asks_for_creation(const Request& request, const wire::MetadataRequest& message) {
  return request.services().apis.auto_create_topics && !asks_by_id(message) &&
         (message.allow_auto_topic_creation || request.version() < 4) &&
         !wants_all(message, request.version());
}

// Returns the requested topics that do not exist and may be created. Internal topics are left out: only their
// coordinator creates them, because it determines the number of partitions.
std::vector<std::string> to_create(const Request& request, const control::Image& image,
                                   const wire::MetadataRequest& message) {
  std::vector<std::string> names;
  if (!asks_for_creation(request, message)) return names;
  const Access access = request.access();
  for (const auto& asked : *message.topics) {
    if (!asked.name || image.find_topic(*asked.name) || control::is_internal_topic(*asked.name)) continue;
    const AclResource topic = AclResource::topic(*asked.name);
    if (link::is_closed(image, topic.name)) continue;
    if (!control::topic_name_fault(topic.name) && access.allows(AclOperation::kDescribe, topic) &&
        access.authorize_either(AclOperation::kCreate, AclOperation::kCreate, topic))
      names.emplace_back(topic.name);
  }
  std::ranges::sort(names);
  names.erase(std::ranges::unique(names).begin(), names.end());  // CreateTopics refuses duplicate names
  return names;
}

// Any broker forwards requests to the controller. So this returns this broker's id if clients can reach it.
int32_t controller_for_clients(const control::Image& image, std::string_view listener, NodeId self) {
  int32_t usable = -1;
  for (const auto& [id, broker] : image.brokers()) {
    if (broker->fenced || endpoint_on(*broker, listener) == nullptr) continue;
    if (id == self || usable < 0) usable = raw(id);
  }
  return usable;
}

void fill_cluster(wire::MetadataResponse& response, Request& request, const control::Image& image,
                  std::string_view listener) {
  for (const auto& [id, broker] : image.brokers()) {
    const auto* endpoint = endpoint_on(*broker, listener);
    if (broker->fenced || endpoint == nullptr) continue;
    auto& shown = response.brokers.emplace_back();
    shown.node_id = raw(id);
    shown.host = endpoint->host;
    shown.port = endpoint->port;
    if (broker->rack) shown.rack = *broker->rack;
  }
  response.cluster_id = request.node().cluster_id;
  response.controller_id = controller_for_clients(image, listener, request.node().node_id);
}

// A topic that a recovery has closed is about to be restored. librdkafka would give up its waiting records if
// it heard that the topic is unknown.
ErrorCode why_missing(const control::Image& image, std::string_view topic) {
  if (control::topic_name_fault(topic)) return ErrorCode::kInvalidTopicException;
  return link::is_closed(image, topic) ? ErrorCode::kLeaderNotAvailable : ErrorCode::kUnknownTopicOrPartition;
}

void fill_topics(wire::MetadataResponse& response, const Request& request, const control::Image& image,
                 const wire::MetadataRequest& message, std::string_view listener) {
  const int16_t version = request.version();
  const Access access = request.access();
  const Nodes nodes(image, listener, version);
  if (wants_all(message, version)) {
    image.for_each_topic([&](const control::TopicPtr& topic) {
      if (access.allows(AclOperation::kDescribe, AclResource::topic(topic->name)))
        response.topics.push_back(describe(*topic, nodes));
    });
    return;
  }
  if (asks_by_id(message)) {
    std::set<Uuid> seen_ids;
    for (const auto& asked : *message.topics) {
      if (asked.topic_id.is_zero() || !seen_ids.insert(asked.topic_id).second) continue;
      const auto topic = image.find_topic(asked.topic_id);
      response.topics.push_back(topic ? describe(*topic, nodes)
                                      : missing(std::nullopt, asked.topic_id, ErrorCode::kUnknownTopicId));
    }
    return;
  }
  std::set<std::string_view> seen;
  for (const auto& asked : *message.topics) {
    if (!asked.name) {
      if (response.topics.empty() || response.topics.back().name) {
        response.topics.push_back(missing(std::nullopt, {}, ErrorCode::kUnknownTopicId));
      }
      continue;
    }
    if (!seen.insert(*asked.name).second) continue;
    if (const auto topic = image.find_topic(*asked.name)) {
      response.topics.push_back(describe(*topic, nodes));
      continue;
    }
    response.topics.push_back(missing(asked.name, {}, why_missing(image, *asked.name)));
  }
}

// Returns whether the client gets a denial instead of this topic. One that it has not named is left out.
bool is_denied(const Access& access, const Topic& topic, bool creates) {
  const AclResource resource = AclResource::topic(*topic.name);
  if (!access.authorize(AclOperation::kDescribe, resource)) return true;
  return creates && topic.topic_id.is_zero() && topic.error_code != ErrorCode::kNone &&
         !access.allows(AclOperation::kCreate, AclResource::cluster()) &&
         !access.allows(AclOperation::kCreate, resource);
}

// Makes a response, which may be another broker's, what this client may see.
void apply_rights(const Request& request, const wire::MetadataRequest& message,
                  wire::MetadataResponse& response) {
  const Access access = request.access();
  const bool all = wants_all(message, request.version()), by_id = asks_by_id(message);
  const bool creates = asks_for_creation(request, message);
  if (all) {
    std::erase_if(response.topics, [&](const Topic& topic) {
      return !access.allows(AclOperation::kDescribe, AclResource::topic(topic.name.value_or("")));
    });
  }
  for (Topic& topic : response.topics) {
    if (!topic.name) continue;
    if (!all && is_denied(access, topic, creates)) {
      topic = missing(by_id ? std::nullopt : topic.name, by_id ? topic.topic_id : Uuid{},
                      ErrorCode::kTopicAuthorizationFailed);
      topic.is_internal = false;
    } else if (message.include_topic_authorized_operations) {
      topic.topic_authorized_operations = access.operations_on(AclResource::topic(*topic.name));
    }
  }
  if (message.include_cluster_authorized_operations)
    response.cluster_authorized_operations = access.operations_on(AclResource::cluster());
}

wire::MetadataResponse make_answer(Request& request, const control::Image& image,
                                   const wire::MetadataRequest& message) {
  const std::string& listener = request.connection().listener().name;
  wire::MetadataResponse response;
  fill_cluster(response, request, image, listener);
  fill_topics(response, request, image, message, listener);
  apply_rights(request, message, response);
  return response;
}

void answer_metadata(Request& request, const wire::MetadataRequest& message) {
  const control::ImagePtr image = request.shard().image();
  const int16_t version = request.version();
  if (!wants_all(message, version) || !request.access().is_unlimited())
    return request.respond(make_answer(request, *image, message));
  MetadataCache& cache = request.shard().metadata_cache();
  const MetadataCache::Key question{version, &request.connection().listener(),
                                    message.include_topic_authorized_operations,
                                    message.include_cluster_authorized_operations};
  MetadataCache::Answer answer = cache.find(question);
  if (!answer) {
    wire::Writer writer;
    make_answer(request, *image, message).encode(writer, version);
    answer = std::make_shared<const std::vector<uint8_t>>(std::move(writer.buffer()));
    cache.keep(question, answer);
  }
  request.respond_encoded(*answer, answer);
}

// Clients get UNKNOWN_TOPIC_OR_PARTITION and soon ask again. The log tells the operator the reason.
void log_refusals(Services& services, const wire::CreateTopicsResponse* made) {
  if (made == nullptr) return;
  CreationFaults& faults = services.apis.creation_faults;
  for (const auto& topic : made->topics) {
    if (topic.error_code == ErrorCode::kNone || topic.error_code == ErrorCode::kTopicAlreadyExists) {
      faults.forget(topic.name);
      continue;
    }
    const std::string_view reason = topic.error_message.value_or(wire::error_name(topic.error_code));
    if (faults.is_known(topic.name, reason) ||
        !services.apis.creation_log.allow(services.node.clock.monotonic_ns()))
      continue;
    faults.note(topic.name, reason);
    spdlog::warn("topic {} was not created automatically: {}", topic.name, reason);
  }
}

// Runs on the control thread, and calls `done` there.
void create_missing(Services& services, const std::vector<std::string>& names,
                    const RemoteController::Client& client, std::function<void()> done) {
  wire::CreateTopicsRequest creation;
  const auto owned = std::make_shared<const std::vector<std::string>>(names);
  for (const std::string& name : *owned)
    creation.topics.push_back(auto_created_topic(name, *services.node.values));
  services.cluster.remote_controller->create_topics_for(
      client, std::move(creation),
      [&services, owned, done = std::move(done)](const wire::CreateTopicsResponse* made) mutable {
        log_refusals(services, made);
        services.partitions.manager->when_current(std::move(done));
      });
}

// Waits until the leaders are known: a client that gets a dead leader may not ask again for a second, and
// librdkafka may stay with an old leader that it gets between two answers with the new one.
void answer_with_leaders(RequestPtr request, const wire::MetadataRequest& message) {
  ShardReplicas& replicas = request->shard().replicas();
  replicas.when_leaders_are_known([request = std::move(request), asked = wire::MetadataRequest(message)] {
    answer_metadata(*request, asked);
  });
}

}  // namespace

void metadata(RequestPtr request, const wire::MetadataRequest& message) {
  Services& services = request->services();
  if (refused_by_version(message, request->version())) return refuse_all(*request, message);
  const auto own_answer = [&]() -> Answer {
    return [asked = wire::MetadataRequest(message)](Request& now) { answer_metadata(now, asked); };
  };
  if (request->shard().replicas().is_replaced()) {
    return relay_metadata(std::move(request), own_answer(), [message](const Request& now, auto& response) {
      apply_rights(now, message, response);
    });
  }
  auto names = to_create(*request, *request->shard().image(), message);
  if (names.empty()) return answer_with_leaders(std::move(request), message);
  const Answer answer = own_answer();
  const RemoteController::Client client{request->caller(), std::string(request->client_id())};
  net::post(services.node.control,
            [&services, names, client, answer, end = answer_in_time(std::move(request), answer)] {
              create_missing(services, names, client, [answer, end] { end(answer); });
            });
}

wire::DescribeClusterResponse describe_cluster(Request& request,
                                               const wire::DescribeClusterRequest& message) {
  const auto& image = *request.shard().image();
  const std::string& listener = request.connection().listener().name;
  wire::DescribeClusterResponse response;
  if (message.endpoint_type != response.endpoint_type) {
    const bool controllers = message.endpoint_type == kControllers;
    response.error_code =
        controllers ? ErrorCode::kMismatchedEndpointType : ErrorCode::kUnsupportedEndpointType;
    response.error_message =
        controllers ? "This listener serves brokers, not controllers" : "Unsupported endpoint type";
    return response;
  }
  response.cluster_id = request.node().cluster_id;
  for (const auto& [id, broker] : image.brokers()) {
    const auto* endpoint = endpoint_on(*broker, listener);
    if (endpoint == nullptr || (broker->fenced && !message.include_fenced_brokers)) continue;
    auto& shown = response.brokers.emplace_back();
    shown.broker_id = raw(id);
    shown.host = endpoint->host;
    shown.port = endpoint->port;
    if (broker->rack) shown.rack = *broker->rack;
    shown.is_fenced = broker->fenced;
  }
  response.controller_id = controller_for_clients(image, listener, request.node().node_id);
  if (message.include_cluster_authorized_operations)
    response.cluster_authorized_operations = request.access().operations_on(AclResource::cluster());
  return response;
}

}  // namespace tributary::broker
