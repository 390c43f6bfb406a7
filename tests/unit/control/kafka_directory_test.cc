// A metadata log that Apache Kafka 4.3.1 wrote: a combined node with topic "orders" (3 partitions, grown to
// 5, configs changed), a topic made and deleted, a cluster-wide config, a quota and a SCRAM user; one
// snapshot on the way.
#include <filesystem>
#include <fstream>

#include "test_controller.h"

namespace tributary::control {
namespace {

constexpr std::string_view kDirectoryId = "A40tpbJfq10W5fDhIri1Zw";

const std::string kWritten = TRIBUTARY_TEST_DATA "/unit/control/data/kafka-4.3.1";

void copy_file(storage::FileSystem& fs, const std::string& name) {
  std::ifstream in(kWritten + name, std::ios::binary);
  const std::string content((std::istreambuf_iterator<char>(in)), {});
  auto file = fs.open("/data" + name, storage::OpenMode::kCreate);
  ASSERT_TRUE(file);
  const ByteView piece = as_bytes(content);
  ASSERT_TRUE((*file)->write_at(0, {&piece, 1}));
}

void copy_into(storage::FileSystem& fs) {
  ASSERT_TRUE(fs.create_directories("/data/__cluster_metadata-0"));
  for (const auto& entry : std::filesystem::directory_iterator(kWritten + "/__cluster_metadata-0"))
    copy_file(fs, "/__cluster_metadata-0/" + entry.path().filename().string());
}

class KafkaDirectory : public ::testing::Test {
 protected:
  // With the directory's own id.
  Result<std::unique_ptr<RunningController>> open() {
    test_.directory_id = *Uuid::parse(kDirectoryId);
    return test_.open();
  }

  static void expect_state(const Image& image) {
    EXPECT_EQ(image.features().at("metadata.version"), 30);
    const TopicPtr topic = image.find_topic("orders");
    ASSERT_TRUE(topic);
    ASSERT_EQ(topic->partitions.size(), 5u);
    EXPECT_EQ(topic->partitions[4].leader, NodeId{1});
    EXPECT_EQ(*image.find_config(ResourceType::kTopic, "orders"),
              (ConfigMap{{"cleanup.policy", "compact,delete"}}));
    EXPECT_EQ(*image.find_config(ResourceType::kBroker, ""), (ConfigMap{{"log.retention.ms", "7000000"}}));
    EXPECT_FALSE(image.find_topic("gone"));
    EXPECT_EQ(image.topic_count(), 1u);
    EXPECT_EQ(image.kept_records().size(), 3u);  // the controller, the quota, the credential
  }

  TestController test_;
};

TEST_F(KafkaDirectory, SnapshotAndLog_AreTakenOver) {
  copy_into(test_.fs);
  auto controller = open();
  ASSERT_TRUE(controller) << controller.error().message;
  expect_state(*(*controller)->image());
  EXPECT_EQ((*controller)->image()->epoch(), LeaderEpoch{2});
}

// By kafka-storage.sh with its defaults and a SCRAM user.
TEST_F(KafkaDirectory, OnlyFormatted_BeginsWithTheLevelsThatAreSupported) {
  copy_file(test_.fs, "/bootstrap.checkpoint");
  auto controller = open();
  ASSERT_TRUE(controller) << controller.error().message;
  const ImagePtr image = (*controller)->image();
  EXPECT_EQ(image->features(),
            (std::map<std::string, int16_t, std::less<>>{{"eligible.leader.replicas.version", 1},
                                                         {"group.version", 1},
                                                         {"metadata.version", 30},
                                                         {"share.version", 1},
                                                         {"streams.version", 1},
                                                         {"transaction.version", 2}}));
  EXPECT_EQ(image->kept_records().size(), 1u) << "the user";
  EXPECT_EQ(*image->find_config(ResourceType::kBroker, ""), (ConfigMap{{"min.insync.replicas", "1"}}));
}

// The file has the same format in both places, and names no voters.
TEST_F(KafkaDirectory, RecordsInTheFirstSnapshot_AreReadThereAndAfterTheirMove) {
  copy_file(test_.fs, "/bootstrap.checkpoint");
  const auto expected = read_formatted_records(test_.fs, "/data").value();
  ASSERT_FALSE(expected.empty());
  ASSERT_TRUE(test_.fs.create_directories("/data/__cluster_metadata-0"));
  ASSERT_TRUE(test_.fs.rename("/data/bootstrap.checkpoint",
                              "/data/__cluster_metadata-0/00000000000000000000-0000000000.checkpoint"));
  EXPECT_EQ(read_formatted_records(test_.fs, "/data").value(), expected);
  ASSERT_TRUE(move_formatted_records(test_.fs, "/data"));
  EXPECT_FALSE(test_.fs.exists("/data/__cluster_metadata-0"));
  EXPECT_EQ(read_formatted_records(test_.fs, "/data").value(), expected);
}

TEST_F(KafkaDirectory, FirstSnapshotOfAStartedLog_StaysAndIsNoPartOfTheState) {
  copy_into(test_.fs);
  copy_file(test_.fs, "/bootstrap.checkpoint");
  ASSERT_TRUE(test_.fs.remove("/data/__cluster_metadata-0/00000000000000000042-0000000001.checkpoint"));
  const std::string first = "/data/__cluster_metadata-0/00000000000000000000-0000000000.checkpoint";
  ASSERT_TRUE(test_.fs.rename("/data/bootstrap.checkpoint", first));
  ASSERT_TRUE(move_formatted_records(test_.fs, "/data"));
  EXPECT_TRUE(test_.fs.exists(first));
  auto controller = open();
  ASSERT_TRUE(controller) << controller.error().message;
  expect_state(*(*controller)->image());
}

TEST_F(KafkaDirectory, LogAlone_GivesTheSame) {
  copy_into(test_.fs);
  ASSERT_TRUE(test_.fs.remove("/data/__cluster_metadata-0/00000000000000000042-0000000001.checkpoint"));
  auto controller = open();
  ASSERT_TRUE(controller) << controller.error().message;
  expect_state(*(*controller)->image());
}

TEST_F(KafkaDirectory, OwnSnapshot_KeepsEverything) {
  test_.set("metadata.log.max.record.bytes.between.snapshots", "1");
  copy_into(test_.fs);
  auto controller = open();
  ASSERT_TRUE(controller);
  ASSERT_TRUE((*controller)->keep_snapshots());
  test_.fs.kill();
  ASSERT_TRUE(test_.fs.remove("/data/__cluster_metadata-0/00000000000000000042-0000000001.checkpoint"));
  controller = open();
  ASSERT_TRUE(controller) << controller.error().message;
  expect_state(*(*controller)->image());
}

}  // namespace
}  // namespace tributary::control
