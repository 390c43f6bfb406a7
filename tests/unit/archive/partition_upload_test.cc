#include "tributary/archive/partition_upload.h"

#include <gmock/gmock.h>

#include "memory_store.h"
#include "sim/archive/replica.h"
#include "tributary/archive/verification.h"

namespace tributary::archive {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;

// Each segment of the log takes three records.
class PartitionUploadTest : public testing::Test, public UploadHost {
 protected:
  const storage::Log& log() const override { return replica_.log(); }
  Offset high_watermark() const override { return log().end_offset(); }
  LeaderEpoch leader_epoch() const override { return log().latest_epoch(); }
  Moment now() const override { return {seconds_ * 1000, seconds_ * 1'000'000'000}; }
  void submit() override { is_submitted_ = true; }
  void start_interval() override { ++intervals_; }
  void on_archived() override {}
  void on_lost(const OffsetRange& offsets) override { lost_.push_back(offsets); }

  void lead(const UploadOptions& options = {}) {
    ASSERT_TRUE(replica_.log().begin_epoch(LeaderEpoch{epochs_++}));
    upload_ = std::make_unique<PartitionUpload>(*this, options);
    upload_->begin();
  }
  void append(int records) {
    for (int i = 0; i < records; ++i) {
      ASSERT_TRUE(replica_.append(log().end_offset() + 1));
      if (upload_) upload_->on_committed(70);
    }
  }
  void step() {
    auto task = upload_->next_task().value();
    if (const auto* first = std::get_if<TakeOverTask>(&task))
      return upload_->on_listed(take_over(store_, address_, *first).value());
    is_submitted_ = false;
    auto* records_task = std::get_if<UploadTask>(&task);
    if (records_task == nullptr) return;
    const auto records = read_records(*records_task, [&](const storage::ReadRequest& request) {
      return std::optional(log().plan_read(request, high_watermark()).value());
    });
    ASSERT_TRUE(upload(store_, address_, *records_task, records.value(), ++uniques_, 0));
    upload_->on_uploaded(records->next, records->batches.size());
  }
  void finish() {
    while (is_submitted_) step();
  }
  void flush() {
    upload_->on_interval();
    finish();
  }
  void delete_before(Offset offset) {
    ASSERT_TRUE(replica_.log().advance_start_offset(offset, high_watermark()));
  }
  SegmentListing stored() { return list_segments(store_, address_, 0).value(); }
  std::vector<OffsetRange> gaps() { return examine(stored(), upload_->expected()).gaps; }
  void lose(size_t index) {
    ASSERT_TRUE(store_.remove(address_.prefix() + stored().objects.at(index).name()));
  }

  const PartitionAddress address_{"cluster", "t", {}, 0};
  test::MemoryStore store_;
  test::SimulatedReplica replica_;
  std::unique_ptr<PartitionUpload> upload_;
  std::vector<OffsetRange> lost_;
  int64_t seconds_ = 1;
  uint64_t uniques_ = 0;
  int epochs_ = 0, intervals_ = 0;
  bool is_submitted_ = false;
};

TEST_F(PartitionUploadTest, SmallSegments_AreAllUploadedWhenOneIntervalEnds) {
  lead();
  append(234);
  EXPECT_FALSE(is_submitted_);
  EXPECT_EQ(intervals_, 1);
  flush();
  EXPECT_EQ(upload_->next(), 234);
  EXPECT_EQ(stored().objects.size(), 17u) << "the last object has all remaining segments";
}

TEST_F(PartitionUploadTest, RepairAfterCompaction_SaysWhereTombstonesMayBeMissing) {
  lead();
  append(18);
  flush();
  replica_.log().set_first_dirty_offset(12);
  replica_.log().note_removed_tombstones(9);
  for (const size_t index : {4, 2, 1}) lose(index);
  EXPECT_THAT(upload_->repair(gaps()), IsEmpty());
  finish();
  EXPECT_THAT(gaps(), IsEmpty());
  EXPECT_THAT(stored().compacted, ElementsAre(std::pair<const Offset, bool>(3, false)));
}

// An earlier version, or Apache Kafka, may have removed the first batches of an epoch.
TEST_F(PartitionUploadTest, CopyOfACompactedLog_KeepsTheObjectsWithItsTombstones) {
  storage::LogConfig config = log().config();
  config.compact_policy = true;
  lead();
  append(3);
  lead();
  append(2);
  flush();
  append(1);
  const auto survivor = replica_.read(5, 1);
  upload_.reset();
  replica_.log().set_config(config);
  replica_.log().announce_truncation(3);
  ASSERT_TRUE(replica_.log().truncate_to(3));
  ASSERT_TRUE(replica_.log().append_as_follower(survivor));
  ASSERT_TRUE(replica_.log().write_staged());
  lead();
  flush();
  EXPECT_EQ(Timeline::of(stored()).find(3)->object.next, 5);
  EXPECT_EQ(upload_->next(), 6);
  EXPECT_THAT(gaps(), IsEmpty());
}

// A leader of epoch 1 plans its first listing at offset 2. Its successor uploads offsets 0 to 5.
class LateListingTest : public PartitionUploadTest {
 protected:
  void SetUp() override {
    lead();
    append(2);
    lead();
    late_ = std::get<TakeOverTask>(upload_->next_task().value());
    append(4);
    lead();
    flush();
    ASSERT_EQ(upload_->next(), 6);
  }
  std::optional<Offset> mark_after_listing(Offset log_end) {
    EXPECT_FALSE(take_over(store_, address_, late_, [log_end] { return log_end; }));
    return stored().diverged;
  }
  TakeOverTask late_;
};

TEST_F(LateListingTest, DeposedLeader_DoesNotMarkItsOwnRecordsAsDiverged) {
  EXPECT_FALSE(mark_after_listing(6));
}

TEST_F(LateListingTest, LeaderThatLacksTheRecords_WasRolledBack) { EXPECT_TRUE(mark_after_listing(5)); }

TEST_F(LateListingTest, LeaderThatHasCommittedMore_WasRolledBack) {
  late_.high_watermark = 7;
  EXPECT_TRUE(mark_after_listing(7));
}

TEST_F(PartitionUploadTest, Lag_IsTheAgeOfTheOldestRecordThatWaits) {
  lead();
  append(9);
  seconds_ += 300;
  upload_->on_interval();
  step();
  EXPECT_EQ(upload_->next(), 3);
  EXPECT_EQ(upload_->waiting_ns(), 300'000'000'000);
  finish();
  EXPECT_EQ(upload_->waiting_ns(), 0);
}

TEST_F(PartitionUploadTest, RecordsThatComeDuringABacklog_BeginTheirOwnInterval) {
  append(9);
  lead({.is_tiered = true});
  step();
  append(30);
  EXPECT_EQ(intervals_, 1);
  finish();
  EXPECT_EQ(upload_->next(), 9);
  flush();
  EXPECT_TRUE(upload_->is_idle());
}

TEST_F(PartitionUploadTest, Retention_WaitsForABackupThatHasStalled) {
  lead();
  append(9);
  upload_->on_interval();
  EXPECT_EQ(upload_->retention_hold(), 0);
  upload_->on_interval();
  EXPECT_TRUE(upload_->is_stalled());
  EXPECT_EQ(upload_->retention_hold(), 0);
  step();
  EXPECT_FALSE(upload_->is_stalled());
  EXPECT_EQ(upload_->retention_hold(), 3);
}

TEST_F(PartitionUploadTest, StoreThatIsNotTrusted_AllowsOnlyDeletionsOnPurpose) {
  lead({.is_tiered = true});
  append(9);
  flush();
  upload_->skip_until(2);
  EXPECT_EQ(upload_->deletable_end(true), 9);
  EXPECT_EQ(upload_->deletable_end(false), 2);
}

TEST_F(PartitionUploadTest, Repair_HoldsRetentionBackAndReturnsWhatTheLogLacks) {
  lead({.is_tiered = true});
  append(12);
  flush();
  for (const size_t index : {2u, 0u}) lose(index);
  delete_before(3);
  EXPECT_THAT(upload_->repair(gaps()), ElementsAre(OffsetRange{0, 3}));
  EXPECT_EQ(upload_->deletable_end(true), 6);
  finish();
  EXPECT_THAT(gaps(), ElementsAre(OffsetRange{0, 3}));
  EXPECT_THAT(examine(stored(), {}).overlaps, IsEmpty());
  EXPECT_EQ(upload_->deletable_end(true), 12);
}

TEST_F(PartitionUploadTest, NewLeader_FillsHolesBeforeRetentionMayPassThem) {
  lead({.is_tiered = true});
  append(12);
  flush();
  lose(1);
  lead({.is_tiered = true});
  step();
  EXPECT_EQ(upload_->deletable_end(true), 3);
  finish();
  EXPECT_THAT(gaps(), IsEmpty());
}

TEST_F(PartitionUploadTest, DeletionBeforeTheUpload_IsAGapUnlessItWasOnPurpose) {
  lead();
  append(6);
  delete_before(3);
  upload_->skip_until(3);
  flush();
  append(6);
  delete_before(9);
  flush();
  EXPECT_THAT(lost_, ElementsAre(OffsetRange{6, 9}));
  EXPECT_THAT(gaps(), ElementsAre(OffsetRange{6, 9}));
}

TEST_F(PartitionUploadTest, RecordsFromBeforeTheArchive_AreNoGap) {
  append(9);
  delete_before(3);
  lead();
  finish();
  EXPECT_THAT(gaps(), IsEmpty());
  delete_before(9);
  lose(0);
  EXPECT_THAT(gaps(), ElementsAre(OffsetRange{3, 6}));
}

// The leader that saw the change has crashed before it could store the mark.
TEST_F(PartitionUploadTest, Tiering_BeginsAtTheLogStartOfItsFirstLeader) {
  lead();
  append(9);
  flush();
  for (const Offset start : {4, 8}) {
    delete_before(start);
    lead({.is_tiered = true});
    finish();
    EXPECT_EQ(stored().tiering.value().start, 4);
  }
}

}  // namespace
}  // namespace tributary::archive
