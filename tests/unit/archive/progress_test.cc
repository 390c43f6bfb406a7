#include "tributary/archive/progress.h"

#include <gtest/gtest.h>

#include "memory_store.h"

namespace tributary::archive {
namespace {

const Uuid kTopic = *Uuid::parse("EOOK7ipRRr6F0uyLkdVAqA");
const Progress::Key kFirst{kTopic, 0};
constexpr LogEnd kEnd{int64_t{1} << 40, LeaderEpoch{3}};

Progress of_leader(int32_t epoch, LogEnd end, bool has_hourly_files = false) {
  return {{{kFirst, {end, LeaderEpoch{epoch}, has_hourly_files}}}, {}};
}

TEST(Progress, WhatIsWritten_IsReadAndReplaced) {
  test::MemoryStore store;
  EXPECT_EQ(read_progress(store, "c", NodeId{1}), Progress{});
  for (const int32_t epoch : {4, 5}) {
    Progress progress = of_leader(epoch, kEnd, true);
    progress.manifests[kTopic] = UINT32_MAX;
    ASSERT_TRUE(write_progress(store, "c", NodeId{1}, progress));
    EXPECT_EQ(read_progress(store, "c", NodeId{1}), progress);
  }
  EXPECT_EQ(read_progress(store, "c", NodeId{2}), Progress{});
  store.set_fault(Error{Errc::kInvalidArgument, "access denied"});
  EXPECT_EQ(read_progress(store, "c", NodeId{1}), Progress{});
  store.set_fault(Error{Errc::kIo, "out of order"});
  EXPECT_FALSE(read_progress(store, "c", NodeId{1}));
}

TEST(Progress, DamagedObject_TellsNothing) {
  test::MemoryStore store;
  for (const std::string_view text :
       {"", "[", "[]", "7", R"({"partitions": 7, "manifests": {"a": 1}})",
        R"({"partitions": [[], 7, ["x", 0, 1, 1, 1, 1], ["EOOK7ipRRr6F0uyLkdVAqA", 0, "1", 1, 1, 1]]})"}) {
    ASSERT_TRUE(store.replace("c/progress-1.json", as_bytes(text)));
    EXPECT_EQ(read_progress(store, "c", NodeId{1}), Progress{}) << text;
  }
}

TEST(Progress, OnlyTheSameLog_IsArchived) {
  const Progress told = of_leader(4, kEnd);
  const std::array all{&told};
  EXPECT_TRUE(find_archived(all, kFirst, {kEnd, {}, false}));
  EXPECT_FALSE(find_archived(all, kFirst, {kEnd, {}, true}));
  EXPECT_FALSE(find_archived(all, {kTopic, 1}, {kEnd, {}, false}));
  EXPECT_FALSE(find_archived(all, kFirst, {{kEnd.offset + 1, kEnd.epoch}, {}, false}));
  EXPECT_FALSE(find_archived(all, kFirst, {{kEnd.offset, LeaderEpoch{4}}, {}, false}));
}

TEST(Progress, LaterLeader_OverrulesAnEarlierOne) {
  const Progress earlier = of_leader(4, kEnd), later = of_leader(6, {kEnd.offset + 9, LeaderEpoch{6}});
  EXPECT_FALSE(find_archived(std::array{&earlier, &later}, kFirst, {kEnd, {}, false}));
  EXPECT_FALSE(find_archived(std::array{&later, &earlier}, kFirst, {kEnd, {}, false}));
}

TEST(Progress, Manifest_IsThereIfNobodyKnowsAnother) {
  const Progress nothing, one{{}, {{kTopic, 1}}}, two{{}, {{kTopic, 2}}};
  EXPECT_FALSE(has_manifest(std::array{&nothing}, kTopic, 1));
  EXPECT_TRUE(has_manifest(std::array{&nothing, &one}, kTopic, 1));
  EXPECT_FALSE(has_manifest(std::array{&one, &two}, kTopic, 1));
}

}  // namespace
}  // namespace tributary::archive
