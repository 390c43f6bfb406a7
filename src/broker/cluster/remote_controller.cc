#include "cluster/remote_controller.h"

#include <boost/asio/ip/address.hpp>

#include "security/lockout.h"
#include "shard/audit_log.h"
#include "shard/audited_changes.h"
#include "shard/shard.h"
#include "tributary/control/describe_quorum.h"
#include "tributary/control/tiered_requests.h"
#include "tributary/security/envelope.h"
#include "tributary/wire/api_versions_table.h"
#include "tributary/wire/messages/allocate_producer_ids.h"
#include "tributary/wire/messages/create_topics.h"
#include "tributary/wire/own_tags.h"

namespace tributary::broker {

using wire::ApiKey;
using wire::ErrorCode;

namespace {

constexpr int64_t kForwardTimeoutMs = 30'000;  // clients wait as long for a response
constexpr auto kForwardRetryAfter = std::chrono::milliseconds(100);
constexpr auto kOldControllerTimeout = std::chrono::milliseconds(500);
constexpr int64_t kElectionMs = 3000;  // controllers that have a majority elect one of them in less

std::vector<uint8_t> address_bytes(const std::string& host) {
  boost::system::error_code invalid;
  const auto address = boost::asio::ip::make_address(host, invalid);
  if (address.is_v6()) {
    const auto bytes = address.to_v6().to_bytes();
    return {bytes.begin(), bytes.end()};
  }
  const auto bytes = (invalid ? boost::asio::ip::address_v4() : address.to_v4()).to_bytes();
  return {bytes.begin(), bytes.end()};
}

bool is_of_no_controller(const wire::EnvelopeResponse& response) {
  return response.error_code == ErrorCode::kNotController;
}
bool is_of_no_controller(const wire::CreateTopicsResponse& response) {
  return !response.topics.empty() && response.topics.front().error_code == ErrorCode::kNotController;
}
bool is_of_no_controller(const wire::DeleteTopicsResponse& response) {
  return !response.responses.empty() && response.responses.front().error_code == ErrorCode::kNotController;
}
bool is_of_no_controller(const wire::CreatePartitionsResponse& response) {
  return !response.results.empty() && response.results.front().error_code == ErrorCode::kNotController;
}
bool is_of_no_controller(const wire::IncrementalAlterConfigsResponse& response) {
  return !response.responses.empty() && response.responses.front().error_code == ErrorCode::kNotController;
}
bool is_of_no_controller(const wire::AllocateProducerIdsResponse& response) {
  return response.error_code == ErrorCode::kNotController ||
         response.error_code == ErrorCode::kStaleBrokerEpoch;
}

std::optional<std::string_view> stored_value(const control::Image& image, int8_t type,
                                             std::string_view resource, std::string_view name) {
  const control::ConfigMap* configs = image.find_config(control::ResourceType{type}, resource);
  if (configs == nullptr) return std::nullopt;
  const auto found = configs->find(name);
  return found == configs->end() ? std::nullopt : std::optional<std::string_view>(found->second);
}

// Tributary's controllers do this themselves.
void audit_forwarded(const Request& request, ByteView frame, ByteView response) {
  wire::Reader in(frame);
  wire::RequestHeader header;
  header.decode(in, wire::request_header_version(static_cast<int16_t>(request.api().key), request.version()));
  AuditLog::note_changes(
      &request.caller(), request.client_id(),
      changes_made(request.api().key, request.version(), frame.last(in.remaining()), response));
}

// Removes the settings that have other values in `now` than in `before`. Those with a condition go together.
void drop_overtaken(wire::IncrementalAlterConfigsRequest& request, const control::Image& before,
                    const control::Image& now) {
  for (auto& resource : request.resources) {
    const auto is_overtaken = [&](const auto& config) {
      return stored_value(before, resource.resource_type, resource.resource_name, config.name) !=
             stored_value(now, resource.resource_type, resource.resource_name, config.name);
    };
    const auto has_condition = [](const auto& config) {
      return wire::find_own_tag(config.unknown_tags, wire::kOnlyIfTag).has_value();
    };
    const auto fails = [&](const auto& config) { return has_condition(config) && is_overtaken(config); };
    if (std::ranges::any_of(resource.configs, fails)) std::erase_if(resource.configs, has_condition);
    std::erase_if(resource.configs, is_overtaken);
  }
}

}  // namespace

bool is_under_kafkas_controllers(const Shard& shard) {
  const auto& served = shard.controller_apis();
  return served && !served->contains(static_cast<int16_t>(ApiKey::kFindFounders));
}

// Holds a request until its response arrives or its time is up.
template <typename Request, typename Response>
struct RemoteController::Call {
  Request request;
  std::function<void(const Response*)> done;
  int64_t until_ms;
  std::function<bool()> answered_here = nullptr;  // if this returns true, no controller is asked
  std::function<void(Request&)> renew = nullptr;  // called before each attempt
};

// The data behind the views of an Envelope.
struct RemoteController::Enveloped {
  Enveloped(const security::Caller& caller, ByteView request)
      : frame(request.begin(), request.end()),
        principal(security::encode_principal(caller.principal)),
        address(address_bytes(caller.host)) {}
  wire::EnvelopeRequest envelope() const { return {frame, ByteView(principal), address, {}}; }

  std::vector<uint8_t> frame, principal, address;
};

struct RemoteController::Forwarded {
  Enveloped content;
  RequestPtr request;
  Then then;
};

RemoteController::RemoteController(ClusterService& cluster, ClusterMember& member)
    : cluster_(cluster),
      member_(member),
      channel_(member.make_channel("forwarding")),
      wait_(cluster.node.control) {}

void RemoteController::close() {
  closed_ = true;
  wait_.cancel();
  channel_->close();
}

template <typename Request, typename Response>
std::shared_ptr<RemoteController::Call<Request, Response>> RemoteController::make_call(
    Request request, std::function<void(const Response*)> done) {
  return std::make_shared<Call<Request, Response>>(
      Call<Request, Response>{std::move(request), std::move(done), member_.now_ms() + kForwardTimeoutMs});
}

template <typename Request, typename Response>
void RemoteController::attempt(std::shared_ptr<Call<Request, Response>> call) {
  node_.control.assert_owner();
  if (call->answered_here && call->answered_here()) return;
  if (asked_) return attempts_.push_back([this, call = std::move(call)] { attempt(call); });
  const int64_t left = call->until_ms - member_.now_ms();
  if (closed_ || left <= 0) return call->done(nullptr);
  const auto controller = member_.controller();
  if (!controller) return again(std::move(call));
  if constexpr (requires { call->request.broker_epoch; }) call->request.broker_epoch = member_.life().epoch();
  if (call->renew) call->renew(call->request);
  const Request& request = call->request;
  asked_ = controller;
  channel_->call<Response>(*controller, request, left, [this, call](const Response* response) {
    if (closed_) return;  // the control thread has ended, and `done` must not run on another
    asked_.reset();
    look_for_lockout(response);
    response == nullptr || is_of_no_controller(*response) ? again(call) : call->done(response);
    begin_next();
  });
}

void RemoteController::begin_next() {
  while (!asked_ && !attempts_.empty()) {
    const auto next = std::move(attempts_.front());
    attempts_.pop_front();
    next();
  }
}

// The old controller may have done what was asked, and its response may be on its way. The new one would say
// that the topic exists already, or that the voter is gone.
void RemoteController::follow_controller() {
  node_.control.assert_owner();
  if (!asked_ || asked_ == member_.controller()) return;
  wait_.after(kOldControllerTimeout, [this] {
    if (asked_ && asked_ != member_.controller()) channel_->abandon("another node has become the controller");
  });
}

template <typename Request, typename Response>
void RemoteController::again(std::shared_ptr<Call<Request, Response>> call) {
  if (closed_) return call->done(nullptr);
  net::post_after(node_.control, kForwardRetryAfter, [this, call = std::move(call)] { attempt(call); });
}

void RemoteController::forward(RequestPtr request, ByteView frame, Then then) {
  const auto forwarded =
      std::make_shared<Forwarded>(Forwarded{{request->caller(), frame}, std::move(request), std::move(then)});
  net::post(node_.control, [this, forwarded] {
    auto call = make_call<wire::EnvelopeRequest, wire::EnvelopeResponse>(
        forwarded->content.envelope(),
        [this, forwarded](const wire::EnvelopeResponse* response) { answer(forwarded, response); });
    call->answered_here = [this, forwarded] { return describe_quorum(forwarded->request); };
    attempt(std::move(call));
  });
}

// Without a majority of the controllers there is no active one. Then an operator has to learn which of them
// do not run. Returns false if the active controller should answer, or if this node does not know the voters.
bool RemoteController::describe_quorum(const RequestPtr& request) const {
  const bool elects = member_.now_ms() - member_.probe().beat_ms < kElectionMs;
  if (request->api().key != ApiKey::kDescribeQuorum || elects || closed_ || node_.is_single_node)
    return false;
  quorum::QuorumFacts facts = cluster_.metadata_source->quorum().describe(node_.clock.wall_ms());
  if (facts.voters.empty()) return false;
  facts.leader.leader = kNoNode;
  std::string cause = cluster_.metadata_source->health().missing_controller();
  request->shard().post([request, facts = std::move(facts), cause = std::move(cause)] {
    wire::DescribeQuorumRequest message;
    wire::Reader in(request->body());
    if (!message.decode(in, request->version())) return request->reject_malformed();
    auto response = control::describe_quorum_facts(facts, message, request->arena());
    if (!cause.empty()) response.error_message = request->arena().keep(cause);
    request->respond(response);
  });
  return true;
}

// The envelope has the complete response. Skips its header, because this broker writes the same header again.
void RemoteController::answer(const std::shared_ptr<Forwarded>& forwarded,
                              const wire::EnvelopeResponse* response) {
  Shard& home = forwarded->request->shard();
  const RequestPtr& request = forwarded->request;
  if (response != nullptr && response->error_code == ErrorCode::kInvalidRequest)
    return home.post([request] { request->reject_malformed(); });
  if (response != nullptr && (response->error_code == ErrorCode::kClusterAuthorizationFailed ||
                              response->error_code == ErrorCode::kPrincipalDeserializationFailure)) {
    return home.post([request] {
      request->refuse(
          ErrorCode::kUnknownServerError,
          "The controller does not allow this broker to forward the request on behalf of its client.");
    });
  }
  if (response == nullptr || response->error_code != ErrorCode::kNone || !response->response_data) {
    const std::string why = response == nullptr ? "no controller answered"
                                                : fmt::format("the controller returned {}",
                                                              wire::error_name(response->error_code));
    return home.post([request, why] { request->close_connection(why); });
  }
  auto body = std::make_shared<std::vector<uint8_t>>(response->response_data->begin(),
                                                     response->response_data->end());
  const auto respond = [request, body, forwarded] {
    wire::Reader in{ByteView(*body)};
    wire::ResponseHeader header;
    header.decode(
        in, wire::response_header_version(static_cast<int16_t>(request->api().key), request->version()));
    if (!in.ok()) return request->close_connection("the controller's response is malformed");
    const ByteView answer = ByteView(*body).last(in.remaining());
    if (is_under_kafkas_controllers(request->shard()))
      audit_forwarded(*request, forwarded->content.frame, answer);
    forwarded->then ? forwarded->then(*request, answer) : request->respond_encoded(answer, body);
  };
  // A single node waits until it has applied a change, so that a client can produce to a new partition at
  // once.
  if (!node_.is_single_node) return home.post(respond);
  cluster_.when_applied([&home, respond] { home.post(respond); });
}

// Skips topics that are being created already: clients repeat Metadata requests until a topic exists. On
// a single node, each of them waits for the topic.
ControllerAccess::TopicsMade RemoteController::claim_topics(wire::CreateTopicsRequest& request,
                                                            TopicsMade done) {
  std::erase_if(request.topics, [&](const auto& topic) {
    if (reserved_.contains(topic.name)) return true;
    return !creating_.emplace(topic.name).second && !node_.is_single_node;
  });
  if (request.topics.empty()) {
    const wire::CreateTopicsResponse nothing;
    done(&nothing);
    return nullptr;
  }
  std::vector<std::string> names;
  names.reserve(request.topics.size());
  for (const auto& topic : request.topics) names.emplace_back(topic.name);
  return [this, names = std::move(names), done = std::move(done)](const auto* response) {
    for (const std::string& name : names) creating_.erase(name);
    done(response);
  };
}

void RemoteController::create_topics(wire::CreateTopicsRequest request, TopicsMade done) {
  if (TopicsMade end = claim_topics(request, std::move(done)))
    attempt(
        make_call<wire::CreateTopicsRequest, wire::CreateTopicsResponse>(std::move(request), std::move(end)));
}

void RemoteController::create_topics_for(const Client& client, wire::CreateTopicsRequest request,
                                         TopicsMade done) {
  constexpr auto kKey = static_cast<int16_t>(ApiKey::kCreateTopics);
  constexpr int16_t kVersion = 7;  // all controllers have it
  TopicsMade end = claim_topics(request, std::move(done));
  if (!end) return;
  wire::RequestHeader header;
  header.api_key = kKey;
  header.api_version = kVersion;
  header.client_id = client.id;
  wire::Writer frame;
  header.encode(frame, wire::request_header_version(kKey, kVersion));
  const size_t header_size = frame.size();
  request.encode(frame, kVersion);
  const size_t body_size = frame.size() - header_size;
  const auto content = std::make_shared<const Enveloped>(client.caller, frame.to_vector());
  const auto take = [this, client, content, body_size,
                     end = std::move(end)](const wire::EnvelopeResponse* response) {
    if (response == nullptr || !response->response_data) return end(nullptr);
    wire::Reader in(*response->response_data);
    wire::ResponseHeader head;
    wire::CreateTopicsResponse made;
    if (!head.decode(in, wire::response_header_version(kKey, kVersion))) return end(nullptr);
    if (member_.image_under_kafka()) {
      AuditLog::note_changes(
          &client.caller, client.id,
          changes_made(ApiKey::kCreateTopics, kVersion, ByteView(content->frame).last(body_size),
                       response->response_data->last(in.remaining())));
    }
    end(made.decode(in, kVersion) ? &made : nullptr);
  };
  attempt(make_call<wire::EnvelopeRequest, wire::EnvelopeResponse>(content->envelope(), take));
}

void RemoteController::create_partitions(wire::CreatePartitionsRequest request, PartitionsMade done) {
  const auto arena = std::make_shared<wire::Arena>();
  const control::ImagePtr image = member_.image_under_kafka();
  auto refused = image ? control::refuse_tiered(*image, request, *arena) : wire::CreatePartitionsResponse{};
  attempt(make_call<wire::CreatePartitionsRequest, wire::CreatePartitionsResponse>(
      std::move(request),
      [arena, all = std::move(refused), done = std::move(done)](const auto* response) mutable {
        if (response == nullptr) return done(nullptr);
        std::ranges::copy(response->results, std::back_inserter(all.results));
        done(&all);
      }));
}

void RemoteController::delete_topics(wire::DeleteTopicsRequest request, TopicsDeleted done) {
  attempt(
      make_call<wire::DeleteTopicsRequest, wire::DeleteTopicsResponse>(std::move(request), std::move(done)));
}

void RemoteController::alter_configs(wire::IncrementalAlterConfigsRequest request, ConfigsAltered done) {
  auto call = make_call<wire::IncrementalAlterConfigsRequest, wire::IncrementalAlterConfigsResponse>(
      std::move(request), std::move(done));
  const auto& images = cluster_.metadata_source->follower();
  call->renew = [&images, planned_on = images.image()](auto& waiting) {
    drop_overtaken(waiting, *planned_on, *images.image());
  };
  attempt(std::move(call));
}

void RemoteController::allocate_producer_ids(IdsGiven done) {
  wire::AllocateProducerIdsRequest request;
  request.broker_id = raw(node_.node_id);
  attempt(make_call<wire::AllocateProducerIdsRequest, wire::AllocateProducerIdsResponse>(
      request, [done = std::move(done)](const wire::AllocateProducerIdsResponse* response) {
        if (response == nullptr) return done(fail(Errc::kBusy, "no controller answered"));
        if (response->error_code != ErrorCode::kNone) {
          return done(fail(Errc::kBusy, fmt::format("the controller returned {}",
                                                    wire::error_name(response->error_code))));
        }
        done(ProducerIdBlock{response->producer_id_start, response->producer_id_len});
      }));
}

}  // namespace tributary::broker
