#include "api/cut_off.h"

#include "api/services.h"
#include "cluster/peer_survey.h"
#include "shard/endpoint.h"
#include "tributary/wire/messages/init_producer_id.h"

namespace tributary::broker {
namespace {

// The other broker has answered with addresses on the listener of the brokers. The client needs its own.
struct ClientAddresses {
  control::ImagePtr image;
  std::string listener;

  // Returns false if the node's address is not known here.
  template <typename Node>
  bool fill(Node& node) const {
    const auto broker = image->find_broker(NodeId{node.node_id});
    const auto* at = broker ? endpoint_on(*broker, listener) : nullptr;
    if (at == nullptr) return false;
    node.host = at->host;
    node.port = at->port;
    return true;
  }

  template <typename Coordinator>
  void fill_coordinator(Coordinator& found) const {
    if (found.error_code == wire::ErrorCode::kNone && !fill(found))
      found.error_code = wire::ErrorCode::kCoordinatorNotAvailable;
  }

  void replace_in(wire::MetadataResponse& response) const {
    for (auto& broker : std::exchange(response.brokers, {})) {
      if (fill(broker)) response.brokers.push_back(std::move(broker));
    }
  }

  void replace_in(wire::FindCoordinatorResponse& response) const {
    if (response.coordinators.empty()) fill_coordinator(response);
    for (auto& found : response.coordinators) fill_coordinator(found);
  }
};

// The other broker would create topics with this node's rights. Returns the version that can forbid it.
int16_t forbid_creation(wire::MetadataRequest& message, int16_t version) {
  constexpr int16_t kFirstWithChoice = 4;
  if (version == 0 && message.topics->empty()) message.topics.reset();
  message.allow_auto_topic_creation = false;
  return std::max(version, kFirstWithChoice);
}

template <typename Message, typename Response>
void relay_request(RequestPtr request, Answer own, Restrict<Response> restrict) {
  // The request may be answered before the other broker answers, so the message has its own bytes.
  struct Copy {
    std::vector<uint8_t> body;
    Message message;
  };
  const auto copy = std::make_shared<Copy>();
  copy->body.assign(request->body().begin(), request->body().end());
  int16_t version = request->version();
  wire::Reader reader(copy->body);
  if (!copy->message.decode(reader, version)) return request->reject_malformed();
  if constexpr (std::is_same_v<Message, wire::MetadataRequest>) {
    if (!request->access().is_unlimited()) version = forbid_creation(copy->message, version);
  }
  auto& services = request->services();
  const ClientAddresses addresses{request->shard().image(), request->connection().listener().name};
  const Answer unhelped = [own = std::move(own)](Request& now) {
    own(now);
    send_away(now);
  };
  const auto take = [brokers_listener = services.node.inter_broker_listener, copy, version, addresses,
                     unhelped, restrict = std::move(restrict),
                     end = answer_in_time(std::move(request), unhelped)](const Response* answer) {
    if (answer == nullptr) return end(unhelped);
    Response response = *answer;
    if constexpr (requires { addresses.replace_in(response); }) {
      if (addresses.listener != brokers_listener) addresses.replace_in(response);
    }
    wire::Writer writer;
    response.encode(writer, version);
    end([bytes = writer.to_vector(), version, restrict](Request& now) {
      Response relayed;
      wire::Reader in(bytes);
      relayed.decode(in, version);
      if (restrict) restrict(now, relayed);
      now.respond(relayed);
    });
  };
  net::post(services.node.control, [&services, copy, version, take] {
    services.cluster.peer_survey->relay<Response>(copy->message, version, take);
  });
}

}  // namespace

void relay_metadata(RequestPtr request, Answer own, Restrict<wire::MetadataResponse> restrict) {
  relay_request<wire::MetadataRequest, wire::MetadataResponse>(std::move(request), std::move(own),
                                                               std::move(restrict));
}

void relay_find_coordinator(RequestPtr request, Answer own,
                            Restrict<wire::FindCoordinatorResponse> restrict) {
  relay_request<wire::FindCoordinatorRequest, wire::FindCoordinatorResponse>(
      std::move(request), std::move(own), std::move(restrict));
}

void relay_init_producer_id(RequestPtr request, Answer own) {
  relay_request<wire::InitProducerIdRequest, wire::InitProducerIdResponse>(std::move(request), std::move(own),
                                                                           nullptr);
}

// Responses are sent at the end of the turn.
void send_away(Request& request) {
  Shard& shard = request.shard();
  shard.schedule([&shard, connection = request.connection().shared_from_this()] {
    shard.post([connection] {
      connection->close("this broker may no longer be the leader of the client's partitions");
    });
  });
}

void after_survey(RequestPtr request, std::function<void(RequestPtr)> then) {
  Shard& home = request->shard();
  auto& services = request->services();
  auto resume = [request = std::move(request), then = std::move(then)] { then(request); };
  net::post(services.node.control, [&services, &home, resume = std::move(resume)]() mutable {
    services.cluster.peer_survey->when_renewed(
        [&home, resume = std::move(resume)]() mutable { home.post(std::move(resume)); });
  });
}

}  // namespace tributary::broker
