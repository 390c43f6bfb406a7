#include "controller/controller_apis.h"

#include <array>

#include "cluster/cut_report.h"
#include "cluster/supported_features.h"
#include "controller/introductions.h"
#include "controller/quorum_node.h"
#include "security/no_login_due.h"
#include "shard/health_report.h"
#include "shard/request.h"
#include "tributary/control/config_requests.h"
#include "tributary/control/disabled_security.h"
#include "tributary/wire/api_versions_table.h"
#include "tributary/wire/messages/api_versions.h"
#include "tributary/wire/messages/describe_cluster.h"
#include "tributary/wire/messages/envelope.h"
#include "tributary/wire/messages/find_founders.h"
#include "tributary/wire/own_tags.h"

namespace tributary::broker {
namespace {

using quorum::RaftNode;
using wire::ErrorCode;

// A request on the control thread. Its response is encoded there, because it may have views into the quorum's
// and the controller's data.
struct Asked {
  int16_t version = 0;
  ByteView body;
  wire::Arena arena;
  std::function<void(std::vector<uint8_t>)> respond;  // with the encoded response
  std::function<void()> reject;                       // the request is malformed
  ClusterContext* context = nullptr;                  // of this node; null inside an envelope
};
using AskedPtr = std::shared_ptr<Asked>;

template <typename Response>
void respond(const Asked& asked, const Response& response) {
  wire::Writer out(256);
  response.encode(out, asked.version);
  asked.respond(out.to_vector());
}

// Returns null if the body cannot be decoded.
template <typename Message>
std::shared_ptr<const Message> decode(const AskedPtr& asked) {
  auto message = std::make_shared<Message>();
  wire::Reader in(asked->body);
  if (message->decode(in, asked->version)) return message;
  asked->reject();
  return nullptr;
}

// ---- the functions of the table

template <typename Message>
void ask_controller(QuorumNode& node, const AskedPtr& asked) {
  const auto message = decode<Message>(asked);
  if (!message) return;
  node.active_controller().handle(*message, {asked->version, asked->arena, node.now()},
                                  [asked, message](const auto& response) { respond(*asked, response); });
}

template <typename Message>
void ask_quorum(QuorumNode& node, const AskedPtr& asked) {
  const auto message = decode<Message>(asked);
  if (!message) return;
  node.ask(*message, [asked, message](const RaftNode::Response& response) {
    std::visit([&](const auto& one) { respond(*asked, one); }, response);
  });
}

template <typename Message>
void refuse_disabled(QuorumNode&, const AskedPtr& asked) {
  if (const auto message = decode<Message>(asked)) respond(*asked, control::disabled_response(*message));
}

void find_founders(QuorumNode& node, const AskedPtr& asked) {
  const auto message = decode<wire::FindFoundersRequest>(asked);
  if (!message) return;
  const auto answer = [asked, own = node.introduce(),
                       has_short_log = !node.health().text(QuorumHealth::Kind::kShortLog).empty(),
                       lost = node.health().text(QuorumHealth::Kind::kLostMajority)](
                          const wire::FindFoundersResponse& given) {
    auto response = message_of<wire::FindFoundersResponse>(own);
    response.offered_node_id = given.offered_node_id;
    if (has_short_log) response.unknown_tags.add(wire::kShortLogTag, {});
    // Only a node that knows the voters tells it, or empty nodes would repeat it to each other for ever.
    if (!lost.empty() && own.promised.size() > 1)
      response.unknown_tags.add(wire::kNoMajorityTag, as_bytes(lost));
    respond(*asked, response);
  };
  if (message->node_id >= 0) return answer({});
  node.active_controller().handle(*message, {asked->version, asked->arena, node.now()}, answer);
}

// Returns the controllers to tools (KIP-919).
void describe_controllers(QuorumNode& node, const AskedPtr& asked) {
  constexpr int8_t kControllers = 2;
  const auto message = decode<wire::DescribeClusterRequest>(asked);
  if (!message) return;
  const quorum::QuorumFacts facts = node.quorum().describe(node.now().wall_ms);
  wire::DescribeClusterResponse response;
  response.cluster_id = node.identity().cluster_id;
  response.endpoint_type = message->endpoint_type;
  response.controller_id = raw(facts.leader.leader);
  if (message->endpoint_type != kControllers) {
    response.error_code = ErrorCode::kMismatchedEndpointType;
    response.error_message = "This is a controller. Ask a broker for the brokers.";
  } else {
    for (const quorum::Voter& voter : facts.nodes) {
      if (voter.endpoints.empty()) continue;
      auto& row = response.brokers.emplace_back();
      row.broker_id = raw(voter.id);
      row.host = voter.endpoints.front().host;
      row.port = voter.endpoints.front().port;
    }
  }
  respond(*asked, response);
}

// Inactive controllers answer too, because tools ask the node that they name.
void describe_configs(QuorumNode& node, const AskedPtr& asked) {
  const auto message = decode<wire::DescribeConfigsRequest>(asked);
  if (!message) return;
  const NodeId self = node.identity().self.id;
  const auto answer = [&node, asked, self, request = *message](const std::vector<std::string>& cuts) {
    const control::ImagePtr image = node.follower().image();
    const config::Values& values = node.active_controller().values();
    auto response = control::describe_configs(image ? *image : control::Image{}, values, self, request,
                                              asked->version, asked->arena);
    describe_health(asked->context->problems, values, self, request, asked->arena, response);
    add_report(kCutsKey, cuts, self, response);
    respond(*asked, response);
  };
  if (!asks_for_report(*message, kCutsKey, self)) return answer({});
  ask_cuts(*asked->context, answer);
}

void api_versions(QuorumNode& node, const AskedPtr& asked);
void open_envelope(QuorumNode& node, const AskedPtr& asked);

// ---- the table

struct Row {
  Api api;
  void (*serve)(QuorumNode&, const AskedPtr&);
  bool forwarded;  // brokers forward it for their clients
};

void answer_on_control_thread(RequestPtr request);

template <typename Message>
constexpr Row row(void (*serve)(QuorumNode&, const AskedPtr&), int16_t min_version = Message::kMinVersion) {
  return {{Message::kKey, min_version, Message::kMaxVersion, min_version, &answer_on_control_thread, 0},
          serve,
          false};
}
constexpr Row forwarded(Row row) {
  row.forwarded = true;
  return row;
}
template <typename Message>
constexpr Row forwarded() {
  return forwarded(row<Message>(&ask_controller<Message>));
}
template <typename Message>
constexpr Row disabled() {
  return row<Message>(&refuse_disabled<Message>);
}

// The connection's shard answers it.
template <typename Message>
constexpr Row of_logins() {
  Row made = row<Message>(nullptr);
  made.api.handle = &no_login_due;
  return made;
}

constexpr int16_t kFirstFetchWithDirectories = 17;

constexpr auto kServed = std::to_array<Row>({
    row<wire::FetchRequest>(&ask_quorum<wire::FetchRequest>, kFirstFetchWithDirectories),
    of_logins<wire::SaslHandshakeRequest>(),
    row<wire::ApiVersionsRequest>(&api_versions),
    forwarded<wire::CreateTopicsRequest>(),
    forwarded<wire::DeleteTopicsRequest>(),
    disabled<wire::DescribeAclsRequest>(),
    forwarded(disabled<wire::CreateAclsRequest>()),
    forwarded(disabled<wire::DeleteAclsRequest>()),
    row<wire::DescribeConfigsRequest>(&describe_configs),
    forwarded<wire::AlterConfigsRequest>(),
    of_logins<wire::SaslAuthenticateRequest>(),
    forwarded<wire::CreatePartitionsRequest>(),
    forwarded(disabled<wire::CreateDelegationTokenRequest>()),
    forwarded(disabled<wire::RenewDelegationTokenRequest>()),
    forwarded(disabled<wire::ExpireDelegationTokenRequest>()),
    forwarded<wire::ElectLeadersRequest>(),
    forwarded<wire::IncrementalAlterConfigsRequest>(),
    forwarded<wire::AlterPartitionReassignmentsRequest>(),
    forwarded<wire::ListPartitionReassignmentsRequest>(),
    forwarded<wire::AlterClientQuotasRequest>(),
    forwarded<wire::AlterUserScramCredentialsRequest>(),
    row<wire::VoteRequest>(&ask_quorum<wire::VoteRequest>),
    row<wire::BeginQuorumEpochRequest>(&ask_quorum<wire::BeginQuorumEpochRequest>),
    row<wire::EndQuorumEpochRequest>(&ask_quorum<wire::EndQuorumEpochRequest>),
    forwarded<wire::DescribeQuorumRequest>(),
    row<wire::AlterPartitionRequest>(&ask_controller<wire::AlterPartitionRequest>),
    forwarded<wire::UpdateFeaturesRequest>(),
    row<wire::EnvelopeRequest>(&open_envelope),
    row<wire::FetchSnapshotRequest>(&ask_quorum<wire::FetchSnapshotRequest>),
    row<wire::DescribeClusterRequest>(&describe_controllers),
    row<wire::BrokerRegistrationRequest>(&ask_controller<wire::BrokerRegistrationRequest>),
    row<wire::BrokerHeartbeatRequest>(&ask_controller<wire::BrokerHeartbeatRequest>),
    forwarded<wire::UnregisterBrokerRequest>(),
    forwarded<wire::AllocateProducerIdsRequest>(),
    row<wire::ControllerRegistrationRequest>(&ask_controller<wire::ControllerRegistrationRequest>),
    row<wire::AssignReplicasToDirsRequest>(&ask_controller<wire::AssignReplicasToDirsRequest>),
    forwarded(row<wire::AddRaftVoterRequest>(&ask_quorum<wire::AddRaftVoterRequest>)),
    forwarded(row<wire::RemoveRaftVoterRequest>(&ask_quorum<wire::RemoveRaftVoterRequest>)),
    row<wire::UpdateRaftVoterRequest>(&ask_quorum<wire::UpdateRaftVoterRequest>),
    row<wire::FindFoundersRequest>(&find_founders),
});

constexpr auto make_rows() {
  std::array<Api, kServed.size()> rows{};
  for (size_t i = 0; i < rows.size(); ++i) {
    rows[i] = kServed[i].api;
    rows[i].index = i;
  }
  return rows;
}
constexpr auto kRows = make_rows();
constexpr ApiTable kTable{kRows};

// ---- requests that say something about others

void api_versions(QuorumNode& node, const AskedPtr& asked) {
  wire::ApiVersionsResponse response;
  if (asked->version > wire::ApiVersionsRequest::kMaxVersion) {
    // Every client can read version 0 (KIP-511).
    asked->version = 0;
    response.error_code = ErrorCode::kUnsupportedVersion;
    return respond(*asked, response);
  }
  for (const Api& api : kTable.rows())
    response.api_keys.push_back({static_cast<int16_t>(api.key), api.advertised_min, api.max_version, {}});
  const control::ImagePtr image = node.follower().image();
  add_features(response, image ? *image : control::Image{}, asked->version);
  respond(*asked, response);
}

// The response in the envelope is a whole frame, including its header.
void answer_envelope(const Asked& envelope, ErrorCode error, ByteView frame) {
  wire::EnvelopeResponse response;
  response.error_code = error;
  if (error == ErrorCode::kNone) response.response_data = frame;
  respond(envelope, response);
}

enum class Sender { kClient, kNode };

// Neither frame has a length. There is no response frame if there is an error.
void serve_frame(QuorumNode& node, ByteView frame, Sender sender,
                 const std::function<void(ErrorCode, ByteView response)>& answer) {
  if (frame.size() < 8) return answer(ErrorCode::kInvalidRequest, {});
  const auto key = load_be<int16_t>(frame.data());
  const auto version = load_be<int16_t>(frame.data() + 2);
  const Api* api = kTable.find(key);
  if (api == nullptr || (sender == Sender::kClient && !kServed[api->index].forwarded) ||
      version < api->min_version || version > api->max_version)
    return answer(ErrorCode::kUnsupportedVersion, {});
  wire::Reader in(frame);
  wire::RequestHeader header;
  if (!header.decode(in, wire::request_header_version(key, version)))
    return answer(ErrorCode::kInvalidRequest, {});
  const auto asked = std::make_shared<Asked>();
  asked->version = version;
  asked->body = frame.last(in.remaining());
  asked->reject = [answer] { answer(ErrorCode::kInvalidRequest, {}); };
  asked->respond = [answer, key, version, correlation = header.correlation_id](std::vector<uint8_t> body) {
    wire::Writer out;
    wire::ResponseHeader head;
    head.correlation_id = correlation;
    head.encode(out, wire::response_header_version(key, version));
    out.write_raw(body);
    answer(ErrorCode::kNone, out.to_vector());
  };
  kServed[api->index].serve(node, asked);
}

void open_envelope(QuorumNode& node, const AskedPtr& asked) {
  const auto envelope = decode<wire::EnvelopeRequest>(asked);
  if (!envelope) return;
  if (!node.is_sure_to_lead()) return answer_envelope(*asked, ErrorCode::kNotController, {});
  serve_frame(node, envelope->request_data, Sender::kClient,
              [asked](ErrorCode error, ByteView response) { answer_envelope(*asked, error, response); });
}

// ---- from the connection's shard and back

// Nearly every voter and broker has a fetch waiting here. Its lost connection is the first sign of their end.
void watch_sender(const RequestPtr& request, ControllerContext& context) {
  request->on_close([&context, weak = std::weak_ptr(request)] {
    const RequestPtr lost = weak.lock();
    wire::FetchRequest fetch;
    if (!lost) return;
    wire::Reader in(lost->body());
    if (!fetch.decode(in, lost->version())) return;
    net::post(context.control, [&context, sender = NodeId{fetch.replica_state.replica_id}] {
      context.quorum_node->suspect(sender);
    });
  });
}

void answer_on_control_thread(RequestPtr request) {
  request->copy_out_of_input_chunk();
  auto& context = request->context<ControllerContext>();
  if (request->api().key == wire::ApiKey::kFetch) watch_sender(request, context);
  net::post(context.control, [&context, request = std::move(request)] {
    const auto asked = std::make_shared<Asked>();
    asked->version = request->version();
    asked->body = request->body();
    asked->context = &context;
    asked->respond = [request](std::vector<uint8_t> body) {
      const auto bytes = std::make_shared<const std::vector<uint8_t>>(std::move(body));
      request->shard().post([request, bytes] { request->respond_encoded(*bytes, bytes); });
    };
    asked->reject = [request] { request->shard().post([request] { request->reject_malformed(); }); };
    kServed[request->api().index].serve(*context.quorum_node, asked);
    context.quorum_node->run();
  });
}

}  // namespace

const ApiTable& controller_api_table() { return kTable; }

void serve_own_broker(QuorumNode& node, ByteView frame, const net::PeerChannel::LocalPeer::Respond& respond) {
  serve_frame(node, frame, Sender::kNode, [respond](ErrorCode, ByteView response) { respond(response); });
  node.run();
}

}  // namespace tributary::broker
