#include "tributary/replica/compaction_guard.h"

#include <map>

#include "partition_support.h"
#include "tributary/base/random.h"
#include "tributary/wire/own_tags.h"
#include "unit/storage/cleaner_support.h"

namespace tributary::replica {
namespace {

using storage::test::make_batch;
using storage::test::make_marker;
using Table = std::map<std::string, std::string>;

// What a read_committed consumer knows when it has read the log.
Table table_of(const storage::Log& log) {
  Table table;
  const Offset end = log.end_offset();
  for (Offset at = log.start_offset(); at < log.last_stable_offset(end);) {
    const auto read = storage::test::read(log, {at, 1, storage::Isolation::kCommitted, true}, end);
    const auto batch = wire::BatchView::parse(read->bytes);
    at = batch->next_offset();
    const bool is_aborted = std::ranges::any_of(read->aborted, [&](const auto& one) {
      return one.producer_id == batch->producer_id() && one.first_offset < at && at <= one.last_offset;
    });
    if (is_aborted || batch->is_control()) continue;
    wire::RecordIterator records(batch->payload(), batch->record_count());
    while (const auto record = records.next()) {
      const std::string key(as_text(*record->key));
      table.erase(key);
      if (record->value) table[key] = as_text(*record->value);
    }
  }
  return table;
}

// The fixture's log is the leader's.
class CompactionGuardTest : public storage::test::CleanerTest {
 protected:
  static constexpr int64_t kRetentionMs = 100'000;
  static constexpr int64_t kProducer = 7;

  CompactionGuardTest() {
    config.delete_retention_ms = kRetentionMs;
    reset();
  }
  void reset() {
    follower_.reset();
    copy_.reset();
    begin_anew();
    copy_fs_ = storage::MemoryFileSystem();
    EXPECT_TRUE(copy_fs_.create_directories("/logs"));
    copy_ = storage::test::open_log(storage::test::options_for(copy_fs_, config));
    sequence_ = 0;
    is_open_ = false;
    follow_again();
  }
  void follow_again() { follower_.emplace(*copy_, LeaderEpoch{0}, copy_->end_offset()); }

  void write(const std::string& key, const std::optional<std::string>& value) {
    put({{key, value}}, {.timestamp = now});
  }
  void write_in_transaction(const std::string& key, const std::string& value) {
    put({{key, value}},
        {.timestamp = now, .producer_id = kProducer, .sequence = sequence_++, .transactional = true});
    is_open_ = true;
  }
  void end_transaction(bool abort) {
    if (std::exchange(is_open_, false)) put_bytes(make_marker(kProducer, 0, abort));
  }
  void compact() {
    roll();
    settle();
    (void)clean();  // an open transaction may leave nothing to clean
  }
  void outrun() {
    for (int pass = 0; pass < 3; ++pass, now += kRetentionMs) compact();
  }

  void fetch_once(Offset high_watermark = INT64_MAX) {
    const auto read = storage::test::read(
        the_log(), {copy_->end_offset(), 1, storage::Isolation::kLogEnd, true}, the_log().end_offset());
    const auto note = TombstoneNote{the_log().removed_tombstones(), 0}.encode();
    wire::FetchResponse::PartitionData answer;
    answer.high_watermark = std::min(high_watermark, the_log().end_offset());
    answer.log_start_offset = 0;
    answer.records = ByteView(read->bytes);
    if (leader_tells_) answer.unknown_tags.add(wire::kTombstonesTag, note);
    follower_->on_response({now, now});
    const FetchAction action = follower_->on_answer(answer);
    if (action.kind == FetchAction::Kind::kFetch) return;
    ASSERT_EQ(action.kind, FetchAction::Kind::kStartAt) << action.why;
    ASSERT_TRUE(copy_->truncate_fully_and_start_at(action.offset));
    follower_->truncated();
    ++restarts_;
  }
  void catch_up() {
    for (int fetches = 0; copy_->end_offset() < the_log().end_offset(); ++fetches) {
      ASSERT_LT(fetches, 2000) << "it comes to no end";
      fetch_once();
    }
    fetch_once();
    ASSERT_EQ(table_of(*copy_), table_of(the_log()));
  }

  void take_step(Random& random) {
    const std::string key = std::to_string(random.next() % 6), value = std::to_string(now++);
    const uint64_t choice = random.next() % 20;
    if (choice < 3) return write(key, value);
    if (choice < 5) return write(key, std::nullopt);
    if (choice < 7) return write_in_transaction(key, value);
    if (choice < 9) return end_transaction(choice == 7);
    if (choice < 11) return compact();
    if (choice < 12) return outrun();
    if (choice < 13) return follow_again();
    if (choice < 14) return catch_up();
    now += static_cast<int64_t>(random.next() % (kRetentionMs / 10));
    fetch_once();
  }

  bool leader_tells_ = true;
  int restarts_ = 0;
  storage::MemoryFileSystem copy_fs_;
  std::unique_ptr<storage::Log> copy_;
  std::optional<FollowerState> follower_;
  int32_t sequence_ = 0;
  bool is_open_ = false;
};

TEST_F(CompactionGuardTest, AnyHistory_ACopyThatHasCaughtUpReadsLikeItsLeader) {
  constexpr uint64_t kSeeds = 200;
  for (uint64_t seed = 1; seed <= kSeeds && !HasFailure(); ++seed) {
    SCOPED_TRACE(seed);
    Random random(seed);
    reset();
    leader_tells_ = seed % 2 == 0;
    for (int step = 0; step < 120; ++step) {
      take_step(random);
      // Nothing shows whether the cleaner of a leader that says nothing overtakes the first copy.
      if (!leader_tells_ && !copy_->complete_at()) catch_up();
    }
    end_transaction(false);
    catch_up();
  }
  EXPECT_GT(restarts_, static_cast<int>(kSeeds));
}

TEST_F(CompactionGuardTest, OnlyOldValuesWereRemoved_TheCopyGoesOn) {
  write("key", "0");
  catch_up();
  for (const char* value : {"1", "2"}) write("key", value);
  outrun();
  follow_again();
  catch_up();
  EXPECT_EQ(restarts_, 0);
}

TEST_F(CompactionGuardTest, LeaderSaysNothing_OnlyALongAbsenceCounts) {
  leader_tells_ = false;
  write("key", "0");
  catch_up();
  now += 10 * kRetentionMs;
  follower_->on_no_news(now);
  for (const char* value : {"1", "2"}) write("key", value);
  compact();
  follow_again();
  catch_up();
  EXPECT_EQ(restarts_, 0);
  write("key", std::nullopt);
  outrun();
  catch_up();
  EXPECT_EQ(restarts_, 1);
}

TEST_F(CompactionGuardTest, CompactedLog_IsCopiedInOneGo) {
  for (const bool tells : {true, false}) {
    reset();
    leader_tells_ = tells;
    for (const char* key : {"a", "b", "c", "d"}) write(key, "0");
    for (const char* key : {"b", "d"}) write(key, std::nullopt);
    outrun();
    catch_up();
  }
  EXPECT_EQ(restarts_, 0);
}

// The leader of a mirror appends such batches, and waits for its followers.
TEST_F(CompactionGuardTest, RecordsMissingAboveTheHighWatermark_TheReplicaStaysInSync) {
  leader_tells_ = false;
  write("key", "0");
  catch_up();
  now += kRetentionMs;
  const auto late = make_batch({}, 5, LeaderEpoch{0});
  ASSERT_TRUE(the_log().append_as_follower(late));
  ASSERT_TRUE(the_log().write_staged());
  fetch_once(1);
  EXPECT_EQ(copy_->end_offset(), 6);
}

TEST_F(CompactionGuardTest, Follower_PassesOnWhatItsLeaderHasRemoved) {
  write("key", "0");
  write("key", std::nullopt);
  outrun();
  catch_up();
  EXPECT_EQ(the_log().removed_tombstones(), (storage::RemovedTombstones{2, 1}));
  EXPECT_EQ(copy_->removed_tombstones().below, 2);
}

TEST_F(CompactionGuardTest, TombstonesThatACopyNeeds_Stay) {
  write("key", std::nullopt);
  for (int pass = 0; pass < 3; ++pass, now += kRetentionMs) settle_and_clean({.tombstones_kept_from = 0});
  EXPECT_EQ(the_log().removed_tombstones().times, 0);
  EXPECT_EQ(first_missing_offset(all_bytes(), 0), 1) << "only what was rolled with is compacted";
}

using KeptTombstonesTest = test::PartitionFixture;

TEST_F(KeptTombstonesTest, CleanerWaitsForTheArchiveAndForCopiesThatFetch) {
  storage::LogConfig compacted;
  compacted.compact_policy = true;
  open(compacted);
  for (uint32_t slot = 0; slot < 3; ++slot) append(slot, Acks::kLeader);
  ASSERT_TRUE(partition_->flush());
  partition_->log().set_first_dirty_offset(2);
  EXPECT_TRUE(partition_->on_fetch_of_copy(2));
  EXPECT_FALSE(partition_->on_fetch_of_copy(3)) << "a copy that keeps up needs no note";
  EXPECT_EQ(partition_->tombstones_kept_from(), INT64_MAX);
  partition_->on_fetch_of_copy(1);
  EXPECT_EQ(partition_->tombstones_kept_from(), 0);
  environment_.now += 60'000;
  EXPECT_EQ(partition_->tombstones_kept_from(), INT64_MAX);
  partition_->keep_tombstones_for_archive(1);
  EXPECT_EQ(partition_->tombstones_kept_from(), 1);
  EXPECT_EQ(partition_->on_fetch_of_copy(3)->kept_from, 1);
}

TEST(TombstoneNoteTest, AnyBytes_AreANoteOrNone) {
  Random random(3);
  for (size_t size = 0; size < 40; ++size) {
    std::vector<uint8_t> bytes(size);
    for (uint8_t& byte : bytes) byte = static_cast<uint8_t>(random.next());
    wire::FetchResponse::PartitionData answer;
    answer.unknown_tags.add(wire::kTombstonesTag, bytes);
    const auto note = TombstoneNote::find(answer);
    ASSERT_EQ(note.has_value(), size >= sizeof(TombstoneNote::Encoded));
    if (!note) continue;
    bytes.resize(sizeof(TombstoneNote::Encoded));
    EXPECT_TRUE(std::ranges::equal(note->encode(), bytes));
  }
}

}  // namespace
}  // namespace tributary::replica
