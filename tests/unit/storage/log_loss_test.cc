// Logs whose files were deleted or cut while the broker was down, and records that a truncation keeps.
#include "core/storage/fs/segment_name.h"
#include "core/storage/segment/compacted_segments.h"
#include "log_support.h"
#include "tributary/storage/memory_file_system.h"
#include "tributary/storage/segment_files.h"
#include "tributary/storage/truncated_records.h"

namespace tributary::storage::test {
namespace {

using Kind = LogLoss::Kind;

// Four segments with ten records each, closed cleanly.
class LogLossTest : public ::testing::Test {
 protected:
  LogLossTest() {
    EXPECT_TRUE(fs_.create_directories("/logs"));
    options_.config.segment_bytes = static_cast<int64_t>(2 * make_batch({.records = 5}).size());
    log_ = open_log(options_);
    for (int i = 0; i < 8; ++i) EXPECT_TRUE(append(*log_, make_batch({.records = 5})));
    EXPECT_EQ(log_->segment_count(), 4u);
    EXPECT_TRUE(log_->close());
    options_.recovery_point = 40;
    options_.high_watermark = 35;
    options_.clean_shutdown = true;
  }
  std::optional<LogLoss> reopen() {
    log_.reset();
    log_ = open_log(options_);
    return log_->loss();
  }
  void remove(Offset base, std::initializer_list<std::string_view> suffixes = {kLogSuffix}) {
    for (const std::string_view suffix : suffixes)
      ASSERT_TRUE(fs_.remove(segment_path(options_.directory, base, suffix)));
  }
  std::vector<Offset> kept_in(const std::string& folder) {
    std::vector<Offset> bases;
    const auto entries = fs_.list(folder).value();
    for (const DirectoryEntry& entry : entries) {
      const auto some = base_offsets(as_bytes(read_file(fs_, join_path(folder, entry.name)).value()));
      bases.insert(bases.end(), some.begin(), some.end());
    }
    std::ranges::sort(bases);
    return bases;
  }

  MemoryFileSystem fs_;
  LogOptions options_ = options_for(fs_);
  std::unique_ptr<Log> log_;
};

TEST_F(LogLossTest, WholeLog_HasNone) {
  EXPECT_EQ(reopen(), std::nullopt);
  options_.clean_shutdown = false;
  EXPECT_EQ(reopen(), std::nullopt);
}

TEST_F(LogLossTest, LastSegmentDeleted_EndsTooEarly) {
  remove(30);
  EXPECT_EQ(reopen(), (LogLoss{Kind::kEnd, 30, 40, 35}));
}

TEST_F(LogLossTest, FirstSegmentDeleted_IsAGap) {
  remove(0, {kLogSuffix, kOffsetIndexSuffix, kTimeIndexSuffix});
  options_.clean_shutdown = false;
  EXPECT_EQ(reopen(), (LogLoss{Kind::kGap, 0, 10, 35}));
}

TEST_F(LogLossTest, FirstSegmentAndEpochsDeleted_IsAGap) {
  remove(0);
  ASSERT_TRUE(fs_.remove(join_path(options_.directory, kEpochsFile)));
  options_.clean_shutdown = false;
  EXPECT_EQ(reopen(), (LogLoss{Kind::kGap, 0, 10, 35}));
}

TEST_F(LogLossTest, MiddleSegmentDeleted_IsAGap) {
  remove(20, {kLogSuffix, kOffsetIndexSuffix, kTimeIndexSuffix});
  EXPECT_EQ(reopen(), (LogLoss{Kind::kGap, 20, 30, 35}));
}

TEST_F(LogLossTest, MiddleSegmentOfACompactedLog_IsMissedByItsIndexes) {
  options_.config.compact_policy = true;
  options_.first_dirty_offset = 30;
  remove(10);
  EXPECT_EQ(reopen(), (LogLoss{Kind::kGap, 10, 20, 35}));
}

TEST_F(LogLossTest, SegmentDeletedWithItsIndexes_IsAGapUnlessItWasCompacted) {
  options_.config.compact_policy = true;
  options_.first_dirty_offset = 30;
  remove(20, {kLogSuffix, kOffsetIndexSuffix, kTimeIndexSuffix});
  EXPECT_EQ(reopen(), std::nullopt);
  ASSERT_TRUE(fs_.remove(join_path(options_.directory, kCompactedSegmentsFile)));
  options_.first_dirty_offset = 20;
  EXPECT_EQ(reopen(), (LogLoss{Kind::kGap, 20, 30, 35}));
}

TEST_F(LogLossTest, OlderCopyOfTheEpochs_IsReadFromTheBatchesAgain) {
  const std::string path = join_path(options_.directory, kEpochsFile);
  const std::string older = read_file(fs_, path).value();
  reopen();
  const auto batch = make_batch({}, 40, LeaderEpoch{3});
  ASSERT_TRUE(log_->append_as_follower(batch) && log_->write_staged());
  ASSERT_TRUE(log_->close() && write_file_atomically(fs_, path, older));
  reopen();
  EXPECT_EQ(log_->latest_epoch(), LeaderEpoch{3});

  for (Offset base = 41; base < 71; base += 5) {
    const auto later = make_batch({.records = 5}, base, LeaderEpoch{4});
    ASSERT_TRUE(log_->append_as_follower(later) && log_->write_staged());
  }
  ASSERT_TRUE(log_->close() && write_file_atomically(fs_, path, older));
  options_.recovery_point = 71;
  options_.clean_shutdown = false;
  reopen();
  EXPECT_EQ(log_->epoch_for_offset(40), LeaderEpoch{3});
}

TEST_F(LogLossTest, SegmentDeletedWhileOpen_IsNotNeededForTheTruncation) {
  reopen();
  const SegmentFile third = segment_files(*log_).at(2);
  ASSERT_TRUE(fs_.remove(third.path));
  log_->set_loss({{Kind::kGap, third.from, third.to, 35}});
  ASSERT_TRUE(log_->truncate_to(20, "/logs/kept"));
  EXPECT_EQ(kept_in("/logs/kept"), (std::vector<Offset>{30, 35}));
  EXPECT_EQ(log_->end_offset(), 20);
  EXPECT_EQ(log_->loss()->kind, Kind::kEnd);
}

TEST_F(LogLossTest, SegmentDeletedWhileOpen_DoesNotStopRetention) {
  options_.config.retention_bytes = 2 * options_.config.segment_bytes;
  reopen();
  remove(0);
  ASSERT_TRUE(log_->apply_retention(kNow, 40));
  EXPECT_EQ(log_->start_offset(), 20);
}

TEST_F(LogLossTest, AllSegmentsDeleted_IsAGapUpToTheEnd) {
  for (const Offset base : {0, 10, 20, 30}) remove(base);
  EXPECT_EQ(reopen(), (LogLoss{Kind::kGap, 0, 40, 35}));
}

TEST_F(LogLossTest, RetentionJustBeforeACrash_IsNoLoss) {
  options_.config.retention_bytes = 2 * options_.config.segment_bytes;
  reopen();
  ASSERT_FALSE(log_->apply_retention(kNow, 40).value().empty());
  options_.clean_shutdown = false;
  EXPECT_EQ(reopen(), std::nullopt);
  EXPECT_EQ(log_->start_offset(), 20);
}

TEST_F(LogLossTest, FirstSegmentDeletedSoonAfterRetention_IsAGap) {
  reopen();
  ASSERT_TRUE(log_->advance_start_offset(15, 40).value());
  ASSERT_FALSE(log_->apply_retention(kNow, 40).value().empty());
  remove(10);
  options_.log_start_offset = 15;
  options_.clean_shutdown = false;
  EXPECT_EQ(reopen(), (LogLoss{Kind::kGap, 15, 20, 35}));
}

// A log that was never compacted gives its start as the first dirty offset.
TEST_F(LogLossTest, EmptiedFirstSegmentOfATrimmedLog_IsAGap) {
  reopen();
  ASSERT_TRUE(log_->advance_start_offset(5, 40).value());
  options_.log_start_offset = 5;
  options_.first_dirty_offset = log_->first_dirty_offset();
  ASSERT_TRUE(log_->close());
  ASSERT_TRUE(write_file_atomically(fs_, segment_path(options_.directory, 0, kLogSuffix), ""));
  EXPECT_EQ(reopen(), (LogLoss{Kind::kGap, 5, 10, 35}));
}

TEST_F(LogLossTest, RaisedLogStartAfterACleanStop_IsAGap) {
  options_.log_start_offset = 25;
  EXPECT_EQ(reopen(), (LogLoss{Kind::kGap, 0, 25, 35}));
}

TEST_F(LogLossTest, WrongTimeIndex_DoesNotExpireItsSegment) {
  const std::string path = segment_path(options_.directory, 0, kTimeIndexSuffix);
  const std::string right = read_file(fs_, path).value();
  std::string lowered = right, raised = right;
  lowered[right.size() - 10] = 0;
  raised[right.size() - 11] = 1;
  for (const std::string& wrong : {lowered, raised, right + std::string(120, '\0')}) {
    ASSERT_TRUE(write_file_atomically(fs_, path, wrong));
    EXPECT_EQ(reopen(), std::nullopt);
    ASSERT_TRUE(log_->apply_retention(kNow, 35));
    EXPECT_EQ(log_->start_offset(), 0);
    EXPECT_EQ(read_file(fs_, path).value(), right);
  }
}

TEST_F(LogLossTest, DeletedEpochs_AreReadFromTheBatches) {
  ASSERT_TRUE(fs_.remove(join_path(options_.directory, kEpochsFile)));
  EXPECT_EQ(reopen(), std::nullopt);
  EXPECT_EQ(log_->latest_epoch(), LeaderEpoch{0});
  EXPECT_EQ(log_->epoch_for_offset(0), LeaderEpoch{0});
}

TEST_F(LogLossTest, Finding_OutlivesTheNextCheckpoint) {
  remove(30);
  const auto found = reopen();
  options_.recovery_point = 30;
  options_.high_watermark = 30;
  EXPECT_EQ(reopen(), found);
  log_->set_loss(std::nullopt);
  EXPECT_EQ(reopen(), std::nullopt);
}

TEST_F(LogLossTest, TruncationAtTheGap_LeavesAShortLog) {
  remove(20);
  reopen();
  ASSERT_TRUE(log_->truncate_to(35));
  EXPECT_TRUE(log_->loss()->is_gap());
  ASSERT_TRUE(log_->truncate_to(20));
  EXPECT_EQ(log_->loss()->kind, Kind::kEnd);
}

TEST_F(LogLossTest, TruncationWithAFolder_KeepsWhatItRemoves) {
  reopen();
  const std::string folder = truncated_folder_of(*log_, 1234);
  EXPECT_EQ(folder, "/logs/t-0.truncated-1234-stray");
  ASSERT_TRUE(log_->truncate_to(15, folder));
  EXPECT_EQ(log_->end_offset(), 15);
  EXPECT_EQ(kept_in(folder), (std::vector<Offset>{15, 20, 25, 30, 35}));
  ASSERT_TRUE(log_->truncate_fully_and_start_at(0, "/logs/all"));
  EXPECT_EQ(kept_in("/logs/all"), (std::vector<Offset>{0, 5, 10}));
}

TEST_F(LogLossTest, NoSpaceForTheFolder_LeavesTheLogWhole) {
  reopen();
  fs_.limit_space(fs_.used_space());
  EXPECT_FALSE(log_->truncate_to(15, "/logs/kept"));
  EXPECT_EQ(log_->end_offset(), 40);
  EXPECT_FALSE(fs_.exists("/logs/kept"));
}

// What is written reads back, and a text with one byte changed is refused or read as what it says.
TEST(LogLossText, AnyText_IsRefusedOrConsistent) {
  for (uint64_t seed = 1; seed <= 2000; ++seed) {
    Random random(seed);
    const auto any = [&] { return static_cast<Offset>(random.next() >> (1 + random.below(63))); };
    const LogLoss loss{static_cast<Kind>(1 + random.below(3)), any(), any(), any()};
    std::string text = encode_loss(loss);
    ASSERT_EQ(decode_loss(text), loss);
    text[random.below(text.size())] = static_cast<char>(random.below(128));
    if (const auto other = decode_loss(text)) ASSERT_EQ(decode_loss(encode_loss(*other)), other);

    const TruncatedFolder folder{{"a.b-c", static_cast<int32_t>(random.below(1000))}, any()};
    std::string name =
        fmt::format("a.b-c-{}.truncated-{}-stray", folder.partition.partition, folder.created_ms);
    ASSERT_EQ(parse_truncated_folder(name), folder);
    name.resize(random.below(name.size()));
    ASSERT_EQ(parse_truncated_folder(name), std::nullopt);
  }
}

}  // namespace
}  // namespace tributary::storage::test
