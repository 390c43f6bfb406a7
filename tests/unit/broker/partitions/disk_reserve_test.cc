// The reserve of a log directory, on a disk in memory.
#include "partitions/disk_reserve.h"

#include <gtest/gtest.h>

#include "tributary/storage/memory_file_system.h"

namespace tributary::broker {
namespace {

class DiskReserveTest : public testing::Test {
 protected:
  static constexpr uint64_t kDisk = 16 << 20, kReserve = kDisk / 16;

  DiskReserveTest() {
    EXPECT_TRUE(fs_.create_directories("/data"));
    fs_.limit_space(kDisk);
    reserve_.refill();
  }
  uint64_t held() { return storage::read_file(fs_, "/data/.reserve").value_or("").size(); }
  // As another program would.
  void leave_free(uint64_t bytes) {
    (void)fs_.remove("/filler");
    const std::vector<uint8_t> zeros(kDisk - fs_.used_space() - bytes);
    const ByteView piece(zeros);
    ASSERT_TRUE((*fs_.open("/filler", storage::OpenMode::kCreate))->write_at(0, {&piece, 1}));
  }
  void exhaust(SpaceUse use) {
    while (reserve_.release(use, 4096)) leave_free(0);
  }

  storage::MemoryFileSystem fs_;
  DiskReserve reserve_{fs_, "/data", 32 << 20};
};

TEST_F(DiskReserveTest, Records_AreRefusedWhileThereIsRoomBesideTheReserve) {
  EXPECT_EQ(held(), kReserve);
  leave_free(kReserve + 1000);
  reserve_.refill();
  EXPECT_TRUE(reserve_.admit(SpaceUse::kRecords, 900));
  EXPECT_FALSE(reserve_.admit(SpaceUse::kRecords, 2000));
  EXPECT_TRUE(reserve_.is_full());
  reserve_.refill();
  EXPECT_FALSE(reserve_.admit(SpaceUse::kRecords, 1)) << "a little space does not end it";
  leave_free(3 * kReserve);
  reserve_.refill();
  EXPECT_TRUE(reserve_.admit(SpaceUse::kRecords, 2000));
}

TEST_F(DiskReserveTest, EachPurpose_LeavesSomethingForMoreImportantOnes) {
  leave_free(0);
  for (const auto& [use, left] : {std::pair(SpaceUse::kRecords, kReserve),
                                  {SpaceUse::kCompaction, kReserve},
                                  {SpaceUse::kGrowth, kReserve / 4 * 3},
                                  {SpaceUse::kGroups, kReserve / 2},
                                  {SpaceUse::kIndexes, kReserve / 4},
                                  {SpaceUse::kControl, 0}}) {
    exhaust(use);
    EXPECT_EQ(held(), left);
  }
  EXPECT_TRUE(reserve_.is_full());
  leave_free(2 * kReserve);
  reserve_.refill();
  EXPECT_EQ(held(), kReserve);
  EXPECT_TRUE(reserve_.is_full()) << "the reserve comes first";
}

TEST_F(DiskReserveTest, SpaceThatWasReleasedForTheMetadata_IsNotForNewPartitions) {
  leave_free(0);
  exhaust(SpaceUse::kGrowth);
  ASSERT_TRUE(reserve_.release(SpaceUse::kControl, 100));
  EXPECT_FALSE(reserve_.admit(SpaceUse::kGrowth, 100));
  EXPECT_TRUE(reserve_.admit(SpaceUse::kGroups, 100));
}

TEST(SpaceUseOf, FollowsFromThePath) {
  EXPECT_EQ(space_use_of("orders-0/00000000000000000000.log"), SpaceUse::kRecords);
  EXPECT_EQ(space_use_of("__cluster_metadata-0-0/00000000000000000000.log"), SpaceUse::kRecords);
  EXPECT_EQ(space_use_of("orders-0/00000000000000000000.log.cleaned"), SpaceUse::kCompaction);
  EXPECT_EQ(space_use_of("orders-0/"), SpaceUse::kGrowth);
  EXPECT_EQ(space_use_of("__share_group_state-7/00000000000000000000.log"), SpaceUse::kGroups);
  EXPECT_EQ(space_use_of("__transaction_state-7/00000000000000000000.log"), SpaceUse::kGroups);
  EXPECT_EQ(space_use_of("__consumer_offsets-7/00000000000000000000.log"), SpaceUse::kGroups);
  EXPECT_EQ(space_use_of("orders-0/00000000000000000000.timeindex"), SpaceUse::kIndexes);
  EXPECT_EQ(space_use_of("__cluster_metadata-0/00000000000000000000.log"), SpaceUse::kControl);
  EXPECT_EQ(space_use_of("replication-offset-checkpoint.tmp"), SpaceUse::kControl);
}

}  // namespace
}  // namespace tributary::broker
