#include "transactions/producer_ids.h"

#include <gtest/gtest.h>

#include <set>

namespace tributary::broker {
namespace {

// Counts from 0, as Apache Kafka's controllers do.
class CountingController final : public ControllerAccess {
 public:
  void create_topics(wire::CreateTopicsRequest, TopicsMade) override { ADD_FAILURE(); }
  void create_partitions(wire::CreatePartitionsRequest, PartitionsMade) override { ADD_FAILURE(); }
  void alter_configs(wire::IncrementalAlterConfigsRequest, ConfigsAltered) override { ADD_FAILURE(); }
  void allocate_producer_ids(IdsGiven done) override {
    done(ProducerIdBlock{std::exchange(next_, next_ + 10), 10});
  }

 private:
  int64_t next_ = 0;
};

TEST(ProducerIds, ClusterThatIsMadeAgainUnderItsId_AssignsOtherIds) {
  Random random(1);
  std::set<int64_t> ids;
  for (int cluster = 0; cluster < 2; ++cluster) {
    CountingController controller;
    for (int broker = 0; broker < 3; ++broker) {
      ProducerIds source(controller, "cluster", Uuid::generate(random));
      for (int i = 0; i < 25; ++i) source.next([&](Result<int64_t> id) { ids.insert(id.value()); });
    }
  }
  EXPECT_EQ(ids.size(), 150u);
  EXPECT_GE(*ids.begin(), int64_t{1} << 52);
  EXPECT_LT(*ids.rbegin(), int64_t{1} << 53);
}

}  // namespace
}  // namespace tributary::broker
