#include "tributary/control/readiness.h"

#include "test_cluster.h"

namespace tributary::control {
namespace {

class ReadinessTest : public testing::Test {
 protected:
  void SetUp() override {
    for (const int32_t id : {1, 2, 3}) ASSERT_TRUE(cluster_.apply(broker_record(id)));
    ASSERT_TRUE(cluster_.apply(topic_record("t", test_id(1))));
  }
  // A partition of brokers 1, 2 and 3 that broker 1 leads.
  void add(int32_t index, std::vector<int32_t> isr, int32_t leader = 1, std::vector<int32_t> adding = {}) {
    auto record = partition(test_id(1), index, {1, 2, 3});
    record.isr = std::move(isr);
    record.leader = leader;
    record.adding_replicas = std::move(adding);
    ASSERT_TRUE(cluster_.apply(record));
  }
  std::string missing(int32_t broker, int64_t waited_ms = 0) {
    return missing_replicas(*cluster_.image(), NodeId{broker}, true, waited_ms);
  }

  Replay cluster_;
};

TEST_F(ReadinessTest, ReplicaOutOfSync_Counts) {
  add(0, {1, 2, 3});
  add(1, {1, 2});
  add(2, {1});
  EXPECT_EQ(missing(1), "");
  EXPECT_EQ(missing(2), "1 replica(s) not in sync yet");
  EXPECT_EQ(missing(3), "2 replica(s) not in sync yet");
  EXPECT_EQ(missing(4), "") << "it has no replicas";
}

TEST_F(ReadinessTest, ReplicaThatCannotComeSoon_DoesNotCount) {
  add(0, {1}, -1);
  add(1, {1, 2}, 1, {3});
  EXPECT_EQ(missing(2, 300'000), "");
  EXPECT_EQ(missing(3, 300'000), "");
  EXPECT_TRUE(missing(2, 299'999).starts_with("1 of its partitions have no leader"));
}

}  // namespace
}  // namespace tributary::control
