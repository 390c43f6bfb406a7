// Each complete hour with files gets _SUCCESS, and no hour gets it early.
#include "tributary/archive/hour_marks.h"

#include "hourly_test.h"

namespace tributary::archive::test {
namespace {

using HourMarksTest = HourlyTest;
using Hours = std::vector<std::string>;

HourlyProgress idle_at(TimestampMs now, uint64_t notes_version = 0) {
  return {now, now, INT64_MAX, notes_version};
}

TEST_F(HourMarksTest, EarlierHours_AreMarkedIfTheyHaveFiles) {
  const HourlyTopic topic = create();
  HourMarks marks(target_, topic, oclock(14, 20));
  upload(topic, {0, 1}, 5);
  upload(topic, {1, 2}, oclock(9));
  upload(topic, {2, 3}, oclock(11));
  ASSERT_TRUE(write(topic, oclock(14, 20)));
  ASSERT_TRUE(marks.advance({0, oclock(14, 20)}, oclock(14, 20)));
  EXPECT_EQ(marked(), Hours{}) << "another partition has a backlog";
  ASSERT_TRUE(marks.advance(idle_at(oclock(14, 21)), oclock(14, 21)));
  EXPECT_EQ(marked(), (Hours{"1970/01/01/00", "09", "11", "13"}));
  EXPECT_FALSE(marks.is_waiting(oclock(15, 9)));
  EXPECT_TRUE(marks.is_waiting(oclock(15, 10)));

  const int puts = store_.puts();
  ASSERT_TRUE(HourMarks(target_, topic, oclock(14, 30)).advance(idle_at(oclock(14, 30)), oclock(14, 30)));
  EXPECT_EQ(store_.puts(), puts) << "the next leader has nothing to do";
}

TEST_F(HourMarksTest, LateRecords_WaitForThoseOfOtherPartitions) {
  const HourlyTopic topic = create();
  HourMarks marks(target_, topic, oclock(14, 20));
  ASSERT_TRUE(marks.advance(idle_at(oclock(14, 20)), oclock(14, 20)));
  upload(topic, {0, 1}, oclock(9));
  ASSERT_TRUE(write(topic, oclock(14, 30)));
  ASSERT_TRUE(marks.advance({oclock(14, 25), oclock(14, 25), INT64_MAX, 1}, oclock(14, 30)));
  EXPECT_EQ(marked(), Hours{"13"}) << "some are not uploaded yet";
  ASSERT_TRUE(marks.advance({oclock(14, 25), oclock(14, 31), oclock(9, 30), 1}, oclock(14, 31)));
  EXPECT_EQ(marked(), Hours{"13"}) << "some wait for their files";
  ASSERT_TRUE(marks.advance({oclock(14, 25), oclock(14, 32), oclock(14, 25), 1}, oclock(14, 32)));
  EXPECT_EQ(marked(), (Hours{"09", "13"})) << "only records of this hour wait";
}

TEST_F(HourMarksTest, HoursThatWillHaveTheirTurn_GetNoNotes) {
  const HourlyTopic topic = create();
  HourMarks marks(target_, topic, oclock(14, 20));
  ASSERT_TRUE(marks.advance(idle_at(oclock(14, 20)), oclock(14, 20)));
  upload(topic, {0, 1}, oclock(14, 30));
  ASSERT_TRUE(write(topic, oclock(15, 10)));
  EXPECT_TRUE(read_filed_hours(store_, topic)->unmarked.empty());
  const int lists = store_.lists();
  ASSERT_TRUE(marks.advance(idle_at(oclock(15, 9)), oclock(15, 9)));
  EXPECT_EQ(store_.lists(), lists) << "a round without news asks nothing";
  ASSERT_TRUE(marks.advance(idle_at(oclock(16, 15)), oclock(16, 15)));
  EXPECT_EQ(marked(), (Hours{"13", "14", "15"}));
}

TEST_F(HourMarksTest, WaitingRecordFrom1970_DoesNotMoveTheFirstTurn) {
  HourMarks marks(target_, create(), oclock(14, 20));
  ASSERT_TRUE(marks.advance({10 * kMsPerHour, oclock(14, 20), 10 * kMsPerHour}, oclock(14, 20)));
  ASSERT_TRUE(marks.advance(idle_at(oclock(14, 21)), oclock(14, 21)));
  EXPECT_EQ(marked(), Hours{"13"});
}

TEST_F(HourMarksTest, FilesOfAnOlderVersion_AreFoundByTheirObjects) {
  const HourlyTopic topic = create();
  wire::BatchBuilder builder({.leader_epoch = LeaderEpoch{0}});
  for (const TimestampMs time : {TimestampMs{5}, oclock(3), oclock(6)})
    builder.append(time, std::nullopt, {});
  upload(topic.partition(0), {0, 3}, builder.build());
  upload(topic, {0, 1}, oclock(8), -1, 1);
  for (const int32_t partition : {0, 1}) ASSERT_TRUE(write(topic, oclock(12), partition));
  remove_keys_with("/filed/");
  ASSERT_TRUE(note_marked_until(store_, topic, oclock(13)));
  ASSERT_TRUE(HourMarks(target_, topic, oclock(14, 20)).advance(idle_at(oclock(14, 20)), oclock(14, 20)));
  EXPECT_EQ(marked(), (Hours{"1970/01/01/00", "03", "06", "08", "13"}));
}

TEST_F(HourMarksTest, HalfHourZone_IsMarkedAtItsOwnHours) {
  target_.options.zone = load_zone("Asia/Kolkata").value();
  HourMarks marks(target_, create(), oclock(8, 20));
  ASSERT_TRUE(marks.advance(idle_at(oclock(8, 39)), oclock(8, 39)));
  EXPECT_EQ(marked(), Hours{"12"});
  ASSERT_TRUE(marks.advance(idle_at(oclock(8, 40)), oclock(8, 40)));
  EXPECT_EQ(marked(), (Hours{"12", "13"}));
}

TEST_F(HourMarksTest, RestoredTopic_MarksTheHoursOfALostCluster) {
  const HourlyTopic old = create(), restored = create(old, "new");
  for (const HourlyTopic& topic : {old, restored}) {
    upload(topic, {0, 1}, oclock(9));
    ASSERT_TRUE(write(topic, oclock(14, 20)));
  }
  HourMarks marks(target_, restored, oclock(14, 20));
  marks.note_restoring(oclock(14, 30));
  ASSERT_TRUE(marks.advance(idle_at(oclock(14, 29)), oclock(14, 30)));
  EXPECT_EQ(marked(), Hours{});
  ASSERT_TRUE(marks.advance(idle_at(oclock(14, 31)), oclock(14, 31)));
  EXPECT_EQ(marked(), (Hours{"09", "13"}));
}

TEST_F(HourMarksTest, DeletedTopic_GetsItsLastFilesAndMarks) {
  const HourlyTopic topic = create();
  ASSERT_TRUE(HourMarks(target_, topic, oclock(14, 20)).advance(idle_at(oclock(14, 20)), oclock(14, 20)));
  upload(topic, {0, 1}, oclock(9));
  DeletedHourlyTopic deleted(target_, topic, oclock(14, 30));
  EXPECT_FALSE(deleted.advance({}, oclock(14, 30)).value());
  EXPECT_EQ(rows(), values_in({{0, 1}}));
  upload(topic, {0, 1}, oclock(14, 29), 1, 1);
  EXPECT_FALSE(deleted.advance({}, oclock(14, 40)).value());
  EXPECT_EQ(rows(), values_in({{0, 2}}));
  EXPECT_FALSE(deleted.advance(idle_at(oclock(14, 50)), oclock(15, 10)).value());
  EXPECT_EQ(marked(), (Hours{"09", "13"})) << "the next topic with this name is behind";
  EXPECT_FALSE(read_folder(store_, topic)->is_closed);
  EXPECT_TRUE(deleted.advance({}, oclock(15, 10)).value());
  EXPECT_EQ(marked(), (Hours{"09", "13", "14"}));
  EXPECT_TRUE(read_folder(store_, topic)->is_closed);
}

TEST_F(HourMarksTest, DeletedTopicWithAGap_GetsMarksWhenItIsAccepted) {
  const HourlyTopic topic = create();
  for (const Offset from : {0, 4}) upload(topic, {from, from + 2}, oclock(9));
  DeletedHourlyTopic deleted(target_, topic, oclock(14));
  EXPECT_THAT(deleted.advance({}, oclock(15)).error().message, testing::HasSubstr("offsets 2 to 3"));
  EXPECT_EQ(rows(), values_in({{0, 2}, {4, 6}}));
  EXPECT_THAT(gaps_, testing::Contains(OffsetRange{2, 4}));
  EXPECT_EQ(marked(), Hours{});
  ASSERT_TRUE(accept_gap(store_, topic.partition(0), {2, 4}));
  EXPECT_TRUE(deleted.advance({}, oclock(15)).value());
  EXPECT_EQ(marked(), Hours{"09"});
}

}  // namespace
}  // namespace tributary::archive::test
