// Creates the repartition and changelog topics of a streams group.
#include "api/answer_in_time.h"
#include "api/modern_groups.h"
#include "api/services.h"
#include "cluster/remote_controller.h"

namespace tributary::broker {
namespace {

struct HeldHeartbeat {
  wire::Writer bytes;
  group::StreamsHeartbeat heartbeat;  // points into the bytes
};
using HeldHeartbeatPtr = std::shared_ptr<const HeldHeartbeat>;

auto heartbeat_with(HeldHeartbeatPtr held, std::string fault) {
  return [held = std::move(held), fault = std::move(fault)](Request& request) {
    const wire::StreamsGroupHeartbeatResponse& plain = held->heartbeat;
    auto response = plain;
    for (auto& status : *response.status) {
      if (status.status_code == group::StreamsHeartbeat::kMissingInternalTopics && !fault.empty())
        status.status_detail = request.arena().keep(fmt::format("{}; {}", status.status_detail, fault));
    }
    request.respond(response);
  };
}

std::string first_creation_fault(const wire::CreateTopicsResponse* made) {
  if (made == nullptr) return "the controller is unresponsive.";
  for (const auto& topic : made->topics) {
    if (topic.error_code != wire::ErrorCode::kNone &&
        topic.error_code != wire::ErrorCode::kTopicAlreadyExists)
      return fmt::format("cannot create {}: {}", topic.name,
                         topic.error_message.value_or(wire::error_name(topic.error_code)));
  }
  return {};
}

void create_for_heartbeat(const RequestPtr& request, const HeldHeartbeatPtr& held) {
  for (const auto& topic : held->heartbeat.missing.topics) {
    if (!request->access().authorize_either(AclOperation::kCreate, AclOperation::kCreate,
                                            AclResource::topic(topic.name)))
      return heartbeat_with(held, fmt::format("this user lacks CREATE on topic {}.", topic.name))(*request);
  }
  auto& services = request->services();
  const RemoteController::Client client{request->caller(), std::string(request->client_id())};
  net::post(services.node.control,
            [&services, client, held, end = answer_in_time(request, heartbeat_with(held, {}))] {
              services.cluster.remote_controller->create_topics_for(
                  client, held->heartbeat.missing, [held, end](const wire::CreateTopicsResponse* made) {
                    end(heartbeat_with(held, first_creation_fault(made)));
                  });
            });
}

}  // namespace

void create_streams_topics(const RequestPtr& request, const group::StreamsHeartbeat& heartbeat) {
  const auto held = std::make_shared<HeldHeartbeat>();
  heartbeat.encode(held->bytes, request->version());
  wire::Reader in(held->bytes.buffer());
  held->heartbeat.decode(in, request->version());
  request->shard().post([request, held] { create_for_heartbeat(request, held); });
}

}  // namespace tributary::broker
