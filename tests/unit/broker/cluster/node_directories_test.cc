#include "cluster/node_directories.h"

#include <gtest/gtest.h>

#include "tributary/storage/memory_file_system.h"

namespace tributary::broker {
namespace {

// kafka-storage.sh writes these files, and no metadata log, for voters that are only in the configuration.
TEST(NodeDirectories, FormattedForStaticVoters_FindsItsClusterBeforeTheFirstStartOnly) {
  storage::MemoryFileSystem fs;
  ASSERT_TRUE(fs.create_directories("/d"));
  ASSERT_TRUE(storage::write_file_atomically(
      fs, "/d/meta.properties", "version=1\ncluster.id=c\nnode.id=2\ndirectory.id=9frQHNbX7PdMbB2SuNMFqw\n"));
  ASSERT_TRUE(storage::write_file_atomically(fs, "/d/bootstrap.checkpoint", ""));
  config::Values values;
  values.set("log.dirs", "/d", {});
  Random random(1);
  int asked = 0;
  const auto open = [&] {
    return NodeDirectories::open(fs, values, random, true, [&](const auto&, const NodeIdentity& known) {
      ++asked;
      EXPECT_EQ(known.node_id, NodeId{2});
      EXPECT_EQ(known.metadata_id.to_string(), "9frQHNbX7PdMbB2SuNMFqw");
      return known;
    });
  };
  ASSERT_TRUE(open());
  EXPECT_EQ(asked, 0) << "without static voters it was formatted to join a cluster";
  values.set("controller.quorum.voters", "1@a:1,2@b:1", {});
  ASSERT_TRUE(open());
  EXPECT_EQ(asked, 1);
  ASSERT_TRUE(fs.create_directories("/d/__cluster_metadata-0"));
  ASSERT_TRUE(open());
  EXPECT_EQ(asked, 1);
}

}  // namespace
}  // namespace tributary::broker
