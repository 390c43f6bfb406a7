#include "tributary/ops/quorum_verbs.h"

#include "fake_broker.h"
#include "tributary/wire/messages/describe_quorum.h"

namespace tributary::ops {
namespace {

using wire::ApiKey;

// Broker 1 is one of three controllers and finds no majority: 2 answers it, 3 does not.
class QuorumWithoutLeader : public testing::Test {
 protected:
  QuorumWithoutLeader() {
    broker_.serve(ApiKey::kDescribeQuorum, 0, 2, [](int16_t version, wire::Reader&, wire::Writer& out) {
      wire::DescribeQuorumResponse response;
      auto& log = response.topics.emplace_back().partitions.emplace_back();
      log.leader_id = -1;
      log.current_voters.resize(3);
      for (int32_t id = 1; id <= 3; ++id) {
        auto& voter = log.current_voters[static_cast<size_t>(id - 1)];
        voter.replica_id = id;
        voter.log_end_offset = id == 1 ? 7 : -1;
        voter.last_fetch_timestamp = id == 3 ? -1 : 1000 - 100 * id;
      }
      response.encode(out, version);
      return true;
    });
    broker_.start();
    open_session(session_, broker_);
  }

  test::FakeBroker broker_;
  Session session_;
};

TEST_F(QuorumWithoutLeader, Describe_ShowsWhoIsMissing) {
  const auto described = quorum_describe(session_, {});
  ASSERT_TRUE(described);
  EXPECT_TRUE(test::remarks_of(session_).starts_with("there is no active controller"))
      << test::remarks_of(session_);
  const Json quorum = to_json(*described);
  EXPECT_EQ(quorum["leader"], nullptr);
  ASSERT_EQ(quorum["nodes"].size(), 3U);
  EXPECT_EQ(quorum["nodes"][0]["end_offset"], 7);
  EXPECT_EQ(quorum["nodes"][1]["silent_ms"], 100);
  EXPECT_EQ(quorum["nodes"][1]["end_offset"], nullptr);
  EXPECT_EQ(quorum["nodes"][2]["silent_ms"], nullptr);
}

TEST_F(QuorumWithoutLeader, Changes_AreNotTried) {
  const auto removed = quorum_remove(session_, {.node = 3, .directory_id = ""});
  ASSERT_FALSE(removed);
  EXPECT_EQ(removed.error().message, "there is no active controller; see: tributary quorum describe");
  EXPECT_FALSE(quorum_add(session_, {.node = 4, .address = "127.0.0.1:9093"}));
}

}  // namespace
}  // namespace tributary::ops
