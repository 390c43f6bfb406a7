#include "tributary/archive/succession.h"

#include <gtest/gtest.h>

#include "memory_store.h"
#include "tributary/archive/timeline.h"

namespace tributary::archive {
namespace {

TEST(Succession, LeaderWithoutNewRecords_StoresSomethingOnlyAfterAnUncleanElection) {
  const PartitionAddress place{"cluster", "t", *Uuid::parse("AAAAAAAAAAAAAAAAAAAAAQ"), 0};
  test::MemoryStore store;
  ASSERT_TRUE(store.put(place.prefix() + SegmentObject{0, 30, LeaderEpoch{0}}.name(), {}));
  const auto end_after = [&](int32_t epoch, Offset log_end) {
    EXPECT_TRUE(list_for_successor(store, place, 0, {{LeaderEpoch{epoch}, {log_end, LeaderEpoch{0}}}}));
    return Timeline::of(list_segments(store, place, 0).value()).end();
  };
  EXPECT_EQ(end_after(1, 30), 30);
  EXPECT_EQ(end_after(2, 15), 15);
  EXPECT_EQ(end_after(3, 30), 30);
  EXPECT_EQ(end_after(4, 30), 30);
  EXPECT_EQ(list_marks(store, place).value().epochs.size(), 2u);
}

}  // namespace
}  // namespace tributary::archive
