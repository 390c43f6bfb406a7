#include "tributary/link/group_offsets.h"

#include <gmock/gmock.h>

#include "unit/control/test_cluster.h"

namespace tributary::link {
namespace {

using control::test_id;
using testing::ElementsAre;
using testing::IsEmpty;
using testing::SizeIs;

// Partitions 0 and 1 of "bids" fold into one here.
class GroupOffsetsTest : public testing::Test {
 protected:
  void SetUp() override {
    Feed feed{0, "bids", test_id(1), 0, NodeId{7}, LeaderEpoch{1}, test_id(50), 0};
    Feed other = feed;
    other.partition = 1;
    offsets_.follow(std::vector{other, feed});
  }
  static Committed::One at(int32_t partition, Offset offset) { return {"g", "bids", partition, offset, "m"}; }
  std::vector<GroupOffset> take(std::vector<Committed::One> all) {
    return offsets_.take({std::move(all), {}});
  }
  // Where the sources are here, the first at `here`, the others far behind it.
  static GroupOffset translated(GroupOffset offset, Offset here, bool settled = true) {
    for (SourceOffset& source : offset.sources) {
      source.here = std::exchange(here, here + 1000);
      source.settled = settled;
    }
    return offset;
  }
  // It stands at `there`, which is `here`, and that was committed.
  void known(Offset there, Offset here, bool settled = true) {
    offsets_.remember(translated(take({at(0, there)}).at(0), here, settled));
  }
  bool is_due(const GroupOffset& offset, Offset committed, bool is_copied = false) const {
    Committed::One present = at(0, committed);
    present.is_copied = is_copied;
    return offsets_.is_due(offset, committed < 0 ? nullptr : &present);
  }

  GroupOffsets offsets_;
};

TEST_F(GroupOffsetsTest, LinkThatNamesNoGroups_ChangesOnlyWhatALinkHasCommitted) {
  offsets_ = GroupOffsets(false);
  offsets_.follow(std::vector{Feed{0, "bids", test_id(1), 0, NodeId{7}, LeaderEpoch{1}, test_id(50), 0}});
  const GroupOffset offset = translated(take({at(0, 5)}).at(0), 5);
  EXPECT_TRUE(is_due(offset, -1));
  for (const Offset committed : {4, 6}) {
    EXPECT_FALSE(is_due(offset, committed));
    EXPECT_TRUE(is_due(offset, committed, true));
  }
}

TEST_F(GroupOffsetsTest, SourcesOfOnePartition_GoOnWhereTheFirstOfThemHasTo) {
  const auto taken = take({at(1, 20), at(0, 10), at(2, 30), {"g", "others", 0, 40, ""}});
  ASSERT_THAT(taken, SizeIs(1));
  ASSERT_THAT(taken[0].sources, SizeIs(2));
  EXPECT_EQ(taken[0].sources[0].there, 10);
  EXPECT_EQ(taken[0].sources[1].there, 20);
  const GroupOffset offset = translated(taken[0], 5);
  EXPECT_EQ(offset.least().here, 5);
  EXPECT_EQ(offset.least().metadata, "m");
  EXPECT_TRUE(offsets_.has_moved(offset));
}

TEST_F(GroupOffsetsTest, SourceThatCannotBeTranslatedYet_HoldsTheGroupBack) {
  GroupOffset offset = translated(take({at(0, 10), at(1, 20)}).at(0), 5);
  offset.sources[1].here = -1;
  EXPECT_FALSE(offsets_.has_moved(offset));
}

TEST_F(GroupOffsetsTest, WhatStandsWhereItStood_IsNotTakenAgain) {
  known(10, 5);
  EXPECT_THAT(take({at(0, 10)}), IsEmpty());
  EXPECT_THAT(take({at(0, 11)}), SizeIs(1));
  known(11, 6, false);
  EXPECT_THAT(take({at(0, 11)}), SizeIs(1)) << "it may stand elsewhere when more is copied";
}

TEST_F(GroupOffsetsTest, MovedThereAndNotHere_IsSettledWithoutACommit) {
  known(10, 5);
  EXPECT_FALSE(offsets_.has_moved(translated(take({at(0, 11)}).at(0), 5)));
  EXPECT_THAT(take({at(0, 11)}), IsEmpty());
}

TEST_F(GroupOffsetsTest, NewGroup_OnlyGoesForwards) {
  const GroupOffset offset = translated(take({at(0, 10)}).at(0), 5);
  EXPECT_TRUE(is_due(offset, -1));
  EXPECT_TRUE(is_due(offset, 4));
  EXPECT_FALSE(is_due(offset, 5));
  EXPECT_FALSE(is_due(offset, 6));
}

TEST_F(GroupOffsetsTest, GoesBackWithItsSource_UnlessItWasMovedHere) {
  known(10, 5);
  const GroupOffset back = translated(take({at(0, 8)}).at(0), 3);
  EXPECT_TRUE(is_due(back, 5));
  EXPECT_FALSE(is_due(back, 7)) << "a consumer here went on";
  const GroupOffset on = translated(take({at(0, 12)}).at(0), 3);
  EXPECT_FALSE(is_due(on, 5)) << "its source went forwards";
}

TEST_F(GroupOffsetsTest, GroupThatHasGone_IsForgotten) {
  known(10, 5);
  offsets_.forget_others();
  EXPECT_THAT(take({at(0, 10)}), IsEmpty());
  offsets_.forget_others();
  offsets_.forget_others();
  EXPECT_THAT(take({at(0, 10)}), SizeIs(1));
}

TEST_F(GroupOffsetsTest, StartOffsetOfAShareGroup_IsNotRefreshed) {
  wire::DescribeShareGroupOffsetsResponse answer;
  answer.groups.push_back({.group_id = "g", .topics = {{.topic_name = "bids"}}});
  answer.groups[0].topics[0].partitions = {
      {.partition_index = 0, .start_offset = 10},
      {.partition_index = 1, .start_offset = -1},
      {.partition_index = 2, .error_code = wire::ErrorCode::kCoordinatorNotAvailable}};
  const Committed starts = read_starts(answer);
  EXPECT_THAT(starts.offsets, SizeIs(1));
  EXPECT_THAT(starts.refused, SizeIs(1));
  offsets_.begin_round(true);
  const GroupOffset offset = translated(offsets_.take(starts).at(0), 10);
  EXPECT_TRUE(is_due(offset, 9));
  EXPECT_FALSE(is_due(offset, 10));
}

TEST(CommittedTest, AnswersOfAllVersions_SayTheSame) {
  const std::vector<std::string> groups = {"a", "b"};
  const auto request = ask_committed(groups);
  EXPECT_EQ(request.group_id, "a");
  EXPECT_THAT(request.groups, SizeIs(2));

  wire::OffsetFetchResponse old;
  auto& topic = old.topics.emplace_back();
  topic.name = "t";
  topic.partitions.push_back({3, 17, -1, "m", wire::ErrorCode::kNone, {}});
  topic.partitions.push_back({4, -1, -1, "", wire::ErrorCode::kNone, {}});
  wire::OffsetFetchResponse current;
  auto& group = current.groups.emplace_back();
  group.group_id = "a";
  auto& its = group.topics.emplace_back();
  its.name = "t";
  its.partitions.push_back({3, 17, -1, "m", wire::ErrorCode::kNone, {}});
  its.partitions.push_back({5, -1, -1, "", wire::ErrorCode::kUnknownTopicOrPartition, {}});
  for (const auto* answer : {&old, &current}) {
    const Committed committed = read_committed(*answer, "a");
    ASSERT_THAT(committed.offsets, SizeIs(1));
    const Committed::One& one = committed.offsets[0];
    EXPECT_EQ(std::tie(one.group, one.topic, one.metadata), std::tuple("a", "t", "m"));
    EXPECT_EQ(one.partition, 3);
    EXPECT_EQ(one.offset, 17);
  }
  EXPECT_THAT(read_committed(current, "a").refused,
              ElementsAre(std::pair(std::string_view("a"), wire::ErrorCode::kUnknownTopicOrPartition)));
}

}  // namespace
}  // namespace tributary::link
