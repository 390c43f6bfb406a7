// What `topic resend` takes from a folder of segments.
#include "operator/cli/topics/segment_folder.h"

#include <filesystem>
#include <fstream>

#include "tributary/base/random.h"
#include "unit/storage/log_support.h"

namespace tributary::cli {
namespace {

using storage::test::make_batch;
using storage::test::make_marker;

class SegmentFolderTest : public ::testing::Test {
 public:
  SegmentFolderTest() { std::filesystem::create_directories(folder_); }
  ~SegmentFolderTest() override { std::filesystem::remove_all(folder_); }

 protected:
  void write(const std::string& name, const std::vector<std::vector<uint8_t>>& batches) {
    std::ofstream file(folder_ / name, std::ios::binary);
    for (const auto& batch : batches) file << as_text(batch);
  }
  Result<uint64_t> read() {
    visited_.clear();
    return read_segment_folder(folder_, [this](const wire::BatchView& batch) {
      visited_.push_back(batch.base_offset());
      return Status{};
    });
  }

  const std::filesystem::path folder_ =
      std::filesystem::temp_directory_path() / ("segment-folder-" + std::to_string(getpid()));
  std::vector<Offset> visited_;
};

TEST_F(SegmentFolderTest, AbortedAndOpenTransactions_AreLeftOut) {
  const auto in_transaction = [](int64_t producer, Offset offset) {
    return make_batch({.producer_id = producer, .transactional = true}, offset);
  };
  write("00000000000000000010.log", {make_batch({}, 10), in_transaction(1, 11), in_transaction(2, 12)});
  write("00000000000000000013.log",
        {make_marker(1, 0, true, 0, 13), in_transaction(1, 14), make_marker(2, 0, false, 0, 15),
         make_marker(1, 0, false, 0, 16), in_transaction(2, 17)});
  EXPECT_EQ(read().value(), 2u);
  EXPECT_EQ(visited_, (std::vector<Offset>{10, 12, 14}));
}

TEST_F(SegmentFolderTest, FileCutAnywhere_IsRefusedBeforeAnythingIsVisited) {
  for (uint64_t seed = 1; seed <= 200; ++seed) {
    Random random(seed);
    std::vector<uint8_t> last = make_batch({.records = 3}, 1);
    last.resize(1 + random.below(last.size() - 1));
    write("00000000000000000000.log", {make_batch({}), last});
    EXPECT_EQ(read().error().code, Errc::kCorruption);
    EXPECT_TRUE(visited_.empty());
  }
}

}  // namespace
}  // namespace tributary::cli
