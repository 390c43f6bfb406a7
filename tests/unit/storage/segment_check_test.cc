// The fields of a batch that its CRC does not cover: the base offset and the leader epoch.
#include "core/storage/fs/segment_name.h"
#include "log_support.h"
#include "tributary/storage/memory_file_system.h"
#include "tributary/storage/segment_files.h"

namespace tributary::storage::test {
namespace {

// Two segments of six batches with five records each. A step of a check takes four batches.
class SegmentCheckTest : public ::testing::Test {
 protected:
  static constexpr BatchSpec kSpec{.records = 5, .value_size = 60'000};
  static constexpr size_t kLastOfOffset = 7;
  static constexpr size_t kLastOfEpoch = 15;

  SegmentCheckTest() {
    EXPECT_TRUE(fs_.create_directories("/logs"));
    options_.config.segment_bytes = static_cast<int64_t>(6 * batch_size_);
    log_ = open_log(options_);
  }
  void follow(Offset base, int32_t epoch) {
    const auto batch = make_batch(kSpec, base, LeaderEpoch{epoch});
    ASSERT_TRUE(log_->append_as_follower(batch) && log_->write_staged());
  }
  void fill() {
    for (Offset base = 0; base < 60; base += 5) follow(base, 3);
  }
  void flip(size_t batch, size_t at, uint8_t bits) {
    const std::string path = segment_path(options_.directory, batch < 6 ? 0 : 30, kLogSuffix);
    const auto file = fs_.open(path, OpenMode::kReadWrite).value();
    std::array<uint8_t, 1> byte{};
    ASSERT_TRUE(file->read_at(batch % 6 * batch_size_ + at, byte, ReadMode::kBlocking));
    byte[0] ^= bits;
    const ByteView changed(byte);
    ASSERT_TRUE(file->write_at(batch % 6 * batch_size_ + at, {&changed, 1}));
  }
  bool is_whole() {
    for (auto check : {log_->closed_segment_from(0), check_of_active_segment(*log_, fs_)}) {
      Result<uint64_t> checked = 1;
      while (checked && *checked > 0) checked = check.value().step();
      if (!checked) return false;
    }
    return true;
  }
  void reopen(Offset recovery_point, bool is_clean) {
    EXPECT_TRUE(log_->close());
    options_.recovery_point = recovery_point;
    options_.high_watermark = recovery_point;
    options_.clean_shutdown = is_clean;
    log_ = open_log(options_);
  }

  const size_t batch_size_ = make_batch(kSpec).size();
  MemoryFileSystem fs_;
  LogOptions options_ = options_for(fs_);
  std::unique_ptr<Log> log_;
};

TEST_F(SegmentCheckTest, ChangedOffsetOrEpochOfAnyBatch_IsFound) {
  fill();
  for (size_t batch = 0; batch < 12; ++batch) {
    for (const size_t at : {kLastOfOffset - 1, kLastOfOffset, kLastOfEpoch}) {
      for (const uint8_t bits : {uint8_t{1}, uint8_t{4}}) {
        flip(batch, at, bits);
        EXPECT_FALSE(is_whole()) << "byte " << at << " of batch " << batch;
        flip(batch, at, bits);
      }
    }
  }
  EXPECT_TRUE(is_whole());
}

TEST_F(SegmentCheckTest, SkippedOffsetsAndEpochsThatGoBack_AreNoDamage) {
  Offset base = 0;
  for (const int32_t epoch : {-1, 1, 5, 5, 2, 2, 3, 4, 7, 7}) follow(base += 10, epoch);
  EXPECT_TRUE(is_whole());
  reopen(0, false);
  EXPECT_EQ(log_->end_offset(), 105);
}

TEST_F(SegmentCheckTest, ReadOfABatchThatLeavesItsSegment_Fails) {
  fill();
  flip(0, kLastOfOffset - 1, 1);
  EXPECT_EQ(log_->plan_read({0, 1, Isolation::kLogEnd, true}, 60)->size(ReadMode::kBlocking).error().code,
            Errc::kCorruption);
}

// A log that seemed longer than the others would win an election.
TEST_F(SegmentCheckTest, RaisedOffset_EndsTheRecoveryBeforeItsBatch) {
  fill();
  flip(8, kLastOfOffset - 1, 1);
  reopen(60, false);
  EXPECT_EQ(log_->loss(), (LogLoss{LogLoss::Kind::kEnd, 40, 60, 60}));
}

TEST_F(SegmentCheckTest, RaisedOffsetOfTheLastBatch_IsFoundAfterACleanStop) {
  fill();
  flip(11, kLastOfOffset - 1, 1);
  reopen(60, true);
  EXPECT_EQ(log_->loss(), (LogLoss{LogLoss::Kind::kEnd, 55, 60, 60}));
}

}  // namespace
}  // namespace tributary::storage::test
