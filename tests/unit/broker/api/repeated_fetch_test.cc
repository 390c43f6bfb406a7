// A connection keeps the partitions of a fetch without a session. A client must not be able to tell.
#include <fmt/ranges.h>

#include "running_broker.h"
#include "tributary/base/random.h"
#include "tributary/wire/messages/delete_records.h"

namespace tributary::broker::test {
namespace {

class RepeatedFetch : public BrokerTest {
 protected:
  static constexpr int32_t kPartitions = 5;
  struct Asked {
    size_t topic;
    int32_t partition;
    int64_t offset = 0;
  };

  void SetUp() override {
    topics_ = {create_topic(writer_, "a", kPartitions), create_topic(writer_, "b", kPartitions)};
    for (size_t topic = 0; topic < topics_.size(); ++topic) {
      for (int32_t partition = 0; partition < kPartitions; ++partition) asked_.push_back({topic, partition});
    }
  }

  wire::FetchRequest request(const FetchSpec& spec) const {
    auto made = empty_fetch(spec);
    for (const Asked& one : asked_)
      add_partition(made, topics_[one.topic], {.offset = one.offset, .partition = one.partition});
    return made;
  }

  static std::set<std::string> contents(const Reply<wire::FetchResponse>& reply) {
    std::set<std::string> lines;
    for (const auto& topic : reply->responses) {
      for (const auto& one : topic.partitions) {
        const std::string line =
            fmt::format("{}-{}: error {}, {} to {}, stable {}, {}, batches {}", topic.topic,
                        one.partition_index, static_cast<int>(one.error_code), one.log_start_offset,
                        one.high_watermark, one.last_stable_offset, one.aborted_transactions.has_value(),
                        base_offsets(one.records.value_or(ByteView{})));
        EXPECT_TRUE(lines.insert(line).second) << line;
      }
    }
    return lines;
  }

  void go_on_behind(const Reply<wire::FetchResponse>& reply) {
    for (const auto& topic : reply->responses) {
      for (const auto& one : topic.partitions) {
        for (Asked& asked : asked_) {
          if (topics_[asked.topic].name == topic.topic && asked.partition == one.partition_index)
            asked.offset = std::max<int64_t>(one.high_watermark, 0);
        }
      }
    }
  }

  void trim(const Asked& one) {
    wire::DeleteRecordsRequest trimming;
    trimming.topics.emplace_back().name = topics_[one.topic].name;
    trimming.topics[0].partitions.push_back({one.partition, -1, {}});
    ASSERT_TRUE(writer_.call<wire::DeleteRecordsResponse>(trimming, 2));
  }

  void change_something(Random& random) {
    Asked& one = asked_[random.below(asked_.size())];
    if (random.one_in(2))
      produce(writer_, topics_[one.topic], {.value_size = random.one_in(8) ? 20'000u : 100u}, one.partition);
    if (random.one_in(3)) std::ranges::rotate(asked_, asked_.begin() + 1);
    if (random.one_in(30)) one.offset += random.one_in(2) ? -1 : 1;
    if (random.one_in(40)) trim(one);
    if (random.one_in(40)) std::swap(one, asked_.front());
    if (random.one_in(60)) one = {random.below(2), static_cast<int32_t>(random.below(kPartitions + 1))};
  }

  RunningBroker broker_{with()};
  Client writer_ = broker_.client(), reader_ = broker_.client();
  std::vector<Topic> topics_;
  std::vector<Asked> asked_;
};
TRIBUTARY_ON_SHARDS(RepeatedFetch);

TEST_P(RepeatedFetch, RandomChanges_AreAnsweredAsOnANewConnection) {
  Random random(static_cast<uint64_t>(GetParam()));
  for (int step = 0; step < 1200; ++step) {
    change_something(random);
    const auto isolation = static_cast<int8_t>(step / 100 % 2);
    const auto kept =
        reader_.call<wire::FetchResponse>(request({.max_wait_ms = 1, .isolation = isolation}), 12);
    const auto fresh = broker_.client().call<wire::FetchResponse>(request({.isolation = isolation}), 12);
    ASSERT_TRUE(kept && fresh);
    ASSERT_EQ(contents(kept), contents(fresh)) << "step " << step;
    if (!random.one_in(5)) go_on_behind(kept);
  }
}

TEST_P(RepeatedFetch, RecordInAnyPartition_EndsTheWait) {
  for (size_t turn = 0; turn < 3 * asked_.size(); ++turn) {
    const Asked& one = asked_[turn % asked_.size()];
    const auto waiting = request({.max_wait_ms = 600'000});
    if (turn % 3 == 0) produce(writer_, topics_[one.topic], BatchSpec{}, one.partition);
    reader_.send(waiting, 12);
    if (turn % 3 != 0) produce(writer_, topics_[one.topic], BatchSpec{}, one.partition);
    const auto reply = reader_.receive<wire::FetchResponse>(12);
    ASSERT_TRUE(reply);
    go_on_behind(reply);
    ASSERT_EQ(one.offset, static_cast<int64_t>(turn / asked_.size() + 1));
  }
}

TEST_P(RepeatedFetch, TopicDeletedBetweenTwoFetches_IsAnError) {
  const auto again = request({.max_wait_ms = 1});
  for (int turn = 0; turn < 2; ++turn) ASSERT_TRUE(reader_.call<wire::FetchResponse>(again, 12));
  ASSERT_TRUE(writer_.call<wire::DeleteTopicsResponse>(delete_request("a"), 6));
  const auto reply = reader_.call<wire::FetchResponse>(again, 12);
  EXPECT_EQ(reply->responses.at(0).partitions.at(0).error_code, ErrorCode::kUnknownTopicOrPartition);
}

}  // namespace
}  // namespace tributary::broker::test
