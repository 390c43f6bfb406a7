// The controller of a single node on a file system in memory, with the requests of its broker.
#pragma once
#include "test_cluster.h"
#include "tributary/base/clock.h"
#include "tributary/control/adoption.h"
#include "tributary/control/broker_lifecycle.h"
#include "tributary/control/metadata_follower.h"
#include "tributary/control/quorum_controller.h"

namespace tributary::control {

class RunningController;

// What a node keeps when it is stopped and started again.
class TestController {
 public:
  TestController() {
    EXPECT_TRUE(fs.create_directories("/data"));
    EXPECT_TRUE(fs.sync_directory("/"));
  }

  // Returns when the broker is registered and unfenced.
  Result<std::unique_ptr<RunningController>> open();
  void set(std::string_view name, std::string value) { values.set(name, std::move(value), {}); }
  quorum::Moment now() const { return {clock.monotonic_ns() / 1'000'000, clock.wall_ms()}; }

  quorum::RaftOptions voter() {
    quorum::RaftOptions options;
    options.store.fs = &fs;
    options.store.log_dir = "/data";
    options.store.now = clock.wall_ms();
    options.store.max_retention_bytes = values.get_long("metadata.max.retention.bytes");
    options.store.max_retention_ms = values.get_long("metadata.max.retention.ms");
    options.self = {node_id, directory_id, {{"CONTROLLER", "localhost", 9093}}};
    options.founders = {options.self};
    options.cluster_id = "test-cluster";
    options.random = &random;
    return options;
  }

  storage::MemoryFileSystem fs;
  config::Values values;
  ManualClock clock;
  Random random{42};
  NodeId node_id{1};
  Uuid directory_id = test_id(7);
  std::vector<Uuid> log_directories;  // empty: only `directory_id`
  bool all_directories_readable = true;
  std::vector<EndpointImage> endpoints{{"PLAINTEXT", "localhost", 9092, 0}};
  Uuid incarnation;  // of the last start
};

class RunningController final : private quorum::Listener {
 public:
  explicit RunningController(TestController& test)
      : test_(test),
        directories_(test.log_directories.empty() ? std::vector{test.directory_id} : test.log_directories),
        follower_({}, test.clock.wall_ms()),
        life_({.node = test.node_id,
               .cluster_id = "test-cluster",
               .incarnation = test.incarnation,
               .endpoints = test.endpoints,
               .rack = {},
               .log_directories = directories_,
               .random = &test.random}) {}

  Status start() {
    TRIBUTARY_ASSIGN(raft_, quorum::open_raft_node(test_.voter(), test_.now(), *this));
    QuorumControllerOptions options;
    options.node_id = test_.node_id;
    options.cluster_id = "test-cluster";
    options.values = std::make_shared<const config::Values>(test_.values);
    options.single_node = {directories_, [](uint64_t) { return UINT64_MAX; }};
    options.read_bootstrap = [this] { return read_formatted_records(test_.fs, "/data"); };
    options.random = &test_.random;
    options.on_note = [](const std::string&) {};
    controller_.emplace(options, *raft_);
    controller_->activate(image(), follower_.in_transaction(), test_.now());
    TRIBUTARY_TRY(send_next());
    life_.set_ready(test_.now().monotonic_ms);
    return send_next();
  }
  Status close() {
    life_.begin_shutdown(test_.now().monotonic_ms);
    TRIBUTARY_TRY(send_next());
    EXPECT_EQ(life_.state(), BrokerLife::kGone);
    return raft_->close();
  }

  // The only voter commits at once, so the controller responds within the call.
  template <typename Response, typename Request>
  Response ask(const Request& request, int16_t version = Request::kMaxVersion) {
    std::optional<Response> answer;
    controller_->handle(request, {version, arena_, test_.now()},
                        QuorumController::Reply<Response>([&](const Response& given) { answer = given; }));
    return answer.value();
  }
  wire::AllocateProducerIdsResponse allocate_producer_ids() {
    wire::AllocateProducerIdsRequest request;
    request.broker_id = raw(test_.node_id);
    request.broker_epoch = life_.epoch();
    return ask<wire::AllocateProducerIdsResponse>(request);
  }
  ImagePtr image() {
    EXPECT_TRUE(follower_.publish());
    return follower_.image();
  }
  Status keep_snapshots() {
    TRIBUTARY_TRY(follower_.publish());
    return follower_.keep_snapshots(*raft_, test_.values, test_.clock.wall_ms());
  }
  QuorumController& controller() { return *controller_; }
  BrokerLifecycle& life() { return life_; }

  // Sends the broker's registration or heartbeat.
  Status send_next() {
    const int64_t now_ms = test_.now().monotonic_ms;
    const auto request = life_.next(now_ms).value();
    if (const auto* beat = std::get_if<wire::BrokerHeartbeatRequest>(&request)) {
      TRIBUTARY_TRY(life_.on_answer(ask<wire::BrokerHeartbeatResponse>(*beat), now_ms));
    } else {
      TRIBUTARY_TRY(life_.on_answer(
          ask<wire::BrokerRegistrationResponse>(std::get<wire::BrokerRegistrationRequest>(request)), now_ms));
    }
    const std::string fault = life_.take_fault();
    return fault.empty() ? Status{} : fail(Errc::kIo, fault);
  }

 private:
  Status on_snapshot(const quorum::SnapshotContent& snapshot) override {
    return follower_.on_snapshot(snapshot);
  }
  Status on_commit(const quorum::CommittedBatch& batch) override {
    if (controller_) controller_->on_commit(batch.last_offset);
    return follower_.on_commit(batch);
  }
  Status on_read(int16_t) override {
    return check_serving_alone(image(), test_.voter(), directories_, test_.all_directories_readable);
  }
  Status on_leader(quorum::LeaderAndEpoch) override { return {}; }

  TestController& test_;
  const std::vector<Uuid> directories_;
  MetadataFollower follower_;
  BrokerLifecycle life_;
  std::unique_ptr<quorum::RaftNode> raft_;
  std::optional<QuorumController> controller_;
  wire::Arena arena_;
};

inline Result<std::unique_ptr<RunningController>> TestController::open() {
  incarnation = Uuid::generate(random);
  auto running = std::make_unique<RunningController>(*this);
  TRIBUTARY_TRY(running->start());
  return running;
}

}  // namespace tributary::control
