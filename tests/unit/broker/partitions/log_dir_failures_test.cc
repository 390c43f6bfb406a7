// Disks that fail under one of several log directories.
#include "failing_file_system.h"
#include "running_broker.h"

namespace tributary::broker::test {
namespace {

class LogDirFailuresTest : public BrokerTest {
 protected:
  LogDirFailuresTest()
      : broker_(with({"log.dirs=" + root_.path() + "/a," + root_.path() + "/b",
                      "metadata.log.dir=" + root_.path() + "/metadata"}),
                [this](BrokerOptions& options) {
                  options.make_file_system = [this] {
                    return std::make_unique<FailingFileSystem>(storage::make_posix_file_system(), disk_);
                  };
                  options.on_fault = [this](const Error&) { ++faults_; };
                }) {
    auto client = broker_.client();
    topic_ = create_topic(client, "events", 4);
  }

  std::string dir(std::string_view which) const { return root_.path() + "/" + std::string(which); }
  bool stands_in(std::string_view which, int32_t partition) const {
    return std::filesystem::exists(dir(which) + "/events-" + std::to_string(partition));
  }
  std::vector<int32_t> partitions_in(std::string_view which) const {
    std::vector<int32_t> found;
    for (int32_t i = 0; i < 4; ++i) {
      if (stands_in(which, i)) found.push_back(i);
    }
    return found;
  }
  ErrorCode produced(int32_t partition) {
    auto client = broker_.client();
    return produce(client, topic_, BatchSpec{}, partition).error;
  }
  std::map<std::string, ErrorCode> directories() {
    auto client = broker_.client();
    const auto reply = describe_log_dirs(client, 4);
    std::map<std::string, ErrorCode> shown;
    for (const auto& result : reply->results) {
      shown.emplace(result.log_dir, result.error_code);
      if (result.error_code != ErrorCode::kNone) EXPECT_TRUE(result.topics.empty());
    }
    return shown;
  }
  double offline() const { return broker_.metric("kafka_log_logmanager_offlinelogdirectorycount"); }

  TempDirectory root_;
  BrokenDisk disk_;
  std::atomic<int> faults_{0};
  RunningBroker broker_;
  Topic topic_;
};
TRIBUTARY_ON_SHARDS(LogDirFailuresTest);

TEST_P(LogDirFailuresTest, OneOfTwo_IsOfflineAloneUntilTheNextStart) {
  const auto lost = partitions_in("a"), kept = partitions_in("b");
  ASSERT_EQ(lost.size(), 2u);
  ASSERT_EQ(kept.size(), 2u);
  for (int32_t i = 0; i < 4; ++i) ASSERT_EQ(produced(i), ErrorCode::kNone);

  disk_.breaks(dir("a"));
  EXPECT_EQ(produced(lost[0]), ErrorCode::kKafkaStorageError);
  // Taken away as soon as the first call has failed, and with it what stands beside it.
  EXPECT_TRUE(eventually([&] { return broker_.metric("kafka_server_replicamanager_partitioncount") == 2; }));
  EXPECT_EQ(produced(lost[1]), ErrorCode::kKafkaStorageError);
  auto client = broker_.client();
  for (const int32_t i : lost) {
    const auto reply = client.call<wire::FetchResponse>(fetch_request(topic_, {.partition = i}), 17);
    ASSERT_TRUE(only_partition(reply));
    EXPECT_EQ(only_partition(reply)->error_code, ErrorCode::kKafkaStorageError);
  }
  for (const int32_t i : kept) EXPECT_EQ(produced(i), ErrorCode::kNone);
  EXPECT_EQ(directories(), (std::map<std::string, ErrorCode>{{dir("a"), ErrorCode::kKafkaStorageError},
                                                             {dir("b"), ErrorCode::kNone}}));
  EXPECT_EQ(offline(), 1);

  // What is made now stands where it can.
  const Topic next = create_topic(client, "next", 3);
  for (int32_t i = 0; i < 3; ++i) EXPECT_EQ(produce(client, next, BatchSpec{}, i).error, ErrorCode::kNone);

  disk_.breaks("");
  broker_.restart();
  EXPECT_EQ(offline(), 0);
  auto again = broker_.client();
  for (const int32_t i : lost)
    EXPECT_EQ(fetch_offsets(again, topic_, {.partition = i}), std::vector<int64_t>({0}));
  for (const int32_t i : kept)
    EXPECT_EQ(fetch_offsets(again, topic_, {.partition = i}), std::vector<int64_t>({0, 1}));
  EXPECT_EQ(faults_, 0);
}

TEST_P(LogDirFailuresTest, DeletedWhileOffline_ANewOneOfTheNameIsServed) {
  const auto lost = partitions_in("a");
  disk_.breaks(dir("a"));
  EXPECT_EQ(produced(lost[0]), ErrorCode::kKafkaStorageError);
  auto client = broker_.client();
  ASSERT_TRUE(client.call<wire::DeleteTopicsResponse>(delete_request("events"), 6));
  topic_ = create_topic(client, "events", 4);
  for (int32_t i = 0; i < 4; ++i) EXPECT_EQ(produced(i), ErrorCode::kNone);
}

TEST_P(LogDirFailuresTest, UnreadableAtTheStart_TheOthersAreServed) {
  const auto lost = partitions_in("a"), kept = partitions_in("b");
  for (int32_t i = 0; i < 4; ++i) ASSERT_EQ(produced(i), ErrorCode::kNone);
  broker_.stop();
  disk_.breaks(dir("a"));
  broker_.start();
  for (const int32_t i : lost) EXPECT_EQ(produced(i), ErrorCode::kKafkaStorageError);
  for (const int32_t i : kept) EXPECT_EQ(produced(i), ErrorCode::kNone);
  EXPECT_EQ(directories(), (std::map<std::string, ErrorCode>{{dir("a"), ErrorCode::kKafkaStorageError},
                                                             {dir("b"), ErrorCode::kNone}}));
  EXPECT_EQ(offline(), 1);
  disk_.breaks("");
  broker_.restart();
  auto client = broker_.client();
  for (const int32_t i : lost)
    EXPECT_EQ(fetch_offsets(client, topic_, {.partition = i}), std::vector<int64_t>({0}));
}

// What is being copied from it is no log yet, however it looks without the one it is a copy of.
TEST_P(LogDirFailuresTest, UnreadableAtTheStart_ACopyOfWhatLiesThereStaysACopy) {
  const int32_t moving = partitions_in("a").front();
  for (int i = 0; i < 3; ++i) ASSERT_EQ(produced(moving), ErrorCode::kNone);
  broker_.stop();
  const std::string live = dir("a") + "/events-" + std::to_string(moving);
  const std::string copy = dir("b") + "/events-" + std::to_string(moving) + ".AAAAAAAAAAAAAAAAAAAAAA-future";
  std::filesystem::copy(live, copy, std::filesystem::copy_options::recursive);
  std::filesystem::resize_file(copy + "/00000000000000000000.log", 0);
  disk_.breaks(dir("a"));
  broker_.start();
  EXPECT_EQ(produced(moving), ErrorCode::kKafkaStorageError);
  EXPECT_TRUE(std::filesystem::exists(copy));
  disk_.breaks("");
  broker_.restart();
  // The move goes on; while the one log takes the place of the other, clients are to come back.
  ASSERT_TRUE(eventually([&] { return !std::filesystem::exists(copy); }));
  ASSERT_TRUE(eventually([&] { return produced(moving) == ErrorCode::kNone; }));
  auto client = broker_.client();
  EXPECT_EQ(fetch_offsets(client, topic_, {.partition = moving}), (std::vector<int64_t>{0, 1, 2, 3}));
}

TEST(LogDirFailures, DirectoryNamedWithASlashAtItsEnd_IsKnownByItsPaths) {
  TempDirectory root;
  BrokenDisk disk;
  RunningBroker broker({"log.dirs=" + root.path() + "/a/," + root.path() + "/b/",
                        "metadata.log.dir=" + root.path() + "/metadata/"},
                       on(disk));
  auto client = broker.client();
  const Topic topic = create_topic(client, "events", 4);
  disk.breaks(root.path() + "/a/");
  for (int32_t i = 0; i < 4; ++i) (void)produce(client, topic, BatchSpec{}, i);
  EXPECT_EQ(broker.metric("kafka_log_logmanager_offlinelogdirectorycount"), 1);
}

// A full disk is no broken one: what could not be opened on it is tried again.
TEST_P(LogDirFailuresTest, FullWhereATopicIsMade_ItIsServedOnceThereIsRoom) {
  disk_.breaks(dir("a"), Errc::kNoSpace);
  auto client = broker_.client();
  const Topic late = create_topic(client, "late", 2);
  const auto served = [&] {
    int good = 0;
    for (int32_t i = 0; i < 2; ++i) good += produce(client, late, BatchSpec{}, i).error == ErrorCode::kNone;
    return good;
  };
  EXPECT_EQ(served(), 1);
  disk_.breaks("");
  EXPECT_TRUE(eventually([&] { return served() == 2; }));
  EXPECT_EQ(offline(), 0);
}

TEST_P(LogDirFailuresTest, TheLastOne_EndsTheNode) {
  disk_.breaks(root_.path() + "/");
  EXPECT_EQ(produced(0), ErrorCode::kKafkaStorageError);
  EXPECT_TRUE(eventually([&] {
    for (int32_t i = 0; i < 4; ++i) (void)produced(i);
    return faults_ == 1;
  }));
}

TEST_P(LogDirFailuresTest, Stop_SaysWhetherAllLogsWereClosed) {
  const int32_t lost = partitions_in("a").front();
  ASSERT_EQ(produced(lost), ErrorCode::kNone);
  EXPECT_TRUE(broker_.broker().stop());
  // A flush in the background can find the fault first. The stop then has nothing to close there.
  bool has_failed = false;
  for (int attempt = 0; attempt < 5 && !has_failed; ++attempt) {
    disk_.breaks("");
    broker_.restart();
    ASSERT_EQ(produced(lost), ErrorCode::kNone);
    disk_.breaks(dir("a"));
    has_failed = !broker_.broker().stop();
  }
  EXPECT_TRUE(has_failed);
}

TEST_P(LogDirFailuresTest, TheOneOfTheMetadata_EndsTheNode) {
  disk_.breaks(dir("metadata"));
  auto client = broker_.client();
  (void)client.call<wire::CreateTopicsResponse>(create_request("more"), 7);
  EXPECT_TRUE(eventually([&] { return faults_ == 1; }));
  broker_.stop();
  EXPECT_EQ(broker_.failed_start().error().code, Errc::kIo);
}

}  // namespace
}  // namespace tributary::broker::test
