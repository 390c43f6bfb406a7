// Each record gets into one hourly file: on time, after restores, and around gaps.
#include "hourly_test.h"
#include "sim/archive/store.h"
#include "tributary/archive/hour_marks.h"
#include "tributary/archive/hourly_backlog.h"

namespace tributary::archive::test {
namespace {

using HourlyTiming = HourlyTest;
using HourlyRestore = HourlyTest;
using HourlyGap = HourlyTest;
using HourlyBacklogs = HourlyTest;

TEST_F(HourlyTiming, Records_WaitForTheEndOfTheirLocalHour) {
  target_.options.zone = load_zone("Asia/Kolkata").value();
  const HourlyTopic topic = create();
  upload(topic, {0, 5}, oclock(9, 10));
  HourlyPartition files(target_, topic.partition(0));
  const HourlyOutcome early = files.advance({}, oclock(9, 39));
  EXPECT_EQ(early.due, oclock(9, 40));
  EXPECT_EQ(early.oldest_waiting, oclock(9, 10));
  EXPECT_TRUE(rows().empty());
  EXPECT_EQ(files.advance({}, oclock(9, 40)).due, kNeverDue);
  EXPECT_EQ(rows(), values_in({{0, 5}}));
}

TEST_F(HourlyTiming, ObjectAcrossTheFullHour_CountsForTheEarlierOne) {
  EXPECT_EQ(target_.due_of({.earliest = oclock(9, 58), .latest = oclock(10, 2)}, oclock(10, 3)),
            oclock(10, 10));
  EXPECT_EQ(target_.due_of({.earliest = 0, .latest = oclock(10, 20)}, oclock(10, 21)), oclock(11, 10));
  EXPECT_EQ(target_.due_of({.earliest = oclock(20), .latest = oclock(20)}, oclock(10, 21)), oclock(11, 10));
}

TEST_F(HourlyTiming, SchemaThatCannotBeRead_FailsBeforeTheHourEnds) {
  target_.schema_of = [](const std::string&) { return fail(Errc::kIo, "no schema"); };
  const HourlyTopic topic = create();
  upload(topic, {0, 5}, oclock(9));
  EXPECT_EQ(write(topic, oclock(9, 1)).error().message, "no schema");
}

TEST_F(HourlyTiming, UnfinishedFiles_KeepTheirNamesWhenTheSettingsChange) {
  const HourlyTopic topic = create();
  upload(topic, {0, 5}, oclock(1));
  ASSERT_TRUE(write(topic, oclock(3)));
  const std::string decision = store_.list({decisions_folder(topic.partition(0)), "", ""})->objects.at(0).key;
  ASSERT_TRUE(store_.remove(decision + ".done"));  // the broker has stopped before this note
  target_.options.layout = HourlyLayout::kHive;
  target_.options.format = formats::FileFormat::kParquet;
  upload(topic, {5, 7}, oclock(1));
  ASSERT_TRUE(write(topic, oclock(3)));
  EXPECT_EQ(rows("files/t/hourly/"), values_in({{0, 5}}));
  EXPECT_EQ(rows("files/t/dt="), values_in({{5, 7}}));
}

TEST_F(HourlyTiming, AnotherTimeZone_NeedsAnotherFolder) {
  const HourlyTopic first = create();
  upload(first, {0, 5}, oclock(1));
  ASSERT_TRUE(write(first, oclock(3)));
  target_.options.zone = load_zone("Etc/GMT+5").value();
  const HourlyTopic second = create();
  upload(second, {0, 2}, oclock(6));
  EXPECT_THAT(write(second, oclock(9)).error().message, testing::HasSubstr("hours in the time zone UTC"));
  EXPECT_FALSE(HourMarks(target_, second, oclock(9)).advance({}, oclock(9)));
  EXPECT_EQ(rows(), values_in({{0, 5}}));
  target_.folder = "west/";
  ASSERT_TRUE(write(second, oclock(9)));
  EXPECT_EQ(rows("west/"), values_in({{0, 2}}));
}

TEST_F(HourlyRestore, SameName_AddsOnlyWhatHadNoFiles) {
  const HourlyTopic old = create();
  upload(old, {0, 8}, oclock(1));
  ASSERT_TRUE(write(old, oclock(3)));
  upload(old, {8, 10}, oclock(1));
  const HourlyTopic restored = create(old);
  upload(restored, {0, 4}, oclock(1));
  ASSERT_TRUE(write(restored, oclock(3)));
  upload(restored, {4, 10}, oclock(1));
  ASSERT_TRUE(write(restored, oclock(3)));
  EXPECT_EQ(rows(), values_in({{0, 10}}));
  ASSERT_TRUE(write(old, oclock(3))) << "its last leader is late";
  upload(restored, {10, 12}, oclock(1));
  remove_keys_with(old.prefix());
  ASSERT_TRUE(write(restored, oclock(3)));
  EXPECT_EQ(rows(), values_in({{0, 12}}));
}

TEST_F(HourlyRestore, NewRecordsAtOldOffsets_GetFiles) {
  const HourlyTopic old = create();
  upload(old, {0, 10}, oclock(1));
  ASSERT_TRUE(write(old, oclock(3)));
  const HourlyTopic span = create(old);
  upload(span, {3, 6}, oclock(1));
  upload(span, {6, 12}, oclock(1), 100);
  ASSERT_TRUE(write(span, oclock(3)));
  EXPECT_EQ(rows(), values_in({{0, 10}, {100, 106}}));
  const HourlyTopic again = create(span);
  upload(again, {3, 6}, oclock(1));
  upload(again, {6, 13}, oclock(1), 100);
  ASSERT_TRUE(write(again, oclock(3)));
  EXPECT_EQ(rows(), values_in({{0, 10}, {100, 107}}));
}

TEST_F(HourlyRestore, SecondRestoreOfATopicWithoutFiles_FindsThoseOfTheFirst) {
  const HourlyTopic old = create();
  upload(old, {0, 10}, oclock(1));
  for (int round = 0; round < 2; ++round) {
    const HourlyTopic restored = create(old);
    upload(restored, {2, 6}, oclock(1));
    ASSERT_TRUE(write(restored, oclock(3)));
    EXPECT_EQ(rows(), values_in({{2, 6}}));
  }
}

TEST_F(HourlyRestore, AnotherName_GetsAllFiles_AndTheWayBackNone) {
  const HourlyTopic old = create(), copy = create(old, "c", "u"), back = create(copy);
  for (const HourlyTopic& topic : {old, copy, back}) {
    upload(topic, {0, 5}, oclock(1));
    ASSERT_TRUE(write(topic, oclock(3)));
  }
  EXPECT_EQ(rows("files/t/"), values_in({{0, 5}}));
  EXPECT_EQ(rows("files/u/"), values_in({{0, 5}}));
}

TEST_F(HourlyRestore, TopicThatIsOnlyCreatedAgain_GetsAllFiles) {
  for (int round = 0; round < 2; ++round) {
    const HourlyTopic topic = create();
    upload(topic, {0, 1}, oclock(1));
    ASSERT_TRUE(write(topic, oclock(3)));
  }
  EXPECT_EQ(rows().size(), 2);
}

TEST_F(HourlyRestore, AnotherCluster_GetsAllFilesOnlyInAnotherFolder) {
  const HourlyTopic old = create();
  upload(old, {0, 5}, oclock(1));
  ASSERT_TRUE(write(old, oclock(3)));
  int number = 0;
  for (const bool is_of_older_version : {false, true}) {
    if (is_of_older_version) remove_keys_with(old.prefix() + "files-");
    for (const std::string& folder : {fmt::format("other{}/", number), std::string("files/")}) {
      target_.folder = folder;
      const HourlyTopic restored = create(old, fmt::format("new{}", ++number));
      upload(restored, {0, 5}, oclock(1));
      ASSERT_TRUE(write(restored, oclock(3)));
      EXPECT_EQ(rows(folder), values_in({{0, 5}})) << folder;
    }
  }
}

TEST_F(HourlyRestore, Hdfs_IsKnownByOneOfItsNameNodes) {
  MemoryStore hdfs;
  const HourlyTopic old = create();
  const auto files_after = [&](const HourlyTopic& topic, std::vector<std::string> name_nodes) {
    const HourlyTarget target{store_, hdfs, "data/", std::move(name_nodes)};
    upload(topic, {0, 5}, oclock(1));
    EXPECT_TRUE(HourlyPartition(target, topic.partition(0)).advance({}, oclock(3)).status);
    return hdfs.objects().size();
  };
  EXPECT_EQ(files_after(old, {"http://a", "http://b"}), 1);
  EXPECT_EQ(files_after(create(old, "same"), {"http://b", "http://c"}), 1);
  EXPECT_EQ(files_after(create(old, "other"), {"http://d"}), 2);
}

TEST_F(HourlyRestore, RecordsThatCompactionHasLeft_AreRecognised) {
  const auto batch_of = [](std::initializer_list<int> values) {
    wire::BatchBuilder builder({.leader_epoch = LeaderEpoch{0}});
    for (const int value : values)
      builder.append(oclock(1), std::nullopt, as_bytes(fmt::format("<value {}>", value)));
    return builder.build();
  };
  const HourlyTopic old = create(), thinner = create(old), changed = create(old);
  upload(old.partition(0), {0, 3}, batch_of({0, 1, 2}));
  upload(thinner.partition(0), {0, 2}, batch_of({0, 1}));
  upload(changed.partition(0), {0, 2}, batch_of({7, 8}));
  for (const HourlyTopic& topic : {old, thinner, changed}) ASSERT_TRUE(write(topic, oclock(3)));
  EXPECT_EQ(rows(), values_in({{0, 3}, {7, 9}}));
}

TEST_F(HourlyRestore, OriginInTheMetadata_NeedsNoManifest) {
  const HourlyTopic old = create(), restored = create();
  for (const HourlyTopic& topic : {old, restored}) upload(topic, {0, 5}, oclock(1));
  ASSERT_TRUE(write(old, oclock(3)));
  ASSERT_TRUE(HourlyPartition(target_, restored.partition(0)).advance({.origin = old}, oclock(3)).status);
  EXPECT_EQ(rows(), values_in({{0, 5}}));
}

// Each topic is restored from a span of an earlier one, and gets new records. The leaders of all of them
// write files in any order, and crash at any request.
class RandomHourlyRestores : public HourlyTest, public testing::WithParamInterface<uint64_t> {};

TEST_P(RandomHourlyRestores, EachRecord_IsInOneFile) {
  Random random(GetParam());
  CrashingStore crashing(store_, random);
  HourlyTarget target{crashing, crashing, "files/", {}, target_.options};
  std::vector<std::pair<HourlyTopic, std::map<Offset, int64_t>>> topics;
  int64_t values = 0;
  for (int round = 0; round < 5; ++round) {
    std::map<Offset, int64_t> log;
    std::optional<HourlyTopic> origin;
    if (round > 0) std::tie(origin, log) = topics[random.below(topics.size())];
    for (uint64_t cut = random.below(3); cut > 0 && log.size() > 1; --cut)
      log.erase(random.one_in(2) ? log.begin() : std::prev(log.end()));
    for (uint64_t more = 1 + random.below(4); more > 0; --more)
      log.emplace(log.empty() ? 0 : log.rbegin()->first + 1, values++);
    const HourlyTopic topic = topics.emplace_back(create(origin), log).first;
    ASSERT_TRUE(note_place(target, topic));
    for (const auto& [offset, value] : log) {
      upload(topic, {offset, offset + 1}, oclock(1), value);
      crashing.crash_after(random.below(40));
      const HourlyTopic& other = topics[random.below(topics.size())].first;
      const Status written = HourlyPartition(target, other.partition(0)).advance({}, oclock(3)).status;
      ASSERT_TRUE(written || written.error().code == Errc::kCancelled) << written.error().message;
    }
    crashing.crash_after(UINT64_MAX);
  }
  crashing.deliver_late();
  for (const auto& [topic, log] : topics | std::views::reverse) ASSERT_TRUE(write(topic, oclock(3)));
  EXPECT_EQ(rows(), values_in({{0, values}}));
}

INSTANTIATE_TEST_SUITE_P(Seeds, RandomHourlyRestores, testing::Range<uint64_t>(0, 50));

TEST_F(HourlyGap, Files_WaitUntilItIsFilledOrAccepted) {
  const HourlyTopic topic = create();
  for (const Offset from : {0, 4, 8}) upload(topic, {from, from + 2}, oclock(1));
  HourlyPartition files(target_, topic.partition(0));
  for (int round = 0; round < 2; ++round)
    EXPECT_THAT(files.advance({}, oclock(3)).status.error().message, testing::HasSubstr("offsets 2 to 3"));
  EXPECT_EQ(rows(), values_in({{0, 2}}));
  upload(topic, {2, 4}, oclock(1));
  EXPECT_THAT(files.advance({}, oclock(3)).status.error().message, testing::HasSubstr("offsets 6 to 7"));
  ASSERT_TRUE(accept_gap(store_, topic.partition(0), {6, 8}));
  EXPECT_TRUE(files.advance({}, oclock(3)).status);
  EXPECT_EQ(rows(), values_in({{0, 6}, {8, 10}}));
  EXPECT_EQ(gaps_, (std::vector<OffsetRange>{{2, 4}, {6, 8}})) << "each is reported once";
}

TEST_F(HourlyGap, FirstAndLastObjects_AreMissedToo) {
  const HourlyTopic first = create(), last = create(), idle = create();
  ASSERT_TRUE(mark_absent(store_, first.partition(0), {0, 0}));
  upload(first, {3, 5}, oclock(1));
  EXPECT_FALSE(write(first, oclock(3)));
  upload(last, {0, 2}, oclock(1));
  EXPECT_FALSE(HourlyPartition(target_, last.partition(0))
                   .advance({.stored_end = {6, LeaderEpoch{0}}}, oclock(3))
                   .status);
  upload(idle, {0, 4}, oclock(1));
  Progress progress;
  progress.partitions[{idle.id, 0}].end = {9, LeaderEpoch{0}};
  ASSERT_TRUE(write_progress(store_, "c", NodeId{1}, progress));
  EXPECT_FALSE(HourlyPartition(target_, idle.partition(0)).advance({.log_start = 9}, oclock(3)).status);
  EXPECT_EQ(gaps_, (std::vector<OffsetRange>{{0, 3}, {2, 6}, {4, 9}}));
}

TEST_F(HourlyGap, OffsetsThatAreAbsentOnPurpose_AreNone) {
  const HourlyTopic topic = create();
  for (const Offset from : {2, 6, 10}) upload(topic, {from, from + 2}, oclock(1));
  ASSERT_TRUE(delete_until(store_, topic.partition(0), 6) &&
              mark_absent(store_, topic.partition(0), {8, 10}));
  EXPECT_TRUE(write(topic, oclock(3)));
  EXPECT_TRUE(gaps_.empty());
}

TEST_F(HourlyGap, BehindTheFiles_StopsNothing) {
  const HourlyTopic topic = create();
  upload(topic, {0, 2}, oclock(1));
  const SegmentObject middle = upload(topic, {2, 4}, oclock(1));
  upload(topic, {4, 6}, oclock(1));
  ASSERT_TRUE(write(topic, oclock(3)));
  lose(topic, middle);
  upload(topic, {6, 8}, oclock(1));
  EXPECT_TRUE(write(topic, oclock(3)));
  EXPECT_EQ(rows(), values_in({{0, 8}}));
}

TEST_F(HourlyGap, InAGroupThatIsDecided_HoldsItBack) {
  const HourlyTopic topic = create();
  upload(topic, {0, 2}, oclock(1));
  ASSERT_TRUE(decide(store_, topic.partition(0), {0, 4, 0}));
  EXPECT_FALSE(write(topic, oclock(3)));
  EXPECT_TRUE(rows().empty());
  ASSERT_TRUE(accept_gap(store_, topic.partition(0), {2, 4}));
  EXPECT_TRUE(write(topic, oclock(3)));
  EXPECT_EQ(rows(), values_in({{0, 2}}));
}

TEST_F(HourlyGap, AtTheEndOfAGroupWhoseFilesAreWrittenAgain_DoublesNoRecord) {
  Random random(1);
  CrashingStore replacing(store_, random, [](ByteView, ByteView) { return true; });
  const HourlyTarget target{store_, replacing, "files/", {}, target_.options};
  const HourlyTopic topic = create();
  upload(topic, {0, 2}, oclock(1));
  const SegmentObject last = upload(topic, {2, 4}, oclock(1));
  ASSERT_TRUE(write(topic, oclock(3)));
  remove_keys_with(".done");  // the broker has stopped before this note
  lose(topic, last);
  ASSERT_TRUE(accept_gap(store_, topic.partition(0), {2, 4}));
  ASSERT_TRUE(HourlyPartition(target, topic.partition(0)).advance({}, oclock(3)).status);
  EXPECT_EQ(rows(), values_in({{0, 2}}));
}

TEST_F(HourlyBacklogs, Progress_FollowsTheFiles) {
  HourlyBacklog backlog(target_);
  const SegmentObject first{0, 5, LeaderEpoch{0}, oclock(9, 20), oclock(9, 25)};
  backlog.note(first, {oclock(9, 20), oclock(9, 25)}, oclock(9, 25));
  EXPECT_EQ(backlog.due(), 0) << "the first turn";
  (void)backlog.start_turn();
  backlog.end_turn({.due = oclock(10, 10), .oldest_waiting = oclock(9, 20)}, oclock(9, 25));
  EXPECT_EQ(backlog.due(), oclock(10, 10));
  EXPECT_EQ(backlog.complete_until(oclock(10)), oclock(9, 20));

  EXPECT_EQ(backlog.start_turn().deadline, oclock(10, 10));
  backlog.note({5, 6, LeaderEpoch{0}, oclock(10, 10), oclock(10, 10)}, {oclock(10, 9), oclock(10, 11)},
               oclock(10, 11));
  backlog.end_turn({.position = {5, 0, LeaderEpoch{0}}}, oclock(10, 11));
  EXPECT_FALSE(backlog.is_done()) << "an object has come during the turn";
  EXPECT_EQ(backlog.complete_until(oclock(10, 11)), oclock(9, 25));
  EXPECT_EQ(backlog.oldest_waiting(), oclock(10, 10));
  (void)backlog.start_turn();
  backlog.end_turn({}, oclock(11, 10));
  EXPECT_EQ(backlog.complete_until(oclock(12)), oclock(12));
  EXPECT_EQ(backlog.due(), kNeverDue);
}

TEST_F(HourlyBacklogs, RestoredRecords_DoNotWaitForTheEndOfTheHour) {
  const HourlyTopic old = create();
  upload(old, {0, 10}, oclock(9, 10));
  ASSERT_TRUE(write(old, oclock(11)));
  const HourlyTopic restored = create(old);
  HourlyPartition files(target_, restored.partition(0));
  HourlyBacklog backlog(target_);
  const TimestampMs now = oclock(9, 30);
  for (const OffsetRange offsets : {OffsetRange{0, 4}, OffsetRange{4, 10}, OffsetRange{10, 12}}) {
    backlog.note(upload(restored, offsets, oclock(9, 10)), {now, now}, now);
    ASSERT_EQ(backlog.due(), 0) << offsets.from;
    const HourlyOutcome outcome = files.advance(backlog.start_turn(), now);
    EXPECT_EQ(outcome.position.next, std::min<Offset>(offsets.until, 10));
    backlog.end_turn(outcome, now);
  }
  backlog.note(upload(restored, {12, 14}, oclock(9, 10)), {now, now}, now);
  EXPECT_EQ(backlog.due(), oclock(10, 10)) << "new records wait as usual";
}

TEST_F(HourlyBacklogs, FilledGap_DoesNotSpeakForTheRecordsBehindIt) {
  HourlyBacklog backlog(target_);
  backlog.begin(0, oclock(9));
  (void)backlog.start_turn();
  backlog.end_turn({.status = fail(Errc::kNotFound, "a gap"), .listed_end = 10}, oclock(9));
  EXPECT_EQ(backlog.due(), oclock(9, 1));
  backlog.note({2, 4, LeaderEpoch{0}, oclock(1), oclock(1)}, {oclock(9), oclock(9)}, oclock(9));
  (void)backlog.start_turn();
  backlog.end_turn({.status = fail(Errc::kNotFound, "another"), .position = {6, 0, LeaderEpoch{0}}},
                   oclock(9, 1));
  EXPECT_EQ(backlog.complete_until(oclock(9, 1)), 0);
}

TEST_F(HourlyBacklogs, NewLeader_TakesTheProgressFromTheWaitingRecords) {
  HourlyBacklog backlog(target_);
  backlog.begin(0, oclock(9, 30));
  EXPECT_EQ(backlog.complete_until(oclock(9, 30)), 0);
  (void)backlog.start_turn();
  backlog.end_turn({.due = oclock(10, 10), .oldest_waiting = oclock(9, 12)}, oclock(9, 30));
  EXPECT_EQ(backlog.complete_until(oclock(9, 30)), oclock(9, 12));
}

}  // namespace
}  // namespace tributary::archive::test
