// Batches that are validated off their shard keep their order, and get the same answers as all others.
#include "api/validation_queue.h"

#include "running_broker.h"

namespace tributary::broker::test {
namespace {

using testing::ElementsAre;

constexpr size_t kCostlySize = 100'000;

TEST(ValidationQueueCost, OnlyLargeBatchesWithCompressionAreCostly) {
  const storage::LogConfig keeps, gzips{.codec = wire::Codec::kGzip};
  EXPECT_TRUE(ValidationQueue::is_costly(make_batch({.value_size = kCostlySize}), gzips));
  EXPECT_FALSE(ValidationQueue::is_costly(make_batch({.value_size = kCostlySize}), keeps));
  EXPECT_FALSE(ValidationQueue::is_costly(make_batch(), gzips));
  EXPECT_TRUE(
      ValidationQueue::is_costly(make_batch({.records = 50'000, .codec = wire::Codec::kSnappy}), keeps));
  EXPECT_FALSE(ValidationQueue::is_costly(std::vector<uint8_t>(kCostlySize, 9), gzips));
}

TEST(ValidationQueueOrder, ResultsWaitOnlyForEarlierOnesOfTheirPartition) {
  net::WorkerPool pool(1);
  std::vector<net::Work> finished;
  ValidationQueue queue(pool, pool, [&](net::Work work) { finished.push_back(std::move(work)); });
  std::vector<std::string> order;
  const auto note = [&](const std::string& name) {
    return [&order, name](const storage::Validation& result) {
      order.push_back(result ? name : name + " refused");
    };
  };
  const ValidationQueue::Key one{{}, 1}, other{{}, 2};
  auto first = make_batch(), second = make_batch(), third = make_batch();
  constexpr TimestampMs kNow = 1'700'000'000'000;
  queue.add(one, first, {}, nullptr, kNow, note("first"));
  queue.add(one, second, {}, nullptr, kNow, note("second"));
  queue.add_refused(one, {ErrorCode::kNotLeaderOrFollower, {}, {}}, note("last"));
  queue.add(other, third, {}, nullptr, kNow, note("other"));
  pool.join();
  ASSERT_EQ(finished.size(), 3u);
  finished[1]();
  finished[2]();
  EXPECT_THAT(order, ElementsAre("other"));
  EXPECT_TRUE(queue.has(one) && !queue.has(other));
  finished[0]();
  EXPECT_THAT(order, ElementsAre("other", "first", "second", "last refused"));
  EXPECT_FALSE(queue.has(one));
}

class Recompression : public BrokerTest {
 protected:
  void send(const BatchSpec& spec, int32_t partition) {
    client_.send(produce_request(topic_, partition, make_batch(spec)), 12);
  }
  Produced answer() { return outcome_of(client_.receive<wire::ProduceResponse>(12)); }

  static constexpr int32_t kPartitions = 3;
  RunningBroker broker_{with({})};
  Client client_ = broker_.client();
  Topic topic_ = create_topic(client_, "packed", kPartitions, {{"compression.type", "gzip"}});
};

TRIBUTARY_ON_SHARDS(Recompression);

TEST_P(Recompression, SmallBatches_DoNotOvertakeLargeOnes) {
  constexpr int32_t kBatches = 30;
  for (int32_t partition = 0; partition < kPartitions; ++partition) {
    for (int32_t i = 0; i < kBatches; ++i)
      send({.value_size = i % 3 == 0 ? kCostlySize : 10, .producer_id = 7, .sequence = i}, partition);
    for (int32_t i = 0; i < kBatches; ++i) {
      const Produced produced = answer();
      EXPECT_EQ(produced.error, ErrorCode::kNone) << produced.message;
      EXPECT_EQ(produced.base_offset, i);
    }
    const auto reply = client_.call<wire::FetchResponse>(fetch_request(topic_, {.partition = partition}), 12);
    ASSERT_NE(only_partition(reply), nullptr);
    const auto stored = wire::BatchView::parse(*only_partition(reply)->records);
    EXPECT_TRUE(stored && stored->crc_matches() &&
                stored->codec_id() == static_cast<int>(wire::Codec::kGzip));
  }
}

TEST_P(Recompression, DamagedBatch_IsRefusedAndTheNextOneIsTaken) {
  auto damaged = make_batch({.value_size = kCostlySize});
  damaged.back() ^= 1;
  client_.send(produce_request(topic_, 0, damaged), 12);
  send({}, 0);
  EXPECT_EQ(answer().error, ErrorCode::kCorruptMessage);
  EXPECT_EQ(answer().base_offset, 0);
}

TEST_P(Recompression, RepeatedBatch_IsWrittenOnce) {
  for (const int32_t sequence : {0, 0, 1})
    send({.value_size = kCostlySize, .producer_id = 7, .sequence = sequence}, 0);
  for (const int64_t offset : {0, 0, 1}) EXPECT_EQ(answer().base_offset, offset);
}

TEST_P(Recompression, TopicDeletedMeanwhile_EveryBatchGetsAnAnswer) {
  constexpr int kBatches = 40;
  for (int i = 0; i < kBatches; ++i) send({.records = 20'000}, i % kPartitions);
  ASSERT_TRUE(broker_.client().call<wire::DeleteTopicsResponse>(delete_request(topic_.name), 6));
  for (int i = 0; i < kBatches; ++i) {
    EXPECT_THAT(answer().error, testing::AnyOf(ErrorCode::kNone, ErrorCode::kNotLeaderOrFollower,
                                               ErrorCode::kUnknownTopicOrPartition));
  }
}

}  // namespace
}  // namespace tributary::broker::test
