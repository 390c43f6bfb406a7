#include "tributary/archive/cluster_manifest.h"

#include <gtest/gtest.h>

#include "memory_store.h"

namespace tributary::archive {
namespace {

TEST(ClusterManifest, NewestMetadata_CountsWhicheverCameLast) {
  test::MemoryStore store;
  EXPECT_EQ(read_cluster(store, "c").value(), "[]");
  ASSERT_TRUE(store.put("c/settings-of-users/id/topic-1-1.json", as_bytes("{}")));
  for (const Offset offset : {9, 100, 20, 30})
    ASSERT_TRUE(store_cluster(store, "c", offset, 1, "[" + std::to_string(offset) + "]"));
  EXPECT_EQ(read_cluster(store, "c").value(), "[100]");
  ASSERT_TRUE(store_cluster(store, "c", 101, 1, "[1"));
  EXPECT_EQ(read_cluster(store, "c").error().code, Errc::kCorruption);
}

}  // namespace
}  // namespace tributary::archive
