// A piece of a log that is written to files again reads like the log.
#include "tributary/storage/stored_segment.h"

#include "log_support.h"
#include "tributary/storage/memory_file_system.h"

namespace tributary::storage::test {
namespace {

class StoredSegmentTest : public testing::Test {
 protected:
  void SetUp() override {
    log_ = open_log(options_for(fs_));
    ASSERT_TRUE(append(*log_, make_batch({.records = 3})));
    ASSERT_TRUE(append(*log_, make_batch({.value_size = 40'000, .producer_id = 5, .transactional = true})));
    ASSERT_TRUE(append(*log_, make_batch({.records = 2})));
    ASSERT_TRUE(append(*log_, make_marker(5, 0, true), AppendOrigin::kCoordinator));
    for (int i = 0; i < 20; ++i) ASSERT_TRUE(append(*log_, make_batch({.records = 2, .value_size = 5'000})));
  }

  // The log from `offset` on.
  std::shared_ptr<const StoredSegment> store(Offset offset) {
    const auto content = read(*log_, {offset, 1 << 20, Isolation::kCommitted, true}, log_->end_offset());
    EXPECT_TRUE(content);
    auto stored = StoredSegment::create(fs_, fmt::format("/cache/{}", offset), content->bytes,
                                        log_->end_offset(), encode_txn_index(content->aborted), nullptr);
    EXPECT_TRUE(stored) << (stored ? "" : stored.error().message);
    return stored ? *stored : nullptr;
  }
  MemoryFileSystem fs_;
  std::unique_ptr<Log> log_;
};

TEST_F(StoredSegmentTest, EachOffset_ReadsAsInTheLog) {
  const auto stored = store(0);
  ASSERT_TRUE(stored);
  for (Offset offset = 0; offset < log_->end_offset(); ++offset) {
    for (const size_t most : {size_t{1}, size_t{10'000}, size_t{1} << 20}) {
      const ReadRequest request{offset, most, Isolation::kCommitted, true};
      const auto expected = read(*log_, request, log_->end_offset()),
                 got = read(stored->plan_read(request, INT64_MAX));
      ASSERT_TRUE(expected && got) << offset;
      EXPECT_EQ(got->bytes, expected->bytes) << offset;
      ASSERT_EQ(got->aborted.size(), expected->aborted.size()) << offset;
      if (!got->aborted.empty()) EXPECT_EQ(got->aborted[0].first_offset, expected->aborted[0].first_offset);
    }
  }
  EXPECT_EQ(
      read(stored->plan_read({log_->end_offset(), 1, Isolation::kCommitted, true}, INT64_MAX)).error().code,
      Errc::kOutOfRange);
}

// The transaction began before the piece does.
TEST_F(StoredSegmentTest, TransactionFromBefore_IsNamedUpToItsMarker) {
  const auto stored = store(4);
  ASSERT_TRUE(stored);
  EXPECT_EQ(read(stored->plan_read({4, 1, Isolation::kCommitted, true}, INT64_MAX))->aborted.size(), 1u);
  EXPECT_EQ(read(stored->plan_read({7, 1, Isolation::kCommitted, true}, INT64_MAX))->aborted.size(), 0u);
}

TEST_F(StoredSegmentTest, Timestamps_AreFound) {
  const auto stored = store(0);
  ASSERT_TRUE(stored);
  auto lookup = stored->plan_timestamp_lookup(kNow + 1, 0, log_->end_offset(), 1 << 20);
  const auto found = lookup.execute(ReadMode::kBlocking);
  ASSERT_TRUE(found);
  EXPECT_EQ(found->offset,
            log_->plan_timestamp_lookup(kNow + 1, log_->end_offset())->execute(ReadMode::kBlocking)->offset);
  EXPECT_EQ(
      stored->plan_timestamp_lookup(kNow + 1'000'000, 0, 100, 1 << 20).execute(ReadMode::kBlocking)->offset,
      -1);
  EXPECT_EQ(stored->plan_timestamp_lookup(kNow, 2, 100, 1 << 20).execute(ReadMode::kBlocking)->offset, 2)
      << "earlier records do not count";
}

// Producer 1 has written offset 0 only, 2 also a later one, and 3 has an open transaction.
TEST(ProducersOfAnArchive, LogThatStartsLater_KnowsThoseThatItsBatchesDoNotShow) {
  MemoryFileSystem old_disk, new_disk;
  const auto leader = open_log(options_for(old_disk));
  for (const int64_t producer : {1, 2, 3})
    ASSERT_TRUE(append(*leader, make_batch({.producer_id = producer, .transactional = producer == 3})));
  ASSERT_TRUE(append(*leader, make_batch({.producer_id = 2, .sequence = 1})));
  EXPECT_TRUE(producers_before(leader->producer_snapshot(), 0).value().empty());
  auto replica = open_log(options_for(new_disk));
  ASSERT_TRUE(replica->truncate_fully_and_start_at(3));
  ASSERT_TRUE(replica->take_producers(leader->producer_snapshot()));
  const auto fetched = read_from(*leader, 3);
  ASSERT_TRUE(replica->append_as_follower(fetched.value().bytes));
  ASSERT_TRUE(replica->write_staged());
  replica.reset();  // without closing it, as in a crash
  replica = open_log(options_for(new_disk));
  EXPECT_EQ(replica->producer_count(), 2u);
  EXPECT_EQ(replica->last_stable_offset(4), 4);
  const auto repeated = append(*replica, make_batch({.producer_id = 1}));
  ASSERT_TRUE(repeated);
  EXPECT_TRUE(repeated->duplicate);
  EXPECT_EQ(repeated->first_offset, 0);
}

TEST(ProducersOfAnArchive, LogThatStartsWithinABatch_KeepsThem) {
  MemoryFileSystem old_disk, new_disk;
  const auto leader = open_log(options_for(old_disk)), replica = open_log(options_for(new_disk));
  ASSERT_TRUE(append(*leader, make_batch({.producer_id = 1})));
  ASSERT_TRUE(append(*leader, make_batch({.records = 3})));
  ASSERT_TRUE(replica->truncate_fully_and_start_at(2));
  ASSERT_TRUE(replica->take_producers(leader->producer_snapshot()));
  const auto fetched = read_from(*leader, 2);
  ASSERT_TRUE(replica->append_as_follower(fetched.value().bytes));
  ASSERT_TRUE(replica->write_staged());
  EXPECT_EQ(replica->producer_count(), 1u);
}

TEST(ProducersOfAnArchive, DamagedSnapshot_IsRefused) {
  MemoryFileSystem disk;
  const auto log = open_log(options_for(disk));
  auto snapshot = log->producer_snapshot();
  snapshot.back() ^= 1;
  EXPECT_EQ(log->take_producers(snapshot).error().code, Errc::kCorruption);
}

TEST_F(StoredSegmentTest, DamagedBatch_IsRefused) {
  auto content = read_from(*log_, 0);
  ASSERT_TRUE(content);
  content->bytes[content->bytes.size() / 2] ^= 1;
  const auto stored = StoredSegment::create(fs_, "/cache/x", content->bytes, log_->end_offset(), {}, nullptr);
  ASSERT_FALSE(stored);
  EXPECT_EQ(stored.error().code, Errc::kCorruption);
}

}  // namespace
}  // namespace tributary::storage::test
