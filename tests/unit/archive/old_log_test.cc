// Readers come to the gaps below the log start, and not to records that were removed on purpose.
#include "tributary/archive/old_log.h"

#include <gtest/gtest.h>

#include "memory_store.h"

namespace tributary::archive {
namespace {

class OldLogTest : public testing::Test {
 protected:
  void SetUp() override { ASSERT_TRUE(mark_absent(store_, address_, {0, 0})); }

  // Each object has ten offsets and one byte. The timestamp of a record is its offset.
  OldLog with(std::initializer_list<Offset> firsts, OldLog::LocalLog log = {.start = 40}) {
    for (const Offset first : firsts) {
      const SegmentObject object{first, first + 10, LeaderEpoch{0}, first, first + 9, 1};
      EXPECT_TRUE(store_.put(address_.prefix() + object.name(), as_bytes("x")));
    }
    return {list_segments(store_, address_, 0).value(), log};
  }

  const PartitionAddress address_{"cluster", "t", *Uuid::parse("AAAAAAAAAAAAAAAAAAAAAQ"), 0};
  test::MemoryStore store_;
};

TEST_F(OldLogTest, MissingObjects_AreGapsUpToTheLogStart) {
  const OldLog old = with({10, 50});
  EXPECT_EQ(old.gaps(), (std::vector<OffsetRange>{{0, 10}, {20, 40}}));
  EXPECT_EQ(old.first_stored(), 0);
  EXPECT_EQ(old.hole_at(25), (OldLog::Hole{{25, 40}, true}));
  EXPECT_FALSE(old.hole_at(10));
}

TEST_F(OldLogTest, AbsentOffsets_EndWhereAGapBegins) {
  ASSERT_TRUE(mark_absent(store_, address_, {10, 15}));
  const OldLog old = with({0, 20, 30});
  EXPECT_EQ(old.hole_at(10), (OldLog::Hole{{10, 15}, false}));
  EXPECT_EQ(old.hole_at(15), (OldLog::Hole{{15, 20}, true}));
}

TEST_F(OldLogTest, Gap_ExpiresWithTheRecordsBehindIt) {
  const OldLog old = with({0, 20, 30});
  EXPECT_EQ(old.first_retained(5, true), 0);
  EXPECT_EQ(old.first_retained(15, true), 10);
  EXPECT_EQ(old.first_retained(21, true), 20);
  EXPECT_EQ(with({}, {.start = 40, .retention_bytes = 2}).first_retained(0, true), 20);
}

TEST_F(OldLogTest, RecordsThatWereNeverCopied_ExpireAfterTheArchivedOnes) {
  const OldLog old = with({0, 10});
  EXPECT_EQ(old.first_retained(30, false), 40);
  EXPECT_EQ(old.first_retained(30, true), 20);
}

TEST_F(OldLogTest, Consumers_BeginWhereTieringDid) {
  ASSERT_TRUE(mark_tiering(store_, address_, {LeaderEpoch{0}, 0, 15}));
  EXPECT_EQ(with({0, 10, 20, 30}).first_retained(0, true), 15);
  ASSERT_TRUE(mark_tiering(store_, address_, {LeaderEpoch{0}, 1, std::nullopt}));
  EXPECT_EQ(with({}).first_retained(0, true), 40);
  EXPECT_EQ(with({}).first_stored(), 0);
}

}  // namespace
}  // namespace tributary::archive
