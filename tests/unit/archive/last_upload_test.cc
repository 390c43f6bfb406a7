#include "tributary/archive/last_upload.h"

#include <gtest/gtest.h>

#include "tributary/archive/gaps.h"

namespace tributary::archive {
namespace {

TEST(DeletedLog, AnyDescription_IsReadBackAndNoPartOfIt) {
  for (uint64_t seed = 0; seed < 200; ++seed) {
    Random random(seed);
    const auto number = [&] { return static_cast<int64_t>(random.next() >> (1 + random.below(63))); };
    const auto flag = [&] { return random.one_in(2); };
    DeletedLog log{"orders",
                   {LeaderEpoch{3}, number(), number(), number(), flag(), flag()},
                   number(),
                   number(),
                   flag() ? kNoNode : NodeId{2},
                   flag(),
                   flag(),
                   number()};
    while (flag()) log.term.absent.push_back({number(), number()});
    log.manifest = {static_cast<int32_t>(random.below(5)), {{"retention.ms", "1"}}};
    const std::string text = to_json(log);
    EXPECT_EQ(parse_deleted_log(text), log) << seed;
    EXPECT_FALSE(parse_deleted_log(text.substr(0, random.below(text.size() - 1)))) << seed;
  }
}

TEST(LostMark, OffsetsWithoutAnObject_AreAGapDespiteAnAbsence) {
  SegmentListing stored;
  stored.add(SegmentObject{10, 20, LeaderEpoch{0}, 1, 1, 1, 0, false}.name(), 100);
  stored.add("absent-0-10", 0);
  stored.add("lost-4-25", 0);
  EXPECT_EQ(find_gaps(stored, Timeline::of(stored)), (std::vector<OffsetRange>{{4, 10}, {20, 25}}));
}

}  // namespace
}  // namespace tributary::archive
