#include "gather_support.h"
#include "tributary/storage/cleaner.h"

namespace tributary::link {
namespace {

using storage::test::kNow;
using storage::test::make_batch;
using test::batch_of;
using test::capitals;
using test::Kind;
using test::Source;
using test::Texts;
using testing::ElementsAre;

class GatherPositionTest : public test::GatherFixture {
 protected:
  void put_by_client(const storage::test::BatchSpec& spec = {}) { put_by_client(make_batch(spec)); }
  void put_by_client(std::vector<uint8_t> batch) {
    batches_.push_back(std::move(batch));
    ASSERT_TRUE(partition_->append(batches_.back(), replica::Acks::kLeader, now_, recorder_, 0));
    ASSERT_TRUE(partition_->flush());
    if (flush_asked_) flush();
  }
  // The shard's timer.
  void pass(int64_t ms) {
    for (const TimestampMs end = now_ + ms; now_ < end;) {
      now_ = std::clamp(gather_->wake_time(), now_ + 1, end);
      if (gather_->wake_time() <= now_) flush();
    }
  }
};

TEST_F(GatherPositionTest, LogCutAnywhere_HasEachRecordOnceInTheEnd) {
  Source source;
  for (const char* words : {"a b", "C d", "E", "f", "G H"}) source.append(batch_of(words));
  int epoch = 10;
  for (bool clients : {false, true}) {
    for (Offset cut = 0; cut < 12; ++cut, epoch += 2) {
      start({});
      GatherSource& target = add("bids", capitals());
      settle(source, target, target.begin());
      while (target.next() < 8) {
        fetch(source, target, 1);
        flush();
      }
      ASSERT_EQ(log().end_offset(), 8);
      truncate_as_follower(LeaderEpoch{epoch}, std::min(cut, log().end_offset()));
      lead_again(LeaderEpoch{epoch});
      if (clients) put_by_client({.records = 1 + static_cast<int>(cut) % 3});
      catch_up(source, add("bids", capitals()));
      Texts kept = keys();
      std::erase_if(kept, [](const std::string& key) { return key[0] == 'k'; });
      EXPECT_THAT(kept, ElementsAre("C", "E", "G", "H")) << cut;
    }
  }
}

TEST_F(GatherPositionTest, LongLog_IsReadFromTheEndOnly) {
  Source source;
  source.append(batch_of("a"));
  catch_up(source, add());
  for (int i = 0; i < 3000; ++i) put_by_client({.value_size = 10'000});
  EXPECT_GT(log().size_bytes(), 30'000'000u);
  lead();
  EXPECT_LE(reads_, 6);
  EXPECT_EQ(add().next(), 1);
}

TEST_F(GatherPositionTest, SmallReads_FindTheSame) {
  Source source;
  for (int i = 0; i < 50; ++i) source.append(batch_of(i % 7 == 1 ? "A b" : "a b"));
  GatherSource& target = add("bids", capitals());
  settle(source, target, target.begin());
  while (target.next() < 100) {
    fetch(source, target, 1);
    flush();
    put_by_client();
  }
  read_size_ = 1;
  lead();
  EXPECT_EQ(add().next(), 88) << "behind the last record that was kept";
}

TEST_F(GatherPositionTest, EmptyLog_NeedNotBeRead) {
  EXPECT_EQ(reads_, 0);
  EXPECT_TRUE(gather_->is_ready());
}

TEST_F(GatherPositionTest, LogThatWasNeverGathered_SaysNothing) {
  for (int i = 0; i < 100; ++i) put_by_client();
  lead();
  EXPECT_TRUE(gather_->is_ready());
  EXPECT_EQ(add().begin().kind, Kind::kAskOffsets);
  EXPECT_EQ(gather_->wake_time(), INT64_MAX);
}

TEST_F(GatherPositionTest, WhileTheLogIsRead_SourcesWait) {
  Source source;
  source.append(batch_of("a"));
  catch_up(source, add());
  gather_ = std::make_unique<GatherPartition>(*partition_, "here", tools_, [] {});
  GatherSource& target = add();
  EXPECT_EQ(target.begin().kind, Kind::kStop);
  read_all(*gather_);
  EXPECT_EQ(target.begin().kind, Kind::kFetch);
  EXPECT_EQ(target.next(), 1);
}

TEST_F(GatherPositionTest, FailedWrite_TakesSourcesBack) {
  Source source;
  source.append(batch_of("a"));
  GatherSource& target = add();
  catch_up(source, target);
  source.append(batch_of("b"));
  fetch(source, target);
  EXPECT_EQ(target.next(), 2);
  fs_.fail_operations(fs_.operations(), 1, Errc::kNoSpace);
  EXPECT_FALSE(gather_->flush(now_));
  EXPECT_EQ(target.next(), 1);
  catch_up(source, target);
  EXPECT_THAT(keys(), ElementsAre("a", "b"));
}

TEST_F(GatherPositionTest, DuringAFailback_NothingIsWrittenAndNothingIsSkipped) {
  Source source;
  GatherSource& target = add();
  for (bool* closed : {&partition_->is_blocked, &partition_->is_mirror}) {
    const Offset end = log().end_offset();
    source.append(batch_of("a"));
    fetch(source, target);
    *closed = true;
    EXPECT_FALSE(gather_->flush(now_));
    EXPECT_EQ(log().end_offset(), end);
    *closed = false;
    catch_up(source, target);
  }
  EXPECT_THAT(keys(), ElementsAre("a", "a"));
}

TEST_F(GatherPositionTest, NothingKept_IsWrittenDownNowAndThen) {
  Source source;
  GatherSource& target = add("bids", capitals());
  source.append(batch_of("a"));
  catch_up(source, target);
  EXPECT_THAT(shown(), ElementsAre("[bids:1]"));
  source.append(batch_of("b"));
  catch_up(source, target);
  EXPECT_EQ(gather_->wake_time(), now_ + 5000);
  pass(4999);
  EXPECT_EQ(shown().size(), 1u);
  pass(1);
  EXPECT_THAT(shown(), ElementsAre("[bids:1]", "[bids:2]"));
  pass(100'000);
  EXPECT_EQ(shown().size(), 2u);
}

// ---- what takes positions away

void sync_if_due(replica::Partition& partition, TimestampMs now) {
  if (auto ticket = partition.begin_sync(now)) partition.sync_finished(*ticket, ticket->run());
}

TEST_F(GatherPositionTest, Retention_WaitsForTheSyncOfThePositions_ButNotForTheirTimestamps) {
  storage::LogConfig config;
  config.retention_ms = 3'600'000;
  start(config);
  Source source;
  source.append(batch_of("a b"));
  catch_up(source, add());
  pass(1'900'000);
  pass(1'900'000);
  ASSERT_TRUE(log().apply_retention(now_, partition_->deletable_end()));
  EXPECT_EQ(log().start_offset(), 0);
  sync_if_due(*partition_, now_);
  ASSERT_TRUE(log().apply_retention(now_, partition_->deletable_end()));
  EXPECT_GT(log().start_offset(), 2);
}

TEST_F(GatherPositionTest, DeletedRecords_LeaveThePositions) {
  Source source;
  source.append(batch_of("a b"));
  catch_up(source, add());
  EXPECT_EQ(partition_->delete_records_before(-1), wire::ErrorCode::kNone);
  EXPECT_TRUE(flush_asked_);
  flush();
  EXPECT_EQ(log().start_offset(), 0) << "a power failure could take the new positions";
  sync_if_due(*partition_, now_);
  EXPECT_THAT(shown(), ElementsAre("[bids:2]"));
  lead();
  EXPECT_EQ(add().next(), 2);
}

// The next ones are there already, but whoever leads next may not have them.
TEST_F(GatherPositionTest, DeletedRecords_LeaveTheFirstPositionsUntilOthersAreCommitted) {
  using replica::test::kSecond, replica::test::kSelf;
  ASSERT_TRUE(partition_->lead({{kSelf, kSecond}, {kSelf, kSecond}, LeaderEpoch{10}, 11}));
  lead();
  Source source;
  GatherSource& target = add();
  source.append(batch_of("a"));
  catch_up(source, target);
  const Offset first = log().end_offset() - 1;
  source.append(batch_of("b"));
  catch_up(source, target);
  pass(5000);
  ASSERT_GT(log().end_offset(), first + 3);
  ASSERT_EQ(partition_->on_follower_fetch({kSecond, 20, first + 1, 0, 0}), wire::ErrorCode::kNone);
  ASSERT_EQ(partition_->high_watermark(), first + 1);
  EXPECT_EQ(partition_->delete_records_before(-1), wire::ErrorCode::kNone);
  sync_if_due(*partition_, now_);
  EXPECT_EQ(log().start_offset(), first);
}

TEST_F(GatherPositionTest, RetentionByTime_LeavesThePositions) {
  storage::LogConfig config;
  config.retention_ms = 3'600'000;
  config.segment_bytes = 1000;
  start(config);
  Source source;
  source.append(batch_of("a b"));
  catch_up(source, add());
  for (int hours = 0; hours < 20; ++hours) {
    pass(3'500'000);
    if (hours % 5 == 0) put_by_client({.timestamp = now_});
    sync_if_due(*partition_, now_);
    ASSERT_TRUE(log().apply_retention(now_, partition_->deletable_end()));
    EXPECT_GT(log().end_offset(), log().start_offset());
    lead();
    EXPECT_EQ(add().next(), 2);
    flush();
  }
  EXPECT_GT(log().start_offset(), 10);
}

TEST_F(GatherPositionTest, RetentionBySize_LeavesThePositions) {
  storage::LogConfig config;
  config.retention_bytes = 20'000;
  config.segment_bytes = 3000;
  start(config);
  Source source;
  source.append(batch_of("a b"));
  catch_up(source, add());
  for (int i = 0; i < 500; ++i) {
    put_by_client({.value_size = 500});
    sync_if_due(*partition_, now_);
    ASSERT_TRUE(log().apply_retention(now_, partition_->deletable_end()));
  }
  EXPECT_GT(log().start_offset(), 300);
  lead();
  EXPECT_EQ(add().next(), 2);
}

TEST_F(GatherPositionTest, RetentionOfNothing_IsNoPlaceToGatherInto) {
  storage::LogConfig config;
  config.retention_bytes = 0;
  start(config);
  EXPECT_EQ(add().begin().kind, Kind::kStop);
}

TEST_F(GatherPositionTest, SearchesByTime_FindRecordsNotPositions) {
  Source source;
  source.append(make_batch({.timestamp = kNow - 9000}));
  source.append(make_batch({.timestamp = kNow - 5000}));
  GatherSource& target = add();
  settle(source, target, target.begin());
  for (int i = 0; i < 2; ++i) {
    fetch(source, target, 1);
    pass(6000);
  }
  put_by_client({.timestamp = kNow});
  EXPECT_THAT(shown(), ElementsAre("bids:1", "k0", "[bids:1]", "bids:2", "k0", "[bids:2]", "k0"));
  const auto found = [&](TimestampMs at) {
    return log().plan_timestamp_lookup(at, 100)->execute(storage::ReadMode::kBlocking)->offset;
  };
  EXPECT_EQ(found(kNow - 9000), 0);
  EXPECT_EQ(found(kNow - 8000), 3);
  EXPECT_EQ(found(kNow - 4000), 6);
}

// ---- compaction

class GatherCompactedTest : public GatherPositionTest {
 protected:
  void SetUp() override {
    config_.compact_policy = true;
    config_.delete_policy = false;
    config_.retention_ms = -1;
    config_.segment_bytes = 2000;
    config_.delete_retention_ms = 1000;
    start(config_);
  }
  void clean() {
    if (auto ticket = log().begin_sync()) {
      ASSERT_TRUE(ticket->run());
      ASSERT_TRUE(log().sync_done(*ticket));
    }
    log().note_checkpointed(log().recovery_point());
    storage::CleaningOptions options;
    options.now = now_;
    options.map_bytes = 1 << 20;
    auto pass = log().begin_cleaning(options, log().end_offset());
    ASSERT_TRUE(pass);
    for (auto next = (*pass)->step(); next && *next != storage::Cleaning::Next::kDone;
         next = (*pass)->step()) {
      if (*next == storage::Cleaning::Next::kSwap) ASSERT_TRUE(log().swap_cleaned(**pass));
    }
    log().set_first_dirty_offset((*pass)->end_offset());
    log().end_cleaning(**pass);
  }
  int positions() {
    int count = 0;
    for_each_batch(
        [&](const wire::BatchView& batch) { count += batch.is_control() && batch.record_count() > 0; });
    return count;
  }
  storage::LogConfig config_;
};

TEST_F(GatherCompactedTest, CleanedData_StillCountsForItsPosition) {
  for (const char* superseded : {"x", "x y"}) {
    start(config_);
    Source source;
    GatherSource& target = add();
    settle(source, target, target.begin());
    for (int i = 0; i < 40; ++i) {
      source.append(batch_of("x y"));
      fetch(source, target);
      flush();
    }
    for (int i = 0; i < 4; ++i) put_by_client(batch_of(superseded, {}, 800));
    const size_t before = keys().size();
    clean();
    EXPECT_LT(keys().size(), before - 75);
    lead();
    EXPECT_EQ(add().next(), 80) << superseded;
  }
}

TEST_F(GatherCompactedTest, PositionCutOffFromItsData_DoesNotCountAfterCleaningEither) {
  Source source;
  source.append(batch_of("x y"));
  source.append(batch_of("x z"));
  GatherSource& target = add();
  settle(source, target, target.begin());
  for (int i = 0; i < 2; ++i) {
    fetch(source, target, 1);
    flush();
  }
  EXPECT_THAT(shown(), ElementsAre("bids:2", "x y", "[bids:2]", "bids:4", "x z"));
  truncate_as_follower(LeaderEpoch{10}, 5);
  ASSERT_TRUE(partition_->lead({{replica::test::kSelf}, {replica::test::kSelf}, LeaderEpoch{11}, 0}));
  for (int i = 0; i < 4; ++i) put_by_client({.records = 2, .value_size = 900});
  clean();
  EXPECT_THAT(shown()[3], "bids:4");
  EXPECT_LT(keys().size(), 10u);
  lead();
  EXPECT_EQ(add().next(), 2);
}

TEST_F(GatherCompactedTest, OldPositions_GoWhenLaterOnesNameAll) {
  Source source;
  GatherSource* target = &add();
  settle(source, *target, target->begin());
  for (int round = 0; round < 5; ++round) {
    for (int i = 0; i < 50; ++i) {
      source.append(batch_of("x y"));
      fetch(source, *target);
      now_ += 500;
      flush();
    }
    clean();
    now_ += 2000;
    lead();
    target = &add();
    EXPECT_EQ(target->next(), (round + 1) * 100);
  }
  EXPECT_LT(positions(), 150);
}

}  // namespace
}  // namespace tributary::link
