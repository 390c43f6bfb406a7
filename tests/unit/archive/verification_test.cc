#include "tributary/archive/verification.h"

#include <fmt/format.h>
#include <gmock/gmock.h>

#include "memory_store.h"
#include "tributary/base/random.h"

namespace tributary::archive {
namespace {

constexpr Offset kOffsets = 40;

OffsetRange random_range(Random& random) {
  const auto from = static_cast<Offset>(random.below(kOffsets));
  return {from, std::min(from + static_cast<Offset>(random.below(8)), kOffsets)};
}

bool includes(const auto& ranges, Offset offset) {
  return std::ranges::any_of(
      ranges, [&](const OffsetRange& one) { return one.from <= offset && offset < one.until; });
}

TEST(Verification, RandomListings_HaveAGapExactlyWhereNothingAccountsForAnOffset) {
  const PartitionAddress address{"cluster", "t", {}, 0};
  for (uint64_t seed = 0; seed < 500; ++seed) {
    Random random(seed);
    test::MemoryStore store;
    std::vector<OffsetRange> objects, absent{{0, 0}}, accepted;
    for (uint64_t i = 0; i < 12; ++i) {
      const OffsetRange range = random_range(random);
      if (range.from == range.until) continue;
      (i < 8 ? objects : i < 10 ? absent : accepted).push_back(range);
    }
    for (const OffsetRange& range : objects) {
      const SegmentObject object{range.from, range.until, LeaderEpoch{0}, 0, 0, random.next()};
      ASSERT_TRUE(store.put(address.prefix() + object.name(), {}));
    }
    for (const OffsetRange& range : absent) ASSERT_TRUE(mark_absent(store, address, range, LeaderEpoch{0}));
    for (const OffsetRange& range : accepted) ASSERT_TRUE(accept_gap(store, address, range));
    const PartitionFindings found = examine(list_segments(store, address, 0).value(), {kOffsets, kOffsets});
    for (Offset offset = 0; offset < kOffsets; ++offset) {
      const bool is_missing = !includes(objects, offset) && !includes(absent, offset);
      const auto copies =
          std::ranges::count_if(objects, [&](const auto& one) { return includes(std::array{one}, offset); });
      ASSERT_EQ(includes(found.gaps, offset), is_missing && !includes(accepted, offset))
          << seed << " " << offset;
      ASSERT_EQ(includes(found.accepted_gaps, offset), is_missing && includes(accepted, offset)) << seed;
      ASSERT_EQ(includes(found.overlaps, offset), copies > 1) << seed;
    }
  }
}

TEST(Verification, Walk_ListsOnceAndSkipsUnwantedPartitions) {
  test::MemoryStore store;
  store.set_page(10);
  for (const int32_t partition : {0, 1, 10}) {
    for (Offset first = 0; first < (partition == 1 ? 500 : 12); ++first) {
      const SegmentObject object{first, first + 1, LeaderEpoch{0}};
      ASSERT_TRUE(store.put(PartitionAddress{"c", "t", {}, partition}.prefix() + object.name(), {}));
    }
  }
  for (const char* stray : {"c/t/no-id/0/x", "c/t/AAAAAAAAAAAAAAAAAAAAAA/00/x", "c/settings-1.json"})
    ASSERT_TRUE(store.put(stray, {}));
  std::vector<std::string> seen;
  ArchiveVisitor visitor;
  visitor.wants_partition = [](const auto& address) { return address.partition != 1; };
  visitor.on_partition = [&](const auto& address, const auto& stored) {
    seen.push_back(fmt::format("{}: {}", address.partition, stored.objects.size()));
    return Status{};
  };
  visitor.on_settings = [&](const auto& object) { seen.push_back(object.key); };
  ASSERT_TRUE(walk_archive([&](const auto& request) { return store.list(request); }, "c/", visitor));
  EXPECT_THAT(seen, testing::ElementsAre("c/settings-1.json", "0: 12", "10: 12"));
  EXPECT_EQ(store.lists(), 4);
}

}  // namespace
}  // namespace tributary::archive
