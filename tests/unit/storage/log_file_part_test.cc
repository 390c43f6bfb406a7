// Records that are sent from the log's files: ReadPlan::in_file.
#include <sys/socket.h>
#include <unistd.h>

#include <filesystem>

#include "log_support.h"
#include "tributary/base/random.h"
#include "tributary/storage/memory_file_system.h"

namespace tributary::storage::test {
namespace {

constexpr size_t kLarge = 10'000;  // of a batch's value: a few of them are worth sending from the file

std::vector<uint8_t> content(const ReadPlan::FilePart& part) {
  std::vector<uint8_t> bytes(part.outcome.bytes);
  const auto got = part.file->read_at(part.position, bytes, ReadMode::kBlocking);
  EXPECT_TRUE(got && *got == bytes.size());
  return bytes;
}

class LogFilePartTest : public testing::Test {
 protected:
  explicit LogFilePartTest(int64_t segment_bytes = 300'000) {
    LogConfig config;
    config.segment_bytes = segment_bytes;
    LogOptions options = options_for(fs_, config);
    options.probe = &probe_;
    log_ = open_log(std::move(options));
  }
  void fill(int batches) {
    for (int i = 0; i < batches; ++i) ASSERT_TRUE(append(*log_, make_batch({.value_size = kLarge})));
  }
  Result<std::optional<ReadPlan::FilePart>> part(ReadRequest request, Offset high_watermark,
                                                 ReadMode mode = ReadMode::kBlocking) {
    request.in_file = true;
    TRIBUTARY_ASSIGN(ReadPlan plan, log_->plan_read(request, high_watermark));
    return plan.in_file(mode);
  }

  MemoryFileSystem fs_;
  LogProbe probe_;
  std::unique_ptr<Log> log_;
};

TEST_F(LogFilePartTest, AnyRead_HasTheSameRecordsAsACopy) {
  Random random(7);
  for (int i = 0; i < 400; ++i) {
    ASSERT_TRUE(append(*log_, make_batch({.records = 1 + static_cast<int>(random.below(4)),
                                          .value_size = random.below(random.below(2) ? 200 : 20'000)})));
  }
  ASSERT_GT(log_->segment_count(), 3u);
  int sent = 0;
  for (int i = 0; i < 2000; ++i) {
    const Offset offset = static_cast<Offset>(random.below(static_cast<uint64_t>(log_->end_offset())));
    const Offset committed =
        offset + static_cast<Offset>(random.below(static_cast<uint64_t>(log_->end_offset() - offset) + 1));
    const auto isolation = random.below(2) ? Isolation::kLogEnd : Isolation::kHighWatermark;
    const ReadRequest request{offset, random.below(200'000), isolation, random.below(2) != 0};
    const auto got = part(request, committed);
    ASSERT_TRUE(got) << got.error().message;
    const auto copy = read(*log_, request, committed);
    ASSERT_TRUE(copy);
    if (!*got) continue;
    ++sent;
    const auto bytes = content(**got);
    ASSERT_LE(bytes.size(), copy->bytes.size());
    EXPECT_TRUE(std::equal(bytes.begin(), bytes.end(), copy->bytes.begin()));
    const auto batches = base_offsets(bytes);
    EXPECT_LT(batches.back(), committed);
    EXPECT_LE((*got)->outcome.next_offset, committed);
    EXPECT_GT((*got)->outcome.next_offset, batches.back());
  }
  EXPECT_GT(sent, 300);
}

TEST_F(LogFilePartTest, FewOrUncommittedRecords_AreCopied) {
  fill(20);
  EXPECT_TRUE(*part({0, 1 << 20, Isolation::kLogEnd, true}, 20));
  EXPECT_FALSE(*part({0, 20'000, Isolation::kLogEnd, true}, 20));
  EXPECT_FALSE(*part({0, 1 << 20, Isolation::kLogEnd, true}, 2));
  EXPECT_FALSE(*part({10, 1 << 20, Isolation::kLogEnd, true}, 10)) << "a follower reads beyond them";
}

TEST_F(LogFilePartTest, LargeBatches_AreSentWhereverTheyAre) {
  LogOptions options = options_for(fs_);
  options.directory = "/logs/t-1";
  log_ = open_log(std::move(options));
  for (int i = 0; i < 20; ++i) ASSERT_TRUE(append(*log_, make_batch({.value_size = 40'000})));
  const auto end_of = [&](Offset offset, size_t max_bytes) {
    const auto got = part({offset, max_bytes, Isolation::kHighWatermark, true}, 20, ReadMode::kCached);
    return got && *got ? (*got)->outcome.next_offset : -1;
  };
  for (Offset offset = 0; offset < 20; ++offset) EXPECT_EQ(end_of(offset, 50'000), offset + 1);
  EXPECT_EQ(end_of(3, 125'000), 6);
  EXPECT_EQ(end_of(3, 1000), -1) << "a batch above the limit is copied";
}

TEST_F(LogFilePartTest, EightReadersOfSealedSegments_FindTheFilesOpen) {
  fill(300);
  for (const ReadMode mode : {ReadMode::kBlocking, ReadMode::kCached}) {
    for (Offset offset = 0; offset < 8 * 29; offset += 29) {
      const auto got = part({offset, 1 << 20, Isolation::kHighWatermark, true}, 300, mode);
      EXPECT_TRUE(got && *got) << offset;
    }
  }
}

TEST_F(LogFilePartTest, AbortedTransactions_AreNamed) {
  ASSERT_TRUE(append(*log_, make_batch({.value_size = 40'000, .producer_id = 5, .transactional = true})));
  ASSERT_TRUE(append(*log_, make_marker(5, 0, true), AppendOrigin::kCoordinator));
  fill(5);
  const auto got = part({0, 1 << 20, Isolation::kCommitted, true}, log_->end_offset());
  ASSERT_TRUE(got && *got);
  ASSERT_EQ((*got)->outcome.aborted.size(), 1u);
  EXPECT_EQ((*got)->outcome.aborted[0].producer_id, ProducerId{5});
}

TEST_F(LogFilePartTest, NotCached_IsCheckedWhenItIsRead) {
  fill(10);
  const std::string file = "/logs/t-0/00000000000000000000.log";
  ASSERT_TRUE(fs_.flip_bit(file, log_->size_bytes() / 2 + 100, 2));
  fs_.evict(file);
  const ReadRequest request{0, 1 << 20, Isolation::kHighWatermark, true};
  EXPECT_EQ(part(request, 10, ReadMode::kCached).error().code, Errc::kWouldBlock);
  const auto got = part(request, 10);
  ASSERT_TRUE(got && *got);
  EXPECT_EQ((*got)->outcome.next_offset, 5);
  EXPECT_EQ(base_offsets(content(**got)), (std::vector<Offset>{0, 1, 2, 3, 4}));
  EXPECT_EQ(part({5, 1 << 20, Isolation::kHighWatermark, true}, 10).error().code, Errc::kCorruption);
  EXPECT_EQ(probe_.corrupt_batches.value(), 1u);
}

class LargeSegmentTest : public LogFilePartTest {
 protected:
  static constexpr int kBatches = 2500;  // more than the kernel reads ahead

  LargeSegmentTest() : LogFilePartTest(100 << 20) { fill(kBatches); }
  auto from(Offset offset, ReadMode mode) {
    return part({offset, 10 * (kLarge + 100), Isolation::kHighWatermark, true}, kBatches, mode);
  }
  void evict() { fs_.evict("/logs/t-0/00000000000000000000.log"); }
};

TEST_F(LargeSegmentTest, MissAfterAWholePass_IsNoReasonToCheckTheRestAgain) {
  evict();
  for (Offset next = 0; next < kBatches - 10;)
    next = from(next, ReadMode::kBlocking).value()->outcome.next_offset;
  ASSERT_TRUE(from(kBatches - 10, ReadMode::kBlocking));
  evict();
  ASSERT_TRUE(from(0, ReadMode::kBlocking));
  EXPECT_FALSE(from(100, ReadMode::kCached));
  EXPECT_TRUE(from(2000, ReadMode::kCached));
}

// The memory file system has the whole file in its cache after one read.
TEST_F(LogFilePartTest, ReadAhead_IsCheckedOnce) {
  fill(20);
  fs_.evict("/logs/t-0/00000000000000000000.log");
  const auto from = [&](Offset offset, ReadMode mode) {
    return part({offset, 10 * (kLarge + 100), Isolation::kHighWatermark, true}, 20, mode);
  };
  const Offset next = from(0, ReadMode::kBlocking).value()->outcome.next_offset;
  ASSERT_LT(next, 20);
  EXPECT_TRUE(from(0, ReadMode::kCached));
  const auto ahead = from(next, ReadMode::kCached);
  ASSERT_FALSE(ahead);
  EXPECT_EQ(ahead.error().code, Errc::kWouldBlock);
  EXPECT_TRUE(from(next, ReadMode::kBlocking));
  EXPECT_TRUE(from(next, ReadMode::kCached));
}

// After an unclean election even records that consumers have seen may be cut off.
TEST_F(LogFilePartTest, LogCutBelowIt_KeepsItsBytes) {
  fill(60);
  ASSERT_GT(log_->segment_count(), 1u);
  for (const Offset offset : {Offset{45}, Offset{5}}) {
    const auto got = part({offset, 1 << 20, Isolation::kHighWatermark, true}, log_->end_offset());
    ASSERT_TRUE(got && *got);
    const auto before = content(**got);
    ASSERT_TRUE(log_->truncate_to(offset + 2));
    EXPECT_EQ(log_->end_offset(), offset + 2);
    for (int i = 0; i < 20; ++i) ASSERT_TRUE(append(*log_, make_batch({.records = 2, .value_size = 3000})));
    EXPECT_EQ(content(**got), before);
    EXPECT_EQ(base_offsets(read_from(*log_, offset)->bytes)[2], offset + 2);
  }
}

TEST_F(LogFilePartTest, LogCutBelowItOnAFullDisk_IsCutWhenThereIsRoomForTheCopy) {
  fill(70);
  for (const Offset offset : {Offset{60}, Offset{5}}) {
    const auto got = part({offset, 1 << 20, Isolation::kHighWatermark, true}, log_->end_offset());
    ASSERT_TRUE(got && *got);
    const auto before = content(**got);
    const Offset end = log_->end_offset();
    const uint64_t used = fs_.used_space();
    fs_.limit_space(used + kLarge);
    EXPECT_EQ(log_->truncate_to(offset + 2).error().code, Errc::kNoSpace);
    EXPECT_EQ(fs_.used_space(), used) << "the copy is removed";
    EXPECT_EQ(log_->end_offset(), end);
    EXPECT_TRUE(read_from(*log_, end - 1));
    fs_.limit_space(UINT64_MAX);
    EXPECT_TRUE(log_->truncate_to(offset + 2));
    EXPECT_EQ(log_->end_offset(), offset + 2);
    ASSERT_TRUE(append(*log_, make_batch({.records = 2, .value_size = 30'000})));
    EXPECT_EQ(content(**got), before);
  }
}

TEST_F(LogFilePartTest, RecordsAppendedAfterACut_AreCutWithoutACopy) {
  fill(20);
  ASSERT_TRUE(*part({0, 1 << 20, Isolation::kHighWatermark, true}, 20));
  ASSERT_TRUE(log_->truncate_to(10));
  fill(5);
  fs_.limit_space(fs_.used_space());
  EXPECT_TRUE(log_->truncate_to(12));
}

TEST_F(LogFilePartTest, RecordsAppendedAfterANewStart_AreCutWithoutACopy) {
  fill(20);
  ASSERT_TRUE(*part({0, 1 << 20, Isolation::kHighWatermark, true}, 20));
  ASSERT_TRUE(log_->truncate_fully_and_start_at(3));
  fill(5);
  fs_.limit_space(fs_.used_space());
  EXPECT_TRUE(log_->truncate_to(6));
}

// The kernel may still have the pages in a socket's queue.
TEST_F(LogFilePartTest, LogCutBelowWhatWasSent_StillKeepsItsBytes) {
  fill(20);
  ASSERT_TRUE(*part({0, 1 << 20, Isolation::kHighWatermark, true}, 20));
  fs_.limit_space(fs_.used_space());
  const Status cut = log_->truncate_to(10);
  ASSERT_FALSE(cut) << "it needs a copy";
  EXPECT_EQ(cut.error().code, Errc::kNoSpace);
  EXPECT_NE(cut.error().message.find("free some space"), std::string::npos);
}

TEST_F(LogFilePartTest, SegmentCheck_LeavesThePageCacheAsItWas) {
  fill(40);
  const std::string path = "/logs/t-0/00000000000000000000.log";
  for (const bool is_cached : {true, false}) {
    if (!is_cached) fs_.evict(path);
    SegmentCheck check = log_->closed_segment_from(0).value();
    for (Result<uint64_t> checked = 1; *checked > 0;) {
      checked = check.step();
      ASSERT_TRUE(checked) << checked.error().message;
    }
    std::array<uint8_t, 1> byte;
    EXPECT_EQ((*fs_.open(path, OpenMode::kRead))->read_at(0, byte, ReadMode::kCached).has_value(), is_cached);
  }
}

TEST(PosixFilePart, SentAndThenCut_ReceiverGetsWhatWasSent) {
  std::string root = testing::TempDir() + "tributary-part-XXXXXX";
  ::mkdtemp(root.data());
  const auto fs = make_posix_file_system();
  LogOptions options = options_for(*fs);
  options.directory = root + "/t-0";
  const auto log = open_log(std::move(options));
  for (int i = 0; i < 8; ++i) ASSERT_TRUE(append(*log, make_batch({.value_size = kLarge})));
  ReadPlan plan = *log->plan_read({0, 1 << 20, Isolation::kHighWatermark, true, true}, 8);
  auto part = plan.in_file(ReadMode::kCached);
  ASSERT_TRUE(part && *part) << (part ? "the kernel does not tell what is cached" : part.error().message);
  const auto before = content(**part);

  int sockets[2];
  ASSERT_EQ(::socketpair(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK, 0, sockets), 0);
  const auto sent = (*part)->file->send_to(sockets[0], (*part)->position, before.size());
  ASSERT_TRUE(sent) << sent.error().message;
  ASSERT_GT(*sent, kLarge);
  part->reset();
  ASSERT_TRUE(log->truncate_to(1));
  for (int i = 0; i < 8; ++i) ASSERT_TRUE(append(*log, make_batch({.records = 3, .value_size = 2000})));
  std::vector<uint8_t> got(before.size());
  size_t received = 0;
  for (ssize_t some = 1; some > 0 && received < *sent;
       received += static_cast<size_t>(std::max<ssize_t>(some, 0)))
    some = ::recv(sockets[1], got.data() + received, got.size() - received, 0);
  EXPECT_EQ(received, *sent);
  EXPECT_TRUE(std::equal(got.begin(), got.begin() + static_cast<ptrdiff_t>(received), before.begin()));
  ::close(sockets[0]);
  ::close(sockets[1]);
  std::filesystem::remove_all(root);
}

}  // namespace
}  // namespace tributary::storage::test
