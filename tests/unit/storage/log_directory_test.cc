#include "tributary/storage/log_directory.h"

#include <gtest/gtest.h>

#include "tributary/storage/memory_file_system.h"

namespace tributary::storage {
namespace {

TEST(LogDirectoryTest, Identity_WrittenAndReadBack_UnknownKeysKept) {
  MemoryFileSystem fs;
  Random random(1);
  const Uuid id = Uuid::generate(random);
  {
    const auto directory = LogDirectory::open(fs, "/data");
    ASSERT_TRUE(directory);
    EXPECT_FALSE((*directory)->identity());
    ASSERT_TRUE((*directory)->write_identity({"cluster", NodeId{3}, id}));
  }
  ASSERT_TRUE(write_file_atomically(fs, "/data/meta.properties",
                                    *read_file(fs, "/data/meta.properties") + "other.key=kept\n"));
  {
    const auto directory = LogDirectory::open(fs, "/data");
    ASSERT_TRUE(directory);
    ASSERT_TRUE((*directory)->identity());
    EXPECT_EQ((*directory)->identity()->node_id, NodeId{3});
    EXPECT_EQ((*directory)->identity()->directory_id, id);
    ASSERT_TRUE((*directory)->write_identity(*(*directory)->identity()));
  }
  EXPECT_NE(read_file(fs, "/data/meta.properties")->find("other.key=kept"), std::string::npos);
}

TEST(LogDirectoryTest, Identity_OfANewDirectory_SurvivesAPowerCut) {
  for (uint64_t seed = 0; seed < 20; ++seed) {
    MemoryFileSystem fs;
    Random random(seed);
    ASSERT_TRUE(LogDirectory::open(fs, "/disk/data").value()->write_identity({"c", NodeId{3}, {}}));
    fs.crash(random);
    EXPECT_TRUE(fs.exists("/disk/data/meta.properties")) << seed;
  }
}

TEST(LogDirectoryTest, Identity_SavedByAnEditorOnWindows_IsRead) {
  MemoryFileSystem fs;
  const std::string text = "version=1\r\ncluster.id=c\r\nnode.id=3\r\n";
  std::string utf16 = "\xFF\xFE";
  for (const char c : text) utf16 += {c, '\0'};
  for (const std::string& saved : {"\xEF\xBB\xBF" + text, utf16}) {
    ASSERT_TRUE(fs.create_directories("/data"));
    ASSERT_TRUE(write_file_atomically(fs, "/data/meta.properties", saved));
    const auto directory = LogDirectory::open(fs, "/data");
    ASSERT_TRUE(directory) << directory.error().message;
    EXPECT_EQ((*directory)->identity()->cluster_id, "c");
    ASSERT_TRUE((*directory)->write_identity(*(*directory)->identity()));
    EXPECT_THAT(*read_file(fs, "/data/meta.properties"), testing::HasSubstr("\nversion=1\n"));
  }
  ASSERT_TRUE(write_file_atomically(fs, "/data/meta.properties", utf16 + "x"));
  EXPECT_EQ(LogDirectory::open(fs, "/data").error().code, Errc::kInvalidArgument);
}

TEST(LogDirectoryTest, Open_SecondTime_Busy) {
  MemoryFileSystem fs;
  const auto first = LogDirectory::open(fs, "/data");
  const auto second = LogDirectory::open(fs, "/data");
  ASSERT_FALSE(second);
  EXPECT_EQ(second.error().code, Errc::kBusy);
}

TEST(LogDirectoryTest, Open_ForeignOrNewerDirectory_Refused) {
  MemoryFileSystem fs;
  ASSERT_TRUE(fs.create_directories("/foreign/photos"));
  EXPECT_EQ(LogDirectory::open(fs, "/foreign").error().code, Errc::kInvalidArgument);
  ASSERT_TRUE(fs.create_directories("/newer"));
  ASSERT_TRUE(write_file_atomically(fs, "/newer/meta.properties", "version=2\n"));
  EXPECT_EQ(LogDirectory::open(fs, "/newer").error().code, Errc::kUnsupported);
}

TEST(LogDirectoryTest, Open_NodeThatWaitedForItsCluster_IsNotForeign) {
  MemoryFileSystem fs;
  ASSERT_TRUE(fs.create_directories("/data"));
  ASSERT_TRUE(write_file_atomically(fs, "/data/founders.json", "{}"));
  ASSERT_TRUE(write_file_atomically(fs, "/data/founders.json.tmp", "{"));  // an interrupted write
  EXPECT_TRUE(LogDirectory::open(fs, "/data"));
}

TEST(LogDirectoryTest, Open_OnlyWhatToolsLeaveBehind_CountsAsEmpty) {
  MemoryFileSystem fs;
  ASSERT_TRUE(fs.create_directories("/data/lost+found"));
  for (const char* name : {".gitkeep", ".gitignore", ".DS_Store", "._data", ".directory", ".notes.swp",
                           "notes~", "Thumbs.db", "desktop.ini", "cleaner-offset-checkpoint"})
    ASSERT_TRUE(write_file_atomically(fs, std::string("/data/") + name, "x"));
  const auto opened = LogDirectory::open(fs, "/data");
  ASSERT_TRUE(opened) << opened.error().message;
  EXPECT_FALSE((*opened)->identity());
}

TEST(LogDirectoryTest, Open_HiddenDirectoryOrOtherFile_Refused) {
  MemoryFileSystem fs;
  ASSERT_TRUE(fs.create_directories("/clone/.git"));
  EXPECT_EQ(LogDirectory::open(fs, "/clone").error().code, Errc::kInvalidArgument);
  ASSERT_TRUE(fs.create_directories("/letters"));
  ASSERT_TRUE(write_file_atomically(fs, "/letters/letter.txt", "x"));
  EXPECT_EQ(LogDirectory::open(fs, "/letters").error().code, Errc::kInvalidArgument);
}

TEST(LogDirectoryTest, CleanMarker_LivesForOneStart) {
  MemoryFileSystem fs;
  {
    auto directory = LogDirectory::open(fs, "/data");
    EXPECT_FALSE((*directory)->was_clean());
    ASSERT_TRUE((*directory)->write_identity({"c", NodeId{1}, Uuid{}}));
    ASSERT_TRUE((*directory)->write_clean_marker(42));
  }
  EXPECT_EQ(*read_file(fs, "/data/.kafka_cleanshutdown"), "{\"version\":0,\"brokerEpoch\":42}");
  auto directory = LogDirectory::open(fs, "/data");
  EXPECT_TRUE((*directory)->was_clean());
  EXPECT_EQ((*directory)->clean_broker_epoch(), 42);
  ASSERT_TRUE((*directory)->begin_run());
  EXPECT_FALSE(fs.exists("/data/.kafka_cleanshutdown"));
}

TEST(LogDirectoryTest, Scan_PartitionsAndDeletedApart) {
  MemoryFileSystem fs;
  auto directory = LogDirectory::open(fs, "/data");
  for (const char* name :
       {"a-0", "a-b-12", "x-1.abc-delete", "y-0.abc-future", "z-0.abc-stray", "nodash", "-1", "q-01"}) {
    ASSERT_TRUE(fs.create_directories(std::string("/data/") + name));
  }
  const auto contents = (*directory)->scan();
  ASSERT_TRUE(contents);
  ASSERT_EQ(contents->logs.size(), 2u);
  EXPECT_EQ(contents->logs[1].name, (TopicPartition{"a-b", 12}));
  EXPECT_EQ(contents->deleted, (std::vector<std::string>{"/data/x-1.abc-delete", "/data/y-0.abc-future"}))
      << "a copy that does not say of which topic it is, is of no use";
}

TEST(LogDirectoryTest, Checkpoint_EmptyFileAsKafkaMakesIt_HasNoEntries) {
  MemoryFileSystem fs;
  auto directory = LogDirectory::open(fs, "/data");
  ASSERT_TRUE(write_file_atomically(fs, "/data/cleaner-offset-checkpoint", ""));
  const auto offsets = (*directory)->read_checkpoint("cleaner-offset-checkpoint");
  ASSERT_TRUE(offsets) << offsets.error().message;
  EXPECT_TRUE(offsets->empty());
}

TEST(LogDirectoryTest, Checkpoint_RoundTripMissingAndMalformed) {
  MemoryFileSystem fs;
  auto directory = LogDirectory::open(fs, "/data");
  EXPECT_TRUE((*directory)->read_checkpoint(kRecoveryPointCheckpoint)->empty());
  const LogDirectory::OffsetCheckpoint offsets{{{"a", 0}, 5}, {{"b", 3}, 7}};
  ASSERT_TRUE((*directory)->write_checkpoint(kRecoveryPointCheckpoint, offsets));
  EXPECT_EQ(*read_file(fs, "/data/recovery-point-offset-checkpoint"), "0\n2\na 0 5\nb 3 7\n");
  EXPECT_EQ(*(*directory)->read_checkpoint(kRecoveryPointCheckpoint), offsets);
  ASSERT_TRUE(write_file_atomically(fs, "/data/recovery-point-offset-checkpoint", "0\n1\na x 5\n"));
  EXPECT_FALSE((*directory)->read_checkpoint(kRecoveryPointCheckpoint));
}

}  // namespace
}  // namespace tributary::storage
