#include <gmock/gmock.h>

#include "tributary/base/random.h"
#include "tributary/link/mirror_topic.h"

namespace tributary::link {
namespace {

using testing::ElementsAre;
using testing::Optional;

Uuid lineage_id(uint8_t number) {
  Uuid id;
  id.bytes.fill(number);
  return id;
}

MirrorTopic restored_from(uint8_t source, uint8_t own, std::vector<Offset> ends) {
  MirrorTopic record{"@archive", "", "eu", "t", lineage_id(source), MirrorTopicState::kPromoted, ""};
  record.own_id = lineage_id(own);
  record.ends = std::move(ends);
  return record;
}

TEST(Lineage, EachAncestorEndsWhereTheShortestCopyEnded) {
  MirrorTopic record = restored_from(2, 3, {50, 300, 7});
  record.ancestors = restored_from(1, 2, {100, 200}).lineage_of("t", lineage_id(2), 3);
  EXPECT_THAT(record.lineage_of("t", lineage_id(3), 3),
              ElementsAre(Ancestor{"eu", "t", lineage_id(2), {50, 300, 7}},
                          Ancestor{"eu", "t", lineage_id(1), {50, 200, 0}}));
}

TEST(Lineage, OnlyAFinishedRestoreUnderTheSameNameHasAncestors) {
  MirrorTopic record = restored_from(1, 2, {100});
  EXPECT_TRUE(record.lineage_of("other", lineage_id(2), 1).empty());
  EXPECT_TRUE(record.lineage_of("t", lineage_id(9), 1).empty());
  EXPECT_TRUE(restored_from(1, 2, {-1}).lineage_of("t", lineage_id(2), 1).empty());
  record.state = MirrorTopicState::kPromoting;
  EXPECT_TRUE(record.lineage_of("t", lineage_id(2), 1).empty());
}

TEST(Lineage, AShiftedMirrorSharesOnlyTheOffsetsBeforeItsShift) {
  MirrorTopic record{"eu", "all", "eu", "t", lineage_id(1), MirrorTopicState::kMirror, ""};
  record.shifts[1].rejoin(100, 120);
  EXPECT_THAT(record.lineage_of("eu.t", lineage_id(2), 2).at(0).ends, ElementsAre(kAllOffsets, 100));
}

TEST(Lineage, TheBestCommonAncestorCounts) {
  const Lineage one{{"", "", lineage_id(1)}, {"", "", lineage_id(2), {180}}};
  const Lineage other{{"", "", lineage_id(2)}, {"", "", lineage_id(1), {100}}};
  EXPECT_THAT(common_ends(one, other, 2), Optional(ElementsAre(180, 0)));
  EXPECT_FALSE(common_ends(one, {{"", "", lineage_id(3)}}, 1));
  EXPECT_FALSE(common_ends({{"", "", Uuid{}}}, {{"", "", Uuid{}}}, 1));
}

// The source is cut at any point, again and again, while the mirror is anywhere in its copy.
TEST(OffsetShifts, EveryRecordOfTheSourceKeepsItsPlaceInTheMirror) {
  for (uint64_t seed = 0; seed < 500; ++seed) {
    Random random(seed);
    std::vector<int> source, mirror;
    OffsetShifts shifts;
    for (int round = 0, next = 0; round < 8; ++round) {
      for (auto count = random.below(6); count > 0; --count) source.push_back(next++);
      for (auto count = random.below(8); count > 0; --count) {
        const Offset offset = shifts.there(std::ssize(mirror));
        if (offset == std::ssize(source)) break;
        ASSERT_EQ(shifts.here(offset), std::ssize(mirror)) << seed;
        mirror.push_back(source.at(static_cast<size_t>(offset)));
      }
      source.resize(random.below(source.size() + 1));
      shifts.rejoin(std::ssize(source), std::ssize(mirror));
      ASSERT_TRUE(std::ranges::is_sorted(mirror, std::less_equal<>())) << seed;
      for (Offset offset = 0; offset <= std::ssize(mirror); ++offset)
        ASSERT_EQ(shifts.inverse().here(offset), shifts.there(offset));
      for (Offset offset = 0; offset < shifts.there(std::ssize(mirror)); ++offset)
        ASSERT_EQ(mirror.at(static_cast<size_t>(shifts.here(offset))),
                  source.at(static_cast<size_t>(offset)));
    }
  }
}

TEST(GatherLayout, NoSourcePartitionEverMoves) {
  for (uint64_t seed = 0; seed < 200; ++seed) {
    Random random(seed);
    GatherLayout layout{lineage_id(1)};
    std::vector<size_t> readers;
    for (size_t round = 0, partitions = 1; round < 8; ++round, partitions += random.below(3)) {
      const size_t sources = random.below(20);
      layout.extend(sources, partitions);
      while (readers.size() < sources) readers.push_back(readers.size() % partitions);
      layout = parse_layout(to_json(layout));
      for (size_t i = 0; i < readers.size(); ++i) ASSERT_EQ(layout.reader_of(i), readers[i]) << seed;
      ASSERT_FALSE(layout.reader_of(readers.size()));
    }
  }
}

TEST(MirrorRecord, ItsOriginSurvivesItsTextAndDamageDoesNoHarm) {
  MirrorTopic record = restored_from(2, 3, {50, 300});
  record.ancestors = {{"us", "eu.t", lineage_id(1), {10, 20}}};
  record.shifts[1] = {{{100, 20}, {150, 25}}};
  record.layout.extend(4, 2);
  record.predecessor = "a/b/c";
  record.resumes = to_json(restored_from(4, 5, {}));
  record.is_restored = record.has_own_retention = true;
  const std::string text = to_json(record);
  ASSERT_EQ(parse_mirror_topic(text), record);
  Random random(1);
  for (int round = 0; round < 5000; ++round) {
    std::string damaged = text;
    damaged[random.below(text.size())] = "0-9[]{},\"e"[random.below(10)];
    if (const auto read = parse_mirror_topic(damaged)) {
      ASSERT_EQ(parse_mirror_topic(to_json(*read)), *read) << damaged;
    }
  }
}

}  // namespace
}  // namespace tributary::link
