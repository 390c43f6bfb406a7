#include "controller/controller_apis.h"

#include <array>

#include "cluster/supported_features.h"
#include "controller/introductions.h"
#include "controller/quorum_node.h"
#include "security/denied_items.h"
#include "security/no_login_due.h"
#include "security/token_rights.h"
#include "shard/access_control.h"
#include "shard/audited_changes.h"
#include "shard/health_report.h"
#include "shard/request.h"
#include "tributary/control/access_rules.h"
#include "tributary/control/config_requests.h"
#include "tributary/control/current_settings.h"
#include "tributary/control/disabled_security.h"
#include "tributary/security/envelope.h"
#include "tributary/wire/api_versions_table.h"
#include "tributary/wire/messages/api_versions.h"
#include "tributary/wire/messages/describe_cluster.h"
#include "tributary/wire/messages/envelope.h"
#include "tributary/wire/messages/expire_delegation_token.h"
#include "tributary/wire/messages/find_founders.h"
#include "tributary/wire/messages/renew_delegation_token.h"
#include "tributary/wire/own_tags.h"
#include "tributary/wire/software_name.h"

namespace tributary::broker {
namespace {

using quorum::RaftNode;
using wire::ErrorCode;

// A request on the control thread. Its response is encoded there, because it may have views into the quorum's
// and the controller's data.
struct Call {
  int16_t version = 0;
  ByteView body;
  wire::Arena arena;
  std::function<void(std::vector<uint8_t>)> respond;  // with the encoded response
  std::function<void()> reject;                       // the request is malformed
  std::function<void()> hang_up;           // for a refusal that has no response; null without a connection
  std::optional<security::Caller> caller;  // inside an envelope the client; null for this node's own broker
  std::string client_id;
  control::ImagePtr image;  // with the rules of `access`; null until they are loaded
  Access access;
  ControllerService* service = nullptr;          // of this node; null inside an envelope
  const net::BoundListener* listener = nullptr;  // null without a connection
};
using CallPtr = std::shared_ptr<Call>;

template <typename Response>
void respond(const Call& asked, const Response& response) {
  wire::Writer out(256);
  response.encode(out, asked.version);
  asked.respond(out.to_vector());
}

// Returns null if the body cannot be decoded.
template <typename Message>
std::shared_ptr<Message> decode(const CallPtr& asked) {
  auto message = std::make_shared<Message>();
  wire::Reader in(asked->body);
  if (message->decode(in, asked->version)) return message;
  asked->reject();
  return nullptr;
}

void refuse(const Call& asked, wire::ApiKey key, const WholeRefusal& refusal) {
  auto body = error_response(key, asked.version, asked.body, refusal);
  if (body) return asked.respond(std::move(*body));
  asked.hang_up ? asked.hang_up() : asked.reject();
}

// ---- the functions of the table

template <typename Message>
void ask_controller(QuorumNode& node, const CallPtr& asked) {
  const auto message = decode<Message>(asked);
  if (!message) return;
  node.active_controller().handle(*message, {asked->version, asked->arena, node.now()},
                                  [asked, message](const auto& response) { respond(*asked, response); });
}

// The controller gets only the items that the caller may ask for.
template <typename Message>
void ask_by_item(QuorumNode& node, const CallPtr& asked) {
  const auto message = decode<Message>(asked);
  if (!message) return;
  auto denied = take_denied(asked->access, *message, asked->arena);
  if (!has_items(*message) && has_items(denied)) return respond(*asked, denied);
  node.active_controller().handle(
      *message, {asked->version, asked->arena, node.now()},
      [asked, message, denied](auto response) { respond(*asked, joined(std::move(response), denied)); });
}

// Like ask_by_item(), for the requests that create or delete partitions.
template <typename Message>
void ask_for_mutations(QuorumNode& node, const CallPtr& asked) {
  const auto message = decode<Message>(asked);
  if (!message) return;
  auto refused = take_denied(asked->access, *message, asked->arena);
  MutationCharge charge;
  if (asked->caller && asked->image) {
    charge = node.mutation_quotas().charge_of(asked->image, asked->caller->principal, asked->client_id,
                                              node.now().monotonic_ms);
    const int64_t partitions = control::broker_number(*asked->image, node.active_controller().values(),
                                                      node.identity().self.id, "num.partitions");
    refused = joined(std::move(refused),
                     charge.take_throttled(*message, asked->version, *asked->image, partitions));
  }
  auto finish = [asked, message, refused, charge](auto response) mutable {
    if constexpr (std::is_same_v<Message, wire::CreateTopicsRequest>) hide_settings(asked->access, response);
    for (const auto& item : items_of(response)) {
      if (item.error_code != ErrorCode::kNone)
        charge.refund(std::optional<std::string_view>(item.name).value_or(""));
    }
    response.throttle_time_ms = charge.pause_ms();
    respond(*asked, joined(std::move(response), refused));
  };
  if (!has_items(*message) && has_items(refused)) return finish(decltype(refused){});
  node.active_controller().handle(*message, {asked->version, asked->arena, node.now()}, std::move(finish));
}

template <typename Message>
void ask_quorum(QuorumNode& node, const CallPtr& asked) {
  const auto message = decode<Message>(asked);
  if (!message) return;
  node.ask(*message, [asked, message](const RaftNode::Response& response) {
    std::visit([&](const auto& one) { respond(*asked, one); }, response);
  });
}

template <typename Message>
void refuse_disabled(QuorumNode&, const CallPtr& asked) {
  if (const auto message = decode<Message>(asked)) respond(*asked, control::disabled_response(*message));
}

template <typename Message>
void alter_acls(QuorumNode& node, const CallPtr& asked) {
  node.access_control().authorizer ? ask_controller<Message>(node, asked)
                                   : refuse_disabled<Message>(node, asked);
}

template <typename Message, typename Response>
void alter_tokens(QuorumNode& node, const CallPtr& asked) {
  const auto message = decode<Message>(asked);
  if (!message) return;
  const security::Principal caller = asked->caller ? asked->caller->principal : security::Principal{};
  const ErrorCode error = check_token_request(*message, caller, asked->access, asked->service == nullptr);
  if (error != ErrorCode::kNone) return refuse(*asked, Message::kKey, {error, {}});
  node.active_controller().handle_token<Message, Response>(
      *message, caller.text, {asked->version, asked->arena, node.now()},
      [asked, message](const Response& response) { respond(*asked, response); });
}

void describe_acls(QuorumNode& node, const CallPtr& asked) {
  if (!node.access_control().authorizer) return refuse_disabled<wire::DescribeAclsRequest>(node, asked);
  if (!asked->image)
    return refuse(*asked, wire::ApiKey::kDescribeAcls,
                  {ErrorCode::kNotController, "This node has not loaded the ACLs yet."});
  if (const auto message = decode<wire::DescribeAclsRequest>(asked))
    respond(*asked, control::describe_acls(*asked->image, *message, asked->arena));
}

void find_founders(QuorumNode& node, const CallPtr& asked) {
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
void describe_controllers(QuorumNode& node, const CallPtr& asked) {
  constexpr int8_t kControllers = 2;
  const auto message = decode<wire::DescribeClusterRequest>(asked);
  if (!message) return;
  const quorum::QuorumFacts facts = node.quorum().describe(node.now().wall_ms);
  wire::DescribeClusterResponse response;
  response.cluster_id = node.identity().cluster_id;
  response.endpoint_type = message->endpoint_type;
  response.controller_id = raw(facts.leader.leader);
  if (message->include_cluster_authorized_operations)
    response.cluster_authorized_operations = asked->access.operations_on(AclResource::cluster());
  if (message->endpoint_type != kControllers) {
    response.error_code = ErrorCode::kMismatchedEndpointType;
    response.error_message = "This is a controller. Connect to a broker to list the brokers.";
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
void describe_configs(QuorumNode& node, const CallPtr& asked) {
  const auto message = decode<wire::DescribeConfigsRequest>(asked);
  if (!message) return;
  const NodeId self = node.identity().self.id;
  const auto denied = take_denied(asked->access, *message, asked->arena);
  const auto answer = [&node, asked, self, denied, request = *message](const std::vector<std::string>& cuts) {
    const control::ImagePtr image = node.follower().image();
    const config::Values& values = node.active_controller().values();
    auto response = control::describe_configs(image ? *image : control::Image{}, values, self, request,
                                              asked->version, asked->arena);
    if (asks_for_report(request, reports::kHealth, self))
      add_report(reports::kHealth,
                 health_report(asked->service->node.problems, values, image ? image->offset() : -1), self,
                 asked->arena, response);
    add_report(reports::kCuts, cuts, self, asked->arena, response);
    respond(*asked, joined(std::move(response), denied));
  };
  if (!asks_for_report(*message, reports::kCuts, self)) return answer({});
  asked->service->health.check_now(answer);
}

void api_versions(QuorumNode& node, const CallPtr& asked);
void open_envelope(QuorumNode& node, const CallPtr& asked);

// ---- the table

struct Row {
  Api api;
  void (*serve)(QuorumNode&, const CallPtr&);
  bool forwarded;  // brokers forward it for their clients
};

void answer_on_control_thread(RequestPtr request);

template <typename Message>
constexpr Row row(void (*serve)(QuorumNode&, const CallPtr&), Requirement needs,
                  int16_t min_version = Message::kMinVersion) {
  return {
      {Message::kKey, min_version, Message::kMaxVersion, min_version, &answer_on_control_thread, needs, 0},
      serve,
      false};
}
constexpr Row forwarded(Row row) {
  row.forwarded = true;
  return row;
}
template <typename Message>
constexpr Row forwarded(AclOperation on_cluster) {
  return forwarded(row<Message>(&ask_controller<Message>, Requirement::on_cluster(on_cluster)));
}
template <typename Message>
constexpr Row forwarded_by_item(void (*serve)(QuorumNode&, const CallPtr&) = &ask_by_item<Message>) {
  return forwarded(row<Message>(serve, Requirement::by_handler("see take_denied()")));
}
template <typename Message>
constexpr Row of_nodes(void (*serve)(QuorumNode&, const CallPtr&),
                       int16_t min_version = Message::kMinVersion) {
  return row<Message>(serve, Requirement::on_cluster(AclOperation::kClusterAction), min_version);
}
template <typename Message, typename Response>
constexpr Row of_tokens() {
  return forwarded(
      row<Message>(&alter_tokens<Message, Response>, Requirement::by_handler("see check_token_request()")));
}

// The connection's shard answers it.
template <typename Message>
constexpr Row of_logins() {
  Row made = row<Message>(nullptr, Requirement::nothing());
  made.api.handle = &no_login_due;
  return made;
}

constexpr int16_t kFirstFetchWithDirectories = 17;
constexpr Requirement kAlterCluster = Requirement::on_cluster(AclOperation::kAlter);

constexpr auto kServed = std::to_array<Row>({
    of_nodes<wire::FetchRequest>(&ask_quorum<wire::FetchRequest>, kFirstFetchWithDirectories),
    of_logins<wire::SaslHandshakeRequest>(),
    row<wire::ApiVersionsRequest>(&api_versions, Requirement::nothing()),
    forwarded_by_item<wire::CreateTopicsRequest>(&ask_for_mutations<wire::CreateTopicsRequest>),
    forwarded_by_item<wire::DeleteTopicsRequest>(&ask_for_mutations<wire::DeleteTopicsRequest>),
    row<wire::DescribeAclsRequest>(&describe_acls, Requirement::on_cluster(AclOperation::kDescribe)),
    forwarded(row<wire::CreateAclsRequest>(&alter_acls<wire::CreateAclsRequest>, kAlterCluster)),
    forwarded(row<wire::DeleteAclsRequest>(&alter_acls<wire::DeleteAclsRequest>, kAlterCluster)),
    row<wire::DescribeConfigsRequest>(&describe_configs, Requirement::by_handler("see take_denied()")),
    forwarded_by_item<wire::AlterConfigsRequest>(),
    of_logins<wire::SaslAuthenticateRequest>(),
    forwarded_by_item<wire::CreatePartitionsRequest>(&ask_for_mutations<wire::CreatePartitionsRequest>),
    of_tokens<wire::CreateDelegationTokenRequest, wire::CreateDelegationTokenResponse>(),
    of_tokens<wire::RenewDelegationTokenRequest, wire::RenewDelegationTokenResponse>(),
    of_tokens<wire::ExpireDelegationTokenRequest, wire::ExpireDelegationTokenResponse>(),
    forwarded<wire::ElectLeadersRequest>(AclOperation::kAlter),
    forwarded_by_item<wire::IncrementalAlterConfigsRequest>(),
    forwarded<wire::AlterPartitionReassignmentsRequest>(AclOperation::kAlter),
    forwarded<wire::ListPartitionReassignmentsRequest>(AclOperation::kDescribe),
    forwarded<wire::AlterClientQuotasRequest>(AclOperation::kAlterConfigs),
    forwarded<wire::AlterUserScramCredentialsRequest>(AclOperation::kAlter),
    of_nodes<wire::VoteRequest>(&ask_quorum<wire::VoteRequest>),
    of_nodes<wire::BeginQuorumEpochRequest>(&ask_quorum<wire::BeginQuorumEpochRequest>),
    of_nodes<wire::EndQuorumEpochRequest>(&ask_quorum<wire::EndQuorumEpochRequest>),
    forwarded<wire::DescribeQuorumRequest>(AclOperation::kDescribe),
    of_nodes<wire::AlterPartitionRequest>(&ask_controller<wire::AlterPartitionRequest>),
    forwarded<wire::UpdateFeaturesRequest>(AclOperation::kAlter),
    of_nodes<wire::EnvelopeRequest>(&open_envelope),
    of_nodes<wire::FetchSnapshotRequest>(&ask_quorum<wire::FetchSnapshotRequest>),
    row<wire::DescribeClusterRequest>(&describe_controllers, kAlterCluster),
    of_nodes<wire::BrokerRegistrationRequest>(&ask_controller<wire::BrokerRegistrationRequest>),
    of_nodes<wire::BrokerHeartbeatRequest>(&ask_controller<wire::BrokerHeartbeatRequest>),
    forwarded<wire::UnregisterBrokerRequest>(AclOperation::kAlter),
    forwarded<wire::AllocateProducerIdsRequest>(AclOperation::kClusterAction),
    of_nodes<wire::ControllerRegistrationRequest>(&ask_controller<wire::ControllerRegistrationRequest>),
    of_nodes<wire::AssignReplicasToDirsRequest>(&ask_controller<wire::AssignReplicasToDirsRequest>),
    forwarded(row<wire::AddRaftVoterRequest>(&ask_quorum<wire::AddRaftVoterRequest>, kAlterCluster)),
    forwarded(row<wire::RemoveRaftVoterRequest>(&ask_quorum<wire::RemoveRaftVoterRequest>, kAlterCluster)),
    of_nodes<wire::UpdateRaftVoterRequest>(&ask_quorum<wire::UpdateRaftVoterRequest>),
    forwarded<wire::UnregisterControllerRequest>(AclOperation::kAlter),
    of_nodes<wire::FindFoundersRequest>(&find_founders),
});

template <size_t... kIndex>
constexpr auto make_rows(std::index_sequence<kIndex...>) {
  std::array rows{kServed[kIndex].api...};
  for (size_t i = 0; i < rows.size(); ++i) rows[i].index = i;
  return rows;
}
constexpr auto kRows = make_rows(std::make_index_sequence<kServed.size()>());
constexpr ApiTable kTable{kRows};

// Only the active controller changes anything.
void audit_when_answered(QuorumNode& node, wire::ApiKey key, Call& asked) {
  if (!node.is_sure_to_lead()) return;
  asked.respond = [&asked, key, respond = std::move(asked.respond)](std::vector<uint8_t> body) {
    AuditLog::note_changes(asked.caller ? &*asked.caller : nullptr, asked.client_id,
                           changes_made(key, asked.version, asked.body, body));
    respond(std::move(body));
  };
}

// Every request comes this way, from a connection, from an envelope or from this node's own broker.
void serve(QuorumNode& node, const Api& api, const CallPtr& asked) {
  const Row& served = kServed[api.index];
  asked->image = node.follower().image();
  if (asked->caller)
    asked->access = Access(node.access_control(), asked->image.get(), *asked->caller, api.key);
  if (const auto refusal = asked->access.refusal_for(api.needs, asked->arena))
    return refuse(*asked, api.key, *refusal);
  if (served.forwarded) audit_when_answered(node, api.key, *asked);
  served.serve(node, asked);
}

// ---- requests that say something about others

void api_versions(QuorumNode& node, const CallPtr& asked) {
  wire::ApiVersionsResponse response;
  if (asked->version > wire::ApiVersionsRequest::kMaxVersion) {
    // Every client can read version 0 (KIP-511).
    asked->version = 0;
    response.error_code = ErrorCode::kUnsupportedVersion;
    return respond(*asked, response);
  }
  wire::ApiVersionsRequest message;
  wire::Reader in(asked->body);
  // As in Kafka, a controller does not compare the cluster and the node that a client names with its own.
  if (!message.decode(in, asked->version) || !wire::is_well_formed(message, asked->version)) {
    response.error_code = ErrorCode::kInvalidRequest;
    return respond(*asked, response);
  }
  for (const Api& api : kTable.rows())
    response.api_keys.push_back({static_cast<int16_t>(api.key), api.advertised_min, api.max_version, {}});
  const control::ImagePtr image = node.follower().image();
  add_features(response, image ? *image : control::Image{}, asked->version);
  const auto probe = wire::find_own_tag(message.unknown_tags);
  if (probe && asked->caller && asked->listener != nullptr) {
    std::string answer = asked->service->health.answer(as_text(*probe), *asked->caller, *asked->listener);
    response.unknown_tags.add(wire::kOwnTag, as_bytes(asked->arena.keep(std::move(answer))));
  }
  respond(*asked, response);
}

// The response in the envelope is a whole frame, including its header.
void answer_envelope(const Call& envelope, ErrorCode error, ByteView frame) {
  wire::EnvelopeResponse response;
  response.error_code = error;
  if (error == ErrorCode::kNone) response.response_data = frame;
  respond(envelope, response);
}

// Neither frame has a length. There is no response frame if there is an error. Without a client, the request
// is that of this node's own broker.
void serve_frame(QuorumNode& node, ByteView frame, std::optional<security::Caller> client,
                 const std::function<void(ErrorCode, ByteView response)>& answer) {
  if (frame.size() < 8) return answer(ErrorCode::kInvalidRequest, {});
  const auto key = load_be<int16_t>(frame.data());
  const auto version = load_be<int16_t>(frame.data() + 2);
  const Api* api = kTable.find(key);
  if (api == nullptr || (client && !kServed[api->index].forwarded) || version < api->min_version ||
      version > api->max_version)
    return answer(ErrorCode::kUnsupportedVersion, {});
  wire::Reader in(frame);
  wire::RequestHeader header;
  if (!header.decode(in, wire::request_header_version(key, version)))
    return answer(ErrorCode::kInvalidRequest, {});
  const auto asked = std::make_shared<Call>();
  asked->version = version;
  asked->caller = std::move(client);
  asked->client_id = header.client_id.value_or("");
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
  serve(node, *api, asked);
}

void open_envelope(QuorumNode& node, const CallPtr& asked) {
  const auto envelope = decode<wire::EnvelopeRequest>(asked);
  if (!envelope) return;
  const auto principal = security::decode_principal(envelope->request_principal.value_or(ByteView()));
  if (!principal) return answer_envelope(*asked, ErrorCode::kPrincipalDeserializationFailure, {});
  security::Caller client{*principal, security::envelope_host(envelope->client_host_address)};
  if (client.host.empty()) return answer_envelope(*asked, ErrorCode::kInvalidRequest, {});
  if (!node.is_sure_to_lead()) return answer_envelope(*asked, ErrorCode::kNotController, {});
  serve_frame(node, envelope->request_data, std::move(client),
              [asked](ErrorCode error, ByteView response) { answer_envelope(*asked, error, response); });
}

// ---- from the connection's shard and back

// Nearly every voter and broker has a fetch waiting here. Its lost connection is the first sign of their end.
void watch_sender(const RequestPtr& request, ControllerService& service) {
  request->on_close([&service, weak = std::weak_ptr(request)] {
    const RequestPtr lost = weak.lock();
    wire::FetchRequest fetch;
    if (!lost) return;
    wire::Reader in(lost->body());
    if (!fetch.decode(in, lost->version())) return;
    net::post(service.node.control,
              [&service, caller = lost->caller(), sender = NodeId{fetch.replica_state.replica_id}] {
                const control::ImagePtr image = service.quorum_node->follower().image();
                const Access access(*service.node.access_control, image.get(), caller, wire::ApiKey::kFetch);
                if (access.allows(AclOperation::kClusterAction, AclResource::cluster()))
                  service.quorum_node->suspect(sender);
              });
  });
}

void answer_on_control_thread(RequestPtr request) {
  request->copy_out_of_input_chunk();
  auto& service = request->shard().controller();
  if (request->api().key == wire::ApiKey::kFetch) watch_sender(request, service);
  net::post(service.node.control, [&service, request = std::move(request)] {
    const auto asked = std::make_shared<Call>();
    asked->version = request->version();
    asked->body = request->body();
    asked->caller = request->caller();
    asked->client_id = request->client_id();
    asked->service = &service;
    asked->listener = &request->connection().listener();
    asked->respond = [request](std::vector<uint8_t> body) {
      const auto bytes = std::make_shared<const std::vector<uint8_t>>(std::move(body));
      request->shard().post([request, bytes] { request->respond_encoded(*bytes, bytes); });
    };
    asked->reject = [request] { request->shard().post([request] { request->reject_malformed(); }); };
    asked->hang_up = [request] {
      request->shard().post([request] { request->close_connection("it was denied"); });
    };
    serve(*service.quorum_node, request->api(), asked);
    service.quorum_node->run();
  });
}

}  // namespace

const ApiTable& controller_api_table() { return kTable; }

void serve_own_broker(QuorumNode& node, ByteView frame, const net::PeerChannel::LocalPeer::Respond& respond) {
  serve_frame(node, frame, std::nullopt, [respond](ErrorCode, ByteView response) { respond(response); });
  node.run();
}

}  // namespace tributary::broker
