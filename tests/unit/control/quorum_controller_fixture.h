// An active controller on a log in memory, and the brokers that talk to it.
#pragma once
#include "core/control/plans/partition_changes.h"
#include "core/control/plans/update_features.h"
#include "tributary/control/log_ends.h"
#include "tributary/control/quorum_controller.h"
#include "tributary/wire/own_tags.h"

#include "controller_log.h"
#include "test_cluster.h"
#include "tributary/control/supported_features.h"

namespace tributary::control {

class QuorumControllerTest : public ::testing::Test {
 protected:
  QuorumControllerTest() {
    log_.controller = &controller_;
    controller_.activate(replay_.image(), false, now());
  }

  static QuorumControllerOptions options(Random& random, std::string& note) {
    QuorumControllerOptions made;
    made.node_id = NodeId{1};
    made.cluster_id = "cluster";
    made.values = std::make_shared<const config::Values>();
    made.random = &random;
    made.on_note = [&note](const std::string& text) { note = text; };
    made.on_warning = [&note](std::string_view text) { note = "warning: " + std::string(text); };
    return made;
  }

  quorum::Moment now() const { return {now_ms_, 1'000'000 + now_ms_}; }
  // The controller is woken up whenever it wants to be.
  void pass(int64_t ms) {
    for (const int64_t end = now_ms_ + ms; now_ms_ < end;) {
      now_ms_ = std::min(end, std::max(now_ms_ + 1, controller_.wake_time()));
      controller_.tick(now());
      for (const auto& suspect : controller_.take_suspects(now())) {
        if (now_ms_ - beat_ms_[raw(suspect->id)] < 250) controller_.note_answer(suspect->id);
      }
      controller_.tick(now());
    }
  }
  // The brokers that are not fenced answer the controller, as they do when it has lost one.
  void let_brokers_answer() {
    for (const auto& suspect : controller_.take_suspects(now())) controller_.note_answer(suspect->id);
    controller_.tick(now());
  }
  // The processes end at the same moment.
  void kill_brokers(const std::vector<int32_t>& ids) {
    for (const int32_t id : ids) controller_.expire_broker(NodeId{id}, epochs_[id], now());
    let_brokers_answer();
  }

  // The answer to the request, or null while it waits.
  template <typename Response, typename Request>
  std::optional<Response> ask(const Request& request) {
    std::optional<Response> answer;
    last_.reset();
    controller_.handle(request, {Request::kMaxVersion, arena_, now()}, [&](const Response& response) {
      answer = response;
      last_ = true;
    });
    return answer;
  }

  ImagePtr image() {
    for (; replayed_ < log_.records().size(); ++replayed_)
      EXPECT_TRUE(replay_.builder().apply(as_bytes(log_.records()[replayed_])));
    return replay_.image();
  }
  PartitionImage partition(std::string_view topic, size_t index = 0) {
    return image()->find_topic(topic)->partitions.at(index);
  }

  static wire::BrokerRegistrationRequest registration(int32_t id, uint8_t process = 0) {
    wire::BrokerRegistrationRequest request;
    request.broker_id = id;
    request.cluster_id = "cluster";
    request.incarnation_id = test_id(static_cast<uint8_t>(10 * id + process));
    request.listeners = {{"PLAINTEXT", "host", static_cast<uint16_t>(9000 + id), 0, {}}};
    for (const SupportedFeature& feature : supported_features())
      request.features.push_back({feature.name, feature.min_level, feature.max_level, {}});
    request.log_dirs = {directory_of(id)};
    return request;
  }
  wire::ErrorCode register_broker(const wire::BrokerRegistrationRequest& request) {
    std::optional<wire::BrokerRegistrationResponse> answer;
    controller_.handle(request, {request.kMaxVersion, arena_, now()},
                       [&](const auto& response) { answer = response; });
    if (!answer) let_brokers_answer();
    EXPECT_TRUE(answer);
    if (answer && answer->error_code == wire::ErrorCode::kNone)
      epochs_[request.broker_id] = answer->broker_epoch;
    return answer ? answer->error_code : wire::ErrorCode::kUnknownServerError;
  }

  enum class Wants { kRun, kStayFenced, kStop };
  wire::BrokerHeartbeatResponse beat(int32_t id, Wants wants = Wants::kRun, Offset applied = INT32_MAX) {
    wire::BrokerHeartbeatRequest request;
    request.broker_id = id;
    request.broker_epoch = epochs_[id];
    request.current_metadata_offset = applied;
    request.want_fence = wants == Wants::kStayFenced;
    request.want_shut_down = wants == Wants::kStop;
    beat_ms_[id] = now_ms_;
    return ask<wire::BrokerHeartbeatResponse>(request).value_or(wire::BrokerHeartbeatResponse{});
  }
  // Says in a heartbeat what the broker's log of topic "t" has.
  void report(int32_t id, Offset end, std::optional<storage::LogLoss::Kind> loss = {},
              int32_t epochs_ago = 0) {
    const LogEnd log{.topic_id = image()->find_topic("t")->id,
                     .leader_epoch = raw(partition("t").leader_epoch) - epochs_ago,
                     .last_epoch = end > 0 ? 0 : -1,
                     .end_offset = end,
                     .loss = loss ? static_cast<int8_t>(*loss) : int8_t{0}};
    const auto tag = encode_tag(wire::recovery::LogEnds{++reports_, {log}, {}});
    wire::BrokerHeartbeatRequest request;
    request.broker_id = id;
    request.broker_epoch = epochs_[id];
    request.current_metadata_offset = INT32_MAX;
    request.unknown_tags.add(wire::kLogEndsTag, tag);
    ASSERT_TRUE(ask<wire::BrokerHeartbeatResponse>(request));
    controller_.tick(now());
  }
  void start_brokers(int32_t count) {
    for (int32_t id = 1; id <= count; ++id) {
      ASSERT_EQ(register_broker(registration(id)), wire::ErrorCode::kNone);
      ASSERT_FALSE(beat(id).is_fenced);
    }
  }
  // With its replicas on brokers 1, 2 and 3, in this order.
  void create(std::string_view name, std::string_view min_insync = "2") {
    wire::CreateTopicsRequest request = create_request(name, -1, -1);
    request.topics[0].assignments = {{0, {1, 2, 3}, {}}};
    request.topics[0].configs = {{"min.insync.replicas", min_insync, {}}};
    const auto answer = ask<wire::CreateTopicsResponse>(request);
    ASSERT_TRUE(answer);
    ASSERT_EQ(answer->topics[0].error_code, wire::ErrorCode::kNone)
        << answer->topics[0].error_message.value_or("");
  }

  wire::AlterPartitionRequest alter(int32_t sender, std::string_view topic, std::vector<int32_t> isr) {
    const PartitionImage now_valid = partition(topic);
    wire::AlterPartitionRequest request;
    request.broker_id = sender;
    request.broker_epoch = epochs_[sender];
    auto& part = request.topics.emplace_back();
    part.topic_id = image()->find_topic(topic)->id;
    auto& asked = part.partitions.emplace_back();
    asked.leader_epoch = raw(now_valid.leader_epoch);
    asked.partition_epoch = now_valid.partition_epoch;
    for (const int32_t id : isr) asked.new_isr_with_epochs.push_back({id, epochs_[id], {}});
    return request;
  }
  wire::AlterPartitionResponse::PartitionData altered(const wire::AlterPartitionRequest& request) {
    return ask<wire::AlterPartitionResponse>(request).value().topics.at(0).partitions.at(0);
  }

  static std::vector<NodeId> nodes(std::vector<int32_t> ids) {
    std::vector<NodeId> made;
    for (const int32_t id : ids) made.push_back(NodeId{id});
    return made;
  }

  Random random_{7};
  std::string note_;
  ControllerLog log_;
  QuorumController controller_{options(random_, note_), log_};
  Replay replay_;
  size_t replayed_ = 0;
  wire::Arena arena_;
  int64_t now_ms_ = 100'000;
  std::map<int32_t, int64_t> epochs_;
  std::map<int32_t, int64_t> beat_ms_;
  int64_t reports_ = 0;
  std::optional<bool> last_;
};

}  // namespace tributary::control
