// Segments that the cleaner has written are deleted or cut while the broker is down.
#include "cleaner_support.h"
#include "core/storage/fs/segment_name.h"
#include "core/storage/segment/compacted_segments.h"

namespace tributary::storage::test {
namespace {

constexpr std::string_view kCompactedLog = "/logs/t-0";

// Four compacted segments that began with four records each. The cleaner's *.deleted files are still there.
class CleanerLossTest : public CleanerTest {
 protected:
  CleanerLossTest() {
    config.segment_bytes = static_cast<int64_t>(4 * keyed_batch({{"k00", "v"}}).size());
    for (int i = 0; i < 17; ++i) put({{i % 4 == 1 ? "old" : fmt::format("k{:02}", i), "v"}});
    settle();
    auto pass = log->begin_cleaning({.now = now}, log->end_offset()).value();
    for (Cleaning::Next next; (next = pass->step().value()) != Cleaning::Next::kDone;) {
      if (next == Cleaning::Next::kSwap) EXPECT_TRUE(log->swap_cleaned(*pass));
    }
    first_dirty = pass->end_offset();
    log->end_cleaning(*pass);
    EXPECT_EQ(log->segment_count(), 5u);
  }
  std::string loss_at_start() {
    log.reset();
    LogOptions options = options_for(fs, config);
    options.recovery_point = recovery_point;
    options.high_watermark = recovery_point;
    options.first_dirty_offset = first_dirty;
    log = open_log(options);
    return log->loss() ? describe(*log->loss()) : "none";
  }
  static std::string path_of(Offset base) { return segment_path(kCompactedLog, base, kLogSuffix); }
  void remove_with_indexes(Offset base) {
    for (const std::string_view suffix : {kLogSuffix, kOffsetIndexSuffix, kTimeIndexSuffix})
      ASSERT_TRUE(fs.remove(segment_path(kCompactedLog, base, suffix)));
  }
  void cut(Offset base, uint64_t batches) {
    const uint64_t size = batches * static_cast<uint64_t>(config.segment_bytes) / 4;
    ASSERT_TRUE(fs.open(path_of(base), OpenMode::kReadWrite).value()->truncate(size));
  }
};

TEST_F(CleanerLossTest, WholeLog_HasNone) {
  EXPECT_EQ(loss_at_start(), "none");
  EXPECT_EQ(loss_at_start(), "none");
}

TEST_F(CleanerLossTest, SegmentDeletedWithItsIndexes_IsAGap) {
  remove_with_indexes(8);
  EXPECT_EQ(loss_at_start(), "offsets 8 to 11 are missing");
}

TEST_F(CleanerLossTest, FirstSegmentDeleted_IsAGap) {
  remove_with_indexes(0);
  EXPECT_EQ(loss_at_start(), "offsets 0 to 3 are missing");
}

TEST_F(CleanerLossTest, CompactedAndLaterSegmentsDeleted_IsAGap) {
  for (int i = 17; i < 22; ++i) put({{fmt::format("k{:02}", i), "v"}});
  settle();
  for (const Offset base : {0, 4, 8, 12, 16}) remove_with_indexes(base);
  EXPECT_EQ(loss_at_start(), "offsets 0 to 19 are missing");
}

TEST_F(CleanerLossTest, LogWithAGap_IsNotCompactedUntilThatIsSettled) {
  for (int i = 17; i < 26; ++i) put({{"old", "v"}});
  settle();
  cut(16, 0);
  EXPECT_EQ(loss_at_start(), "offsets 16 to 19 are missing");
  settle();
  EXPECT_EQ(log->cleanable(now, log->end_offset()).cleanable_bytes, 0u);
  log->set_loss(std::nullopt);
  EXPECT_GT(log->cleanable(now, log->end_offset()).cleanable_bytes, 0u);
}

TEST_F(CleanerLossTest, SegmentEmptied_IsAGap) {
  cut(4, 0);
  EXPECT_EQ(loss_at_start(), "offsets 4 to 7 are missing");
}

TEST_F(CleanerLossTest, SegmentCutBetweenBatches_IsAGap) {
  cut(4, 2);
  EXPECT_EQ(loss_at_start(), "offsets 7 to 7 are missing");
}

TEST_F(CleanerLossTest, RetentionJustBeforeACrash_IsNoLoss) {
  ASSERT_TRUE(log->advance_start_offset(8, 16) && log->apply_retention(now, 16));
  EXPECT_EQ(loss_at_start(), "none");
}

// Apache Kafka merges two segments, of which the second has only outdated records.
TEST_F(CleanerLossTest, AnotherCleanersGap_IsNoLossButALaterOneIs) {
  ASSERT_TRUE(write_file_atomically(fs, path_of(4), read_file(fs, path_of(4)).value()));
  remove_with_indexes(8);
  EXPECT_EQ(loss_at_start(), "none");
  EXPECT_EQ(loss_at_start(), "none");
  remove_with_indexes(12);
  EXPECT_EQ(loss_at_start(), "offsets 12 to 15 are missing");
}

TEST_F(CleanerLossTest, AnyChangeOfTheFile_GivesConsistentEntriesOrNone) {
  const std::string path = join_path(kCompactedLog, kCompactedSegmentsFile);
  const std::string whole = read_file(fs, path).value();
  Random random(1);
  for (int i = 0; i < 1000; ++i) {
    std::string text = whole.substr(0, random.one_in(4) ? random.below(whole.size()) + 1 : whole.size());
    text[random.below(text.size())] = "09 -\nx"[random.below(6)];
    ASSERT_TRUE(write_file_atomically(fs, path, text));
    const CompactedSegments read = read_compacted_segments(fs, std::string(kCompactedLog)).value();
    for (const CompactedSegment& one : read)
      EXPECT_TRUE(0 <= one.base && one.base <= one.end && one.end <= one.next) << text;
  }
}

}  // namespace
}  // namespace tributary::storage::test
