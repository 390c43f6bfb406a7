#include "broker/replication/leader_hints.h"

#include "tributary/wire/messages/produce.h"
#include "unit/control/test_cluster.h"

namespace tributary::broker {
namespace {

using control::Replay;
using control::test_id;

const Uuid kTopic = test_id(1);

void add_broker(Replay& replay, int32_t id, bool fenced = false) {
  auto record = control::broker_record(id, "r1", fenced);
  for (const std::string_view listener : {"INSIDE", "OUTSIDE"}) {
    auto& endpoint = record.end_points.emplace_back();
    endpoint.name = listener;
    endpoint.host = listener == "INSIDE" ? "10.0.0.1" : "kafka.example";
    endpoint.port = static_cast<uint16_t>(9000 + id);
  }
  ASSERT_TRUE(replay.apply(record));
}

class LeaderHints : public testing::Test {
 protected:
  void SetUp() override {
    add_broker(replay_, 2);
    add_broker(replay_, 3, true);
    ASSERT_TRUE(replay_.apply(control::topic_record("t", kTopic)));
    for (int32_t i = 0; i < 3; ++i) {
      auto record = control::partition(kTopic, i, {i == 2 ? 3 : 2});
      record.leader_epoch = 7 + i;
      ASSERT_TRUE(replay_.apply(record));
    }
    image_ = replay_.image();
  }
  wire::ProduceResponse::LeaderIdAndEpoch hint(int32_t index) {
    wire::ProduceResponse::PartitionProduceResponse answer;
    add_leader_hint(response_, answer, *image_, image_->find_topic(kTopic), index, "OUTSIDE");
    return answer.current_leader;
  }

  Replay replay_;
  control::ImagePtr image_;
  wire::ProduceResponse response_;
};

TEST_F(LeaderHints, LeaderWithItsAddressOnTheClientsListener_OnceForAllPartitions) {
  EXPECT_EQ(hint(0).leader_id, 2);
  EXPECT_EQ(hint(1).leader_epoch, 8);
  ASSERT_EQ(response_.node_endpoints.size(), 1u);
  const auto& node = response_.node_endpoints.front();
  EXPECT_EQ(node.node_id, 2);
  EXPECT_EQ(node.host, "kafka.example");
  EXPECT_EQ(node.port, 9002);
  EXPECT_EQ(node.rack, "r1");
}

TEST_F(LeaderHints, WhoCannotBeReachedHasNoAddress_AndWhatIsNotThereNoLeader) {
  EXPECT_EQ(hint(2).leader_id, 3);
  EXPECT_EQ(hint(3).leader_id, -1);
  EXPECT_TRUE(response_.node_endpoints.empty());
}

}  // namespace
}  // namespace tributary::broker
