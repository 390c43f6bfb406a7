#include "fake_broker.h"
#include "tributary/ops/cluster_verbs.h"
#include "tributary/wire/messages/describe_cluster.h"
#include "tributary/wire/messages/describe_configs.h"
#include "tributary/wire/messages/describe_log_dirs.h"
#include "tributary/wire/messages/describe_quorum.h"
#include "tributary/wire/messages/list_groups.h"

namespace tributary::ops {
namespace {

using wire::ApiKey;

// Broker 1 of three, each in a zone of its own, as it answers about topic t with three replicas.
class ClusterHealth : public testing::Test {
 protected:
  void serve_topic(std::vector<int32_t> isr) {
    broker_.serve(ApiKey::kMetadata, 0, 12, [this, isr](int16_t version, wire::Reader&, wire::Writer& out) {
      wire::MetadataResponse response;
      response.brokers.push_back({1, "127.0.0.1", broker_.address().port, "a", {}});
      auto& topic = response.topics.emplace_back();
      topic.name = "t";
      auto& partition = topic.partitions.emplace_back();
      partition.leader_id = 1;
      partition.replica_nodes = {1, 2, 3};
      partition.isr_nodes = isr;
      response.encode(out, version);
      return true;
    });
  }
  void serve_min_isr() {
    broker_.serve(ApiKey::kDescribeConfigs, 1, 4, [](int16_t version, wire::Reader&, wire::Writer& out) {
      wire::DescribeConfigsResponse response;
      auto& result = response.results.emplace_back();
      result.resource_name = "t";
      auto& config = result.configs.emplace_back();
      config.name = "min.insync.replicas";
      config.value = "2";
      result.configs.push_back({.name = "process.roles", .value = "broker,controller"});
      result.configs.push_back({.name = "tributary.health", .value = R"({"quorum_size": 2})"});
      response.encode(out, version);
      return true;
    });
  }
  void serve_brokers(std::vector<int32_t> fenced) {
    broker_.serve(ApiKey::kDescribeCluster, 0, 2,
                  [fenced](int16_t version, wire::Reader&, wire::Writer& out) {
                    wire::DescribeClusterResponse response;
                    constexpr std::string_view kZones[] = {"a", "b", "c"};
                    for (int32_t id = 1; id <= 3; ++id) {
                      auto& broker = response.brokers.emplace_back();
                      broker.broker_id = id;
                      broker.rack = kZones[id - 1];
                      broker.is_fenced = std::ranges::find(fenced, id) != fenced.end();
                    }
                    response.encode(out, version);
                    return true;
                  });
  }
  void serve_disk(int64_t usable) {
    broker_.serve(ApiKey::kDescribeLogDirs, 1, 4,
                  [usable](int16_t version, wire::Reader&, wire::Writer& out) {
                    wire::DescribeLogDirsResponse response;
                    auto& result = response.results.emplace_back();
                    result.log_dir = "/data";
                    result.total_bytes = int64_t{1} << 40;
                    result.usable_bytes = usable;
                    response.encode(out, version);
                    return true;
                  });
  }

  void serve_all_well() {
    serve_topic({1, 2, 3});
    serve_min_isr();
    serve_brokers({});
    serve_disk(int64_t{1} << 39);
  }

  // Node 7 leads. The other voter has last fetched that long ago, and never does so again.
  void serve_quorum(int32_t voter, int64_t silent_ms) {
    broker_.serve<wire::DescribeQuorumRequest>([=](const auto&) {
      wire::DescribeQuorumResponse response;
      auto& log = response.topics.emplace_back().partitions.emplace_back();
      log.leader_id = 7;
      for (const int32_t id : {7, voter}) {
        log.current_voters.emplace_back().replica_id = id;
        log.current_voters.back().last_fetch_timestamp = id == 7 ? 10'000 : 10'000 - silent_ms;
      }
      return response;
    });
  }

  Json run() {
    broker_.start();
    Session session;
    open_session(session, broker_);
    Json json = to_json(cluster_health(session, {}).value());
    remarks_ = test::remarks_of(session);
    EXPECT_EQ(json["healthy"], !session.report.failed()) << "the exit code says the same";
    return json;
  }

  test::FakeBroker broker_;
  std::string remarks_;
};

TEST_F(ClusterHealth, AllIsWell) {
  serve_all_well();
  broker_.serve(ApiKey::kDescribeQuorum, 0, 2, [](int16_t version, wire::Reader&, wire::Writer& out) {
    wire::DescribeQuorumResponse response;
    response.topics.emplace_back().partitions.emplace_back().leader_id = 7;
    response.encode(out, version);
    return true;
  });
  const Json json = run();
  EXPECT_EQ(json["controller"], 7);
  EXPECT_EQ(json["healthy"], true);
  EXPECT_EQ(json["spare_racks"], 1);
  EXPECT_EQ(json["log_dirs"][0]["state"], "ONLINE");
  EXPECT_EQ(remarks_, "");
}

TEST_F(ClusterHealth, VoterThatAnswersAndWaitsForNews_WorksWithoutAnotherFetch) {
  serve_all_well();
  serve_quorum(1, 400);
  EXPECT_EQ(run()["voters"][1]["working"], true);
  EXPECT_EQ(broker_.requests(ApiKey::kDescribeQuorum), 2);
}

TEST_F(ClusterHealth, VoterThatAnswersButIsOverdue_DoesNotWork) {
  serve_all_well();
  serve_quorum(1, 900);
  EXPECT_EQ(run()["voters"][1]["working"], false);
}

TEST_F(ClusterHealth, VoterThatHasJustDied_DoesNotWork) {
  serve_all_well();
  serve_quorum(2, 10);
  EXPECT_EQ(run()["voters"][1]["working"], false);
}

// Brokers go on without one, but no other can lead when one of them fails.
TEST_F(ClusterHealth, NoActiveController_IsNotHealthy) {
  serve_all_well();
  broker_.serve(ApiKey::kDescribeQuorum, 0, 2, [](int16_t, wire::Reader&, wire::Writer&) { return false; });
  const Json json = run();
  EXPECT_EQ(json["healthy"], false);
  EXPECT_EQ(json["controller"], nullptr);
  EXPECT_TRUE(remarks_.starts_with("cluster: no active controller")) << remarks_;
}

TEST_F(ClusterHealth, BrokerThatCannotLoadItsGroups_IsNotHealthy) {
  serve_all_well();
  broker_.serve(ApiKey::kListGroups, 0, 5, [](int16_t version, wire::Reader&, wire::Writer& out) {
    wire::ListGroupsResponse response;
    response.error_code = wire::ErrorCode::kCoordinatorNotAvailable;
    response.encode(out, version);
    return true;
  });
  const Json json = run();
  EXPECT_EQ(json["failed_coordinators"], Json::array({1}));
  EXPECT_EQ(remarks_, "cluster: brokers that cannot serve their consumer groups or transactions: 1\n");
}

TEST_F(ClusterHealth, FullDisk_IsNotHealthy) {
  serve_topic({1, 2, 3});
  serve_min_isr();
  serve_brokers({});
  serve_disk(0);
  const Json json = run();
  EXPECT_EQ(json["healthy"], false);
  EXPECT_EQ(json["log_dirs"][0]["state"], "FULL");
  EXPECT_EQ(remarks_, "cluster: full log directories: 1\n");
}

TEST_F(ClusterHealth, TwoLostZones_MeanThatWritesFail) {
  serve_topic({1});
  serve_min_isr();
  serve_brokers({2, 3});
  serve_disk(int64_t{1} << 39);
  const Json json = run();
  EXPECT_EQ(json["lost_racks"], (Json{"b", "c"}));
  EXPECT_EQ(json["offline_brokers"], (Json{2, 3}));
  EXPECT_EQ(json["spare_racks"], 0);
  EXPECT_EQ(json["partitions"][0]["state"], "UNDER-MIN-ISR");
  EXPECT_EQ(remarks_,
            "cluster: the brokers 2,3 do not respond, partitions that reject writes with acks=all: 1\n");
}

// Brokers that serve neither DescribeCluster nor sizes of disks.
TEST_F(ClusterHealth, OldBroker_IsAskedForLess) {
  serve_topic({1, 2});
  serve_min_isr();
  serve_disk(-1);
  const Json json = run();
  EXPECT_EQ(json["offline_brokers"], (Json{2, 3}));
  EXPECT_EQ(json["partitions"][0]["state"], "UNDER-REPLICATED");
}

}  // namespace
}  // namespace tributary::ops
