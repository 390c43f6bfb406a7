#include "partitions/bounded_file_system.h"

#include <fmt/format.h>

#include <filesystem>
#include <thread>

#include "tributary/storage/memory_file_system.h"
#include "unit/storage/log_support.h"

namespace tributary::broker {
namespace {

using namespace storage;
using namespace storage::test;

constexpr size_t kLimit = 8;

class BoundedFileSystemTest : public testing::Test {
 protected:
  BoundedFileSystemTest() { EXPECT_TRUE(below_.create_directories("/d/p")); }

  std::unique_ptr<File> create(const std::string& path, std::string_view content) {
    auto file = fs_.open(path, OpenMode::kCreate);
    EXPECT_TRUE(file) << file.error().message;
    put(**file, content);
    return std::move(*file);
  }
  static void put(File& file, std::string_view content) {
    const ByteView piece = as_bytes(content);
    EXPECT_TRUE(file.write_at(0, {&piece, 1}));
  }
  static std::string content_of(const File& file) {
    std::string content(file.size().value_or(0), '\0');
    const MutableBytes bytes{reinterpret_cast<uint8_t*>(content.data()), content.size()};
    const auto got = file.read_at(0, bytes, ReadMode::kBlocking);
    return got ? content.substr(0, *got) : got.error().message;
  }
  // Until nothing that was open before is.
  void use_others() {
    for (size_t i = 0; i < 3 * kLimit; ++i)
      others_.push_back(create(fmt::format("/d/other{}", others_.size()), "o"));
  }

  MemoryFileSystem below_;
  BoundedFileSystem fs_{below_, kLimit};
  std::vector<std::unique_ptr<File>> others_;
};

TEST_F(BoundedFileSystemTest, MoreFilesThanDescriptors_AllAreReadAndWritten) {
  below_.limit_open_files(kLimit);
  std::vector<std::unique_ptr<File>> files;
  for (int i = 0; i < 100; ++i) files.push_back(create(fmt::format("/d/{}", i), std::to_string(i)));
  for (int i = 0; i < 100; ++i) EXPECT_EQ(content_of(*files[i]), std::to_string(i));
  for (int i = 0; i < 100; ++i) put(*files[i], "new");
  for (int i = 0; i < 100; ++i) EXPECT_EQ(content_of(*files[i]), "new");
  EXPECT_LE(fs_.open_files(), kLimit);
  EXPECT_GE(fs_.evictions(), 300 - kLimit);
  files.clear();
  EXPECT_EQ(below_.open_files(), 0u);
  EXPECT_EQ(fs_.open_files(), 0u);
}

TEST_F(BoundedFileSystemTest, FileInSteadyUse_StaysOpen) {
  const auto busy = create("/d/busy", "busy");
  for (int i = 0; i < 50; ++i) {
    others_.push_back(create(fmt::format("/d/other{}", i), "o"));
    uint8_t byte = 0;
    EXPECT_TRUE(busy->read_at(0, {&byte, 1}, ReadMode::kCached)) << "after " << i;
  }
}

TEST_F(BoundedFileSystemTest, CachedRead_OfAClosedFile_WouldBlock) {
  const auto file = create("/d/f", "x");
  use_others();
  uint8_t byte = 0;
  const auto read = file->read_at(0, {&byte, 1}, ReadMode::kCached);
  ASSERT_FALSE(read);
  EXPECT_EQ(read.error().code, Errc::kWouldBlock);
  EXPECT_TRUE(file->read_at(0, {&byte, 1}, ReadMode::kBlocking));
  EXPECT_TRUE(file->read_at(0, {&byte, 1}, ReadMode::kCached));
}

TEST_F(BoundedFileSystemTest, ClosedFile_RenamedOrRemoved_IsTheSameFile) {
  const auto renamed = create("/d/renamed", "renamed");
  const auto displaced = create("/d/displaced", "displaced");
  const auto removed = create("/d/removed", "removed");
  const auto moved = create("/d/p/moved", "moved");
  const auto neighbour = create("/d/p-1", "neighbour");
  use_others();
  ASSERT_TRUE(fs_.rename("/d/renamed", "/d/displaced"));
  ASSERT_TRUE(fs_.remove("/d/removed"));
  ASSERT_TRUE(fs_.rename("/d/p", "/d/q"));
  create("/d/renamed", "another");
  create("/d/removed", "another");
  ASSERT_TRUE(fs_.create_directories("/d/p"));
  create("/d/p/moved", "another");
  use_others();
  EXPECT_EQ(content_of(*renamed), "renamed");
  EXPECT_EQ(content_of(*displaced), "displaced");
  EXPECT_EQ(content_of(*removed), "removed");
  EXPECT_EQ(content_of(*moved), "moved");
  EXPECT_EQ(content_of(*neighbour), "neighbour");
}

TEST_F(BoundedFileSystemTest, Eviction_IsNoSync) {
  const auto file = create("/d/f", "");
  ASSERT_TRUE(file->sync());
  ASSERT_TRUE(below_.sync_directory("/d"));
  ASSERT_TRUE(below_.sync_directory("/"));
  const uint64_t before = below_.operations();
  put(*file, "not synced");
  std::vector<std::unique_ptr<File>> readers;
  for (size_t i = 0; i < 3 * kLimit; ++i) readers.push_back(*fs_.open("/d/f", OpenMode::kRead));
  EXPECT_EQ(below_.operations(), before + 1) << "nothing but the write";
}

TEST_F(BoundedFileSystemTest, InTheBackground_FilesAreClosedBeforeAnybodyWaits) {
  std::vector<std::function<void()>> work;
  fs_.set_background([&](std::function<void()> one) { work.push_back(std::move(one)); });
  for (size_t i = 0; i < kLimit; ++i) others_.push_back(create(fmt::format("/d/{}", i), "o"));
  EXPECT_EQ(fs_.evictions(), 0u) << "whoever opens a file closes none";
  ASSERT_EQ(work.size(), 1u);
  work[0]();
  EXPECT_LT(fs_.open_files(), kLimit - 1);
  use_others();
  EXPECT_EQ(work.size(), 2u);
  EXPECT_LE(fs_.open_files(), kLimit) << "also while nobody does the work";
}

// A file system whose page cache fails to write back what it took.
class ForgetfulFileSystem final : public storage::ForwardingFileSystem {
 public:
  using ForwardingFileSystem::ForwardingFileSystem;

  class Forgetful final : public File {
   public:
    explicit Forgetful(std::unique_ptr<File> below) : below_(std::move(below)) {}
    Result<size_t> read_at(uint64_t at, MutableBytes buffer, ReadMode mode) const override {
      return below_->read_at(at, buffer, mode);
    }
    Status write_at(uint64_t at, std::span<const ByteView> pieces) override {
      return below_->write_at(at, pieces);
    }
    Status truncate(uint64_t size) override { return below_->truncate(size); }
    Status sync() override { return below_->sync(); }  // the error has been told already
    void start_writeback(uint64_t, uint64_t) override {}
    Status finish_writeback() override { return fail(Errc::kIo, "the disk is broken"); }
    Result<uint64_t> size() const override { return below_->size(); }

   private:
    std::unique_ptr<File> below_;
  };

  Result<std::unique_ptr<File>> open(const std::string& path, OpenMode mode) override {
    TRIBUTARY_ASSIGN(auto file, below().open(path, mode));
    return std::make_unique<Forgetful>(std::move(file));
  }
};

TEST(BoundedFiles, WriteBackBeforeAnEviction_Fails_TheNextSyncTells) {
  MemoryFileSystem memory;
  ForgetfulFileSystem below(memory);
  BoundedFileSystem fs(below, 1);
  const auto file = *fs.open("/f", OpenMode::kCreate);
  const ByteView piece = as_bytes("lost");
  ASSERT_TRUE(file->write_at(0, {&piece, 1}));
  const auto other = *fs.open("/g", OpenMode::kCreate);
  const Status synced = file->sync();
  ASSERT_FALSE(synced);
  EXPECT_EQ(synced.error().code, Errc::kIo);
  EXPECT_FALSE(file->sync()) << "it stays lost";
  EXPECT_TRUE(other->sync());
}

TEST(BoundedFiles, ManyLogs_FewDescriptors_TakeRecordsAndOpenAgain) {
  constexpr int kLogs = 60;
  MemoryFileSystem below;
  below.limit_open_files(12);
  BoundedFileSystem fs(below, 8);
  const auto open = [&](int i, bool clean) {
    LogOptions options = options_for(fs);
    options.directory = fmt::format("/logs/t-{}", i);
    options.name = {"t", i};
    options.clean_shutdown = clean;
    return open_log(std::move(options));
  };
  for (const bool clean : {false, true}) {
    std::vector<std::unique_ptr<Log>> logs;
    for (int i = 0; i < kLogs; ++i) logs.push_back(open(i, clean));
    for (int round = 0; round < 2; ++round)
      for (const auto& log : logs) ASSERT_TRUE(append(*log, make_batch({})));
    for (const auto& log : logs) {
      const auto back = read_from(*log, 0);
      ASSERT_TRUE(back) << back.error().message;
      EXPECT_EQ(base_offsets(back->bytes).size(), clean ? 4u : 2u);
    }
    for (const auto& log : logs) ASSERT_TRUE(log->close());
  }
}

class BoundedPosixFiles : public testing::Test {
 protected:
  void SetUp() override {
    std::string pattern = testing::TempDir() + "tributary-files-XXXXXX";
    root_ = ::mkdtemp(pattern.data());
  }
  void TearDown() override { std::filesystem::remove_all(root_); }

  std::string root_;
};

// Each thread writes to files of its own and reads those of all.
TEST_F(BoundedPosixFiles, SeveralThreads_NoWriteIsLost) {
  constexpr size_t kThreads = 4, kFiles = 32;
  constexpr uint64_t kRounds = 300;
  const auto below = make_posix_file_system();
  BoundedFileSystem fs(*below, 6);
  std::vector<std::shared_ptr<File>> files;
  for (size_t i = 0; i < kFiles; ++i)
    files.push_back(*fs.open(fmt::format("{}/{}", root_, i), OpenMode::kCreate));
  std::atomic<int> failures = 0;
  const auto work = [&](size_t thread) {
    for (uint64_t round = 1; round <= kRounds; ++round) {
      for (size_t i = thread; i < kFiles; i += kThreads) {
        std::array<uint8_t, 8> bytes;
        store_be(bytes.data(), static_cast<int64_t>(round));
        const ByteView piece = bytes;
        failures += files[i]->write_at(0, {&piece, 1}) ? 0 : 1;
        const auto& other = files[(i * 7 + round) % kFiles];
        failures += other->read_at(0, bytes, ReadMode::kBlocking) ? 0 : 1;
      }
    }
  };
  std::vector<std::thread> threads;
  for (size_t i = 0; i < kThreads; ++i) threads.emplace_back(work, i);
  for (auto& thread : threads) thread.join();
  EXPECT_EQ(failures, 0);
  EXPECT_GT(fs.evictions(), kFiles);
  EXPECT_LE(fs.open_files(), 6 + kThreads);
  for (const auto& file : files) {
    std::array<uint8_t, 8> bytes{};
    ASSERT_TRUE(file->read_at(0, bytes, ReadMode::kBlocking));
    EXPECT_EQ(load_be<int64_t>(bytes.data()), static_cast<int64_t>(kRounds));
  }
}

TEST_F(BoundedPosixFiles, FilesOpenedSideBySide_CanAllBeClosed) {
  constexpr size_t kThreads = 4, kFiles = 5'000, kOpen = 4;
  const auto below = make_posix_file_system();
  BoundedFileSystem fs(*below, kOpen);
  std::vector<std::vector<std::unique_ptr<File>>> held(kThreads);
  std::vector<std::thread> threads;
  for (auto& mine : held) {
    threads.emplace_back([&] {
      for (size_t i = 0; i < kFiles; ++i) mine.push_back(*fs.open(root_ + "/f", OpenMode::kCreate));
    });
  }
  for (auto& thread : threads) thread.join();
  for (size_t i = 0; i < 2 * kThreads; ++i) held[0].push_back(*fs.open(root_ + "/f", OpenMode::kRead));
  EXPECT_LE(fs.open_files(), kOpen);
}

// The file that is passed over, because it is in use, may be released by its holder at that moment.
TEST_F(BoundedPosixFiles, FilesReleasedWhileOthersMakeRoom_DoNotBlock) {
  constexpr size_t kThreads = 4;
  constexpr int kRounds = 50'000;
  const auto below = make_posix_file_system();
  BoundedFileSystem fs(*below, 2);
  std::atomic<int> failures = 0;
  const auto work = [&](size_t thread) {
    const std::string path = fmt::format("{}/{}", root_, thread);
    for (int round = 0; round < kRounds; ++round) {
      const auto file = fs.open(path, OpenMode::kCreate);
      failures += file && (*file)->size() ? 0 : 1;
    }
  };
  std::vector<std::thread> threads;
  for (size_t i = 0; i < kThreads; ++i) threads.emplace_back(work, i);
  for (auto& thread : threads) thread.join();
  EXPECT_EQ(failures, 0);
  EXPECT_EQ(fs.open_files(), 0u);
}

}  // namespace
}  // namespace tributary::broker
