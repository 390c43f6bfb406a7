#include "tributary/archive/cluster_manifest.h"

#include <gtest/gtest.h>

#include "memory_store.h"

namespace tributary::archive {
namespace {

TEST(ClusterManifest, SameSettings_AreStoredOnce) {
  test::MemoryStore store;
  ASSERT_TRUE(store.put("c/settings-of-users/id/topic-1-1.json", as_bytes("{}")));
  EXPECT_EQ(read_cluster(store, "c").value(), "[]");
  ClusterManifest one(store, "c"), other(store, "c");
  ASSERT_TRUE(one.keep("[1]", 9, 1));
  ASSERT_TRUE(other.keep("[1]", 10, 2));
  const int lists = store.lists();
  ASSERT_TRUE(one.keep("[1]", 11, 3));
  EXPECT_EQ(store.lists(), lists);
  EXPECT_EQ(store.objects().size(), 2u);
  EXPECT_EQ(read_cluster(store, "c").value(), "[1]");
}

TEST(ClusterManifest, ChangeThatWasTakenBackUnseen_IsCorrected) {
  test::MemoryStore store;
  ClusterManifest one(store, "c"), other(store, "c");
  ASSERT_TRUE(one.keep("[1]", 9, 1));
  ASSERT_TRUE(other.keep("[2]", 10, 2));
  EXPECT_EQ(read_cluster(store, "c").value(), "[2]");
  ASSERT_TRUE(one.keep("[1]", 3'600'000, 3));
  EXPECT_EQ(read_cluster(store, "c").value(), "[1]");
}

TEST(ClusterManifest, DamagedObject_IsNamedAndReplaced) {
  test::MemoryStore store;
  ASSERT_TRUE(store.put("c/settings-0000000000001-1.json", as_bytes("[1")));
  EXPECT_EQ(read_cluster(store, "c").error().message,
            "c/settings-0000000000001-1.json is corrupt: expected a JSON array");
  ASSERT_TRUE(ClusterManifest(store, "c").keep("[1]", 9, 1));
  EXPECT_EQ(read_cluster(store, "c").value(), "[1]");
}

}  // namespace
}  // namespace tributary::archive
