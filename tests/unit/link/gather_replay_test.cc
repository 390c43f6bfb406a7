// A replay, and a flow that begins at a time, select records by their own timestamps.
#include "gather_support.h"
#include "tributary/link/placement.h"

namespace tributary::link {
namespace {

using storage::test::kNow;
using test::Kind;
using testing::ElementsAre;
using testing::IsEmpty;

class GatherReplayTest : public test::GatherFixture {
 protected:
  // One batch. Each key is its record's time, in milliseconds from now.
  void put(const std::vector<int>& times, size_t padding = 0) {
    wire::BatchBuilder builder({});
    for (const int time : times)
      builder.append(kNow + time, as_bytes(std::to_string(time)), as_bytes(std::string(padding, 'v')));
    source_.append(builder.build());
  }
  static FlowDefinition replay(Offset start, Offset end, const TimeSpan& times = {}) {
    FlowDefinition flow;
    flow.lost = Lost::kGap;
    flow.replay = {.topic_id = {}, .offsets = {{0, {start, end}}}, .times = times, .placement = {}};
    return flow;
  }
  // A new leader takes over after each batch.
  GatherSource& copy_in_terms(const FlowDefinition& flow, Offset at_time = -1) {
    for (int terms = 0; terms < 20; ++terms) {
      lead();
      GatherSource& target = add("t", flow);
      const Offset before = target.next();
      for (int fetches = 0; fetches < 2 && target.next() == before;
           ++fetches)  // the first one may only compare
        if (settle(source_, target, target.begin(), at_time).kind == Kind::kFetch) fetch(source_, target, 1);
      now_ += 10'000;
      flush();
    }
    lead();
    return add("t", flow);
  }

  test::Source source_;
};

TEST_F(GatherReplayTest, Span_HasLateRecordsAndNoOthers) {
  put({10, 900, 11});
  put({5, 12}, 10'000);
  put({30});
  put({13, 20});
  put({14});
  const GatherSource& target = copy_in_terms(replay(0, 8, {kNow + 10, kNow + 20}));
  EXPECT_THAT(keys(), ElementsAre("10", "11", "12", "13"));
  EXPECT_EQ(target.state(), GatherState::kDone);
  EXPECT_EQ(target.unread(), "");
}

TEST_F(GatherReplayTest, OpenTransaction_CountsAsLag) {
  put({1});
  source_.append(test::batch_of(
      "open",
      {.producer_id = ProducerId{7}, .producer_epoch = 0, .base_sequence = 0, .transactional = true}));
  GatherSource& target = add("t", replay(0, 2));
  catch_up(source_, target);
  EXPECT_EQ(target.state(), GatherState::kGathering);
  EXPECT_EQ(target.source_end() - target.next(), 1);
  source_.mark(7, false);
  EXPECT_EQ(catch_up(source_, target).kind, Kind::kDone);
  EXPECT_THAT(keys(), ElementsAre("1", "open"));
}

TEST_F(GatherReplayTest, DeletedOffsets_AreStillCountedByTheNextLeader) {
  for (const int time : {0, 1, 2, 3}) put({time});
  ASSERT_TRUE(source_.log().advance_start_offset(3, 4));
  const GatherSource& target = copy_in_terms(replay(1, 4));
  EXPECT_THAT(keys(), ElementsAre("3"));
  EXPECT_EQ(target.lost_offsets(), 2u);
  EXPECT_EQ(target.unread(), "2 offsets were deleted before they were read");

  lead();
  GatherSource& again = add("t", replay(3, 4));
  again.know({.start = {}, .rewind = {5, {}}, .origins = {}});
  EXPECT_EQ(catch_up(source_, again).kind, Kind::kDone);
  EXPECT_EQ(again.lost_offsets(), 0u) << "it is another replay";
}

TEST_F(GatherReplayTest, DeletionBeyondTheEnd_CountsOnlyTheOffsetsOfTheReplay) {
  for (const int time : {0, 1, 2, 3}) put({time});
  ASSERT_TRUE(source_.log().advance_start_offset(3, 4));
  const GatherSource& target = copy_in_terms(replay(0, 2));
  EXPECT_EQ(target.state(), GatherState::kDone);
  EXPECT_EQ(target.lost_offsets(), 2u);
  EXPECT_THAT(keys(), IsEmpty());
}

TEST_F(GatherReplayTest, Spread_KeepsOnlyTheRecordsOfThisPartition) {
  FlowDefinition flow = replay(0, 30);
  flow.replay->placement = {.partitions = 3, .otherwise = PartitionBy::kCrc32};
  test::Texts own;
  for (int time = 0; time < 30; ++time) {
    if (time % 10 == 0) put({time, time + 1, time + 2, time + 3, time + 4}, 10'000);
    if (time % 10 == 5) put({time, time + 1, time + 2, time + 3, time + 4});
    const std::string key = std::to_string(time);
    if (partition_of_key(as_bytes(key), PartitionBy::kCrc32, 3) == partition_->name().partition)
      own.push_back(key);
  }
  EXPECT_EQ(copy_in_terms(flow).state(), GatherState::kDone);
  EXPECT_EQ(keys(), own);
  EXPECT_THAT(own.size(), testing::AllOf(testing::Gt(0u), testing::Lt(30u)));
}

TEST_F(GatherReplayTest, StartAtATime_SkipsTheOlderRecordsThatExistThen) {
  put({1, 900, 2});
  put({3, 4}, 10'000);
  put({10, 5});
  const FlowDefinition flow = test::from({StartAt::Kind::kTime, kNow + 10});
  copy_in_terms(flow, 1);
  put({6});
  copy_in_terms(flow, 1);
  EXPECT_THAT(keys(), ElementsAre("900", "10", "6"));
}

TEST_F(GatherReplayTest, FlowWithAnEnd_SaysWhatItHasNotRead) {
  put({1, 900, 2});
  FlowDefinition flow;
  flow.end = kNow + 10;
  EXPECT_EQ(copy_in_terms(flow, 1).unread(), "offsets from 1 on are not read, whatever their timestamps are");
}

}  // namespace
}  // namespace tributary::link
