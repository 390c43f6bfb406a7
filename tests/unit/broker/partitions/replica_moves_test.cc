// Replicas that move from one log directory to another.
#include <filesystem>
#include <future>

#include "failing_file_system.h"
#include "replica_move.h"

namespace tributary::broker::test {
namespace {

// Replicas in a directory, and copies on their way to it.
std::pair<size_t, size_t> shown_in(RunningBroker& broker, const std::string& path) {
  auto client = broker.client();
  wire::DescribeLogDirsRequest request;
  request.topics.reset();  // all
  auto reply = client.call<wire::DescribeLogDirsResponse>(request, 4);
  EXPECT_TRUE(reply);
  size_t replicas = 0, copies = 0;
  for (const auto& result : reply->results) {
    if (result.log_dir != path) continue;
    for (const auto& topic : result.topics) {
      for (const auto& partition : topic.partitions) (partition.is_future_key ? copies : replicas) += 1;
    }
  }
  return {replicas, copies};
}

class ReplicaMovesTest : public ::testing::Test {
 protected:
  ReplicaMovesTest()
      : broker_({"log.dirs=" + other_.path() + "/a," + other_.path() + "/b", "log.roll.ms=1",
                 "log.segment.delete.delay.ms=0"}) {}

  std::string dir(std::string_view which) const { return other_.path() + "/" + std::string(which); }
  bool stands_in(std::string_view which) const {
    return std::filesystem::exists(dir(which) + "/" + topic_.name + "-0/00000000000000000000.log");
  }
  std::string_view home() const { return stands_in("a") ? "a" : "b"; }
  std::string_view away() const { return stands_in("a") ? "b" : "a"; }

  ErrorCode move(const std::string& path, std::string_view topic = "moved", int32_t partition = 0) {
    return move_replica(broker_, path, topic, partition);
  }
  void fill(int batches) {
    auto client = broker_.client();
    for (int i = 0; i < batches; ++i)
      ASSERT_EQ(produce(client, topic_, {.value_size = 500}).error, ErrorCode::kNone);
    produced_ += batches;
  }
  void expect_all() {
    auto client = broker_.client();
    wire::ListOffsetsRequest request;
    auto& topic = request.topics.emplace_back();
    topic.name = topic_.name;
    topic.partitions.push_back({0, -1, -1, {}});
    auto reply = client.call<wire::ListOffsetsResponse>(request, 7);
    ASSERT_TRUE(reply);
    EXPECT_EQ(reply->topics[0].partitions[0].offset, produced_);
  }
  double moved() const { return broker_.metric("tributary_replica_moves_completed_total"); }
  void make_topic() {
    auto client = broker_.client();
    topic_ = create_topic(client, "moved");
  }
  std::pair<size_t, size_t> shown(const std::string& path) { return shown_in(broker_, path); }

  TempDirectory other_;
  RunningBroker broker_;
  Topic topic_;
  int64_t produced_ = 0;
};

TEST_F(ReplicaMovesTest, Move_TakesAllOfItAndTheOldPlaceIsEmptied) {
  make_topic();
  fill(50);
  const std::string from(home()), to(away());
  EXPECT_EQ(move(dir(to)), ErrorCode::kNone);
  ASSERT_TRUE(eventually([&] { return moved() == 1; }));
  expect_all();
  EXPECT_TRUE(eventually([&] { return stands_in(to) && !stands_in(from); }));
  fill(5);
  broker_.restart();
  fill(5);
  expect_all();
  EXPECT_TRUE(stands_in(to));
  EXPECT_EQ(shown(dir(to)), std::pair(size_t{1}, size_t{0}));
  EXPECT_EQ(shown(dir(from)), std::pair(size_t{0}, size_t{0}));
}

TEST_F(ReplicaMovesTest, Move_HowFarItWasCleaned_IsKnownInItsNewPlace) {
  make_topic();
  const std::string to(away());
  EXPECT_EQ(move(dir(to)), ErrorCode::kNone);
  ASSERT_TRUE(eventually([&] { return moved() == 1; }));
  std::ifstream checkpoint(dir(to) + "/cleaner-offset-checkpoint");
  EXPECT_EQ(std::string(std::istreambuf_iterator<char>(checkpoint), {}), "0\n1\nmoved 0 0\n");
}

// Tools such as kafka-reassign-partitions take a replica in its old directory without a copy for a
// canceled move.
TEST_F(ReplicaMovesTest, EveryDescription_ShowsTheCopyOrTheMovedReplica) {
  make_topic();
  for (int moves = 1; moves <= 30; ++moves) {
    const std::string to = dir(away());
    ASSERT_EQ(move(to), ErrorCode::kNone);
    // Asks without a pause, because the last step of a move is short.
    for (size_t replicas = 0, requests = 0; replicas == 0; ++requests) {
      ASSERT_LT(requests, 1'000'000u) << "move " << moves << " is stuck";
      const auto there = shown(to);
      ASSERT_EQ(there.first + there.second, 1u) << "move " << moves;
      replicas = there.first;
    }
    ASSERT_TRUE(eventually([&] { return moved() == moves; }));
  }
}

TEST_F(ReplicaMovesTest, UnknownPlacesAndReplicas_AreRefused) {
  make_topic();
  EXPECT_EQ(move("/nowhere"), ErrorCode::kLogDirNotFound);
  EXPECT_EQ(move("a"), ErrorCode::kLogDirNotFound);
  EXPECT_EQ(move(dir("a"), "unknown"), ErrorCode::kReplicaNotAvailable);
  EXPECT_EQ(move(dir("a"), "moved", 7), ErrorCode::kReplicaNotAvailable);
  EXPECT_EQ(move(dir("a"), "__cluster_metadata"), ErrorCode::kInvalidTopicException);
  EXPECT_EQ(move(dir(home())), ErrorCode::kNone) << "it is there";
  EXPECT_EQ(moved(), 0);
}

TEST_F(ReplicaMovesTest, DirectoryOfAReplicaToCome_IsRemembered) {
  for (int32_t i = 0; i < 4; ++i) EXPECT_EQ(move(dir("a"), "new", i), ErrorCode::kReplicaNotAvailable);
  EXPECT_EQ(move(dir("b"), "new", 3), ErrorCode::kReplicaNotAvailable) << "the last word counts";
  auto client = broker_.client();
  create_topic(client, "new", 4);
  EXPECT_EQ(shown(dir("a")).first, 3u);
  EXPECT_EQ(shown(dir("b")).first, 1u);
}

class SlowMoves : public ReplicaMovesTest {
 protected:
  // So slow that a copy is seen on its way: the first MiB is free.
  SlowMoves() {
    broker_.override_with("message.max.bytes=3000000");
    broker_.restart();
    make_topic();
    auto client = broker_.client();
    set_configs(client, kBrokerConfigs, "1", {{"replica.alter.log.dirs.io.max.bytes.per.second", "1000"}});
    for (int i = 0; i < 4; ++i)
      EXPECT_EQ(produce(client, topic_, {.value_size = 700'000}).error, ErrorCode::kNone);
    produced_ = 4;
    from_ = home();
    to_ = away();
    EXPECT_EQ(move(dir(to_)), ErrorCode::kNone);
    EXPECT_TRUE(eventually([&] { return shown(dir(to_)).second == 1; }));
  }
  std::string from_, to_;
};

// The copy has what would be cleaned away here, and nobody would look at that again.
TEST_F(SlowMoves, CompactedTopic_IsNotCleanedOnItsWay) {
  broker_.override_with("log.cleaner.backoff.ms=20");
  broker_.restart();
  Client client = broker_.client();
  const Configs compacted{
      {"cleanup.policy", "compact"}, {"segment.ms", "1000"}, {"min.cleanable.dirty.ratio", "0.01"}};
  const Topic other = create_topic(client, "other", 1, compacted);
  set_configs(client, kTopicConfigs, "moved", compacted);

  const auto begins_at = [&](const Topic& topic) { return fetch_offsets(client, topic).front(); };
  const auto write = [&](const Topic& topic, int minute) {
    wire::BatchBuilder builder({});
    builder.append(1'700'000'000'000 + minute * TimestampMs{60'000}, as_bytes("a"), as_bytes("1"));
    EXPECT_EQ(produce(client, topic, builder.build()).error, ErrorCode::kNone);
  };
  for (int minute = 1; minute <= 5; ++minute) write(topic_, minute);
  // The second time the dirtier of the two would come first.
  for (const int from : {0, 5}) {
    for (int minute = from; minute < from + 5; ++minute) write(other, minute);
    ASSERT_TRUE(eventually([&] { return begins_at(other) == from + 3; }));
  }
  EXPECT_EQ(begins_at(topic_), 0);
  EXPECT_EQ(move(dir(from_)), ErrorCode::kNone) << "the move is given up";
  EXPECT_TRUE(eventually([&] { return begins_at(topic_) > 0; }));
}

TEST_F(SlowMoves, Copy_IsShownBesideTheReplica) {
  EXPECT_EQ(shown(dir(from_)).first, 1u);
  EXPECT_EQ(broker_.metric("tributary_replica_moves"), 1);
}

TEST_F(SlowMoves, NamingThePlaceItIsIn_TakesItBack) {
  EXPECT_EQ(move(dir(from_)), ErrorCode::kNone);
  EXPECT_TRUE(eventually([&] { return shown(dir(to_)).second == 0; }));
  expect_all();
  EXPECT_TRUE(stands_in(from_));
}

TEST_F(SlowMoves, TopicDeleted_TheCopyGoesToo) {
  auto client = broker_.client();
  auto reply = client.call<wire::DeleteTopicsResponse>(delete_request("moved"), 6);
  ASSERT_TRUE(reply);
  ASSERT_EQ(reply->responses.at(0).error_code, ErrorCode::kNone);
  EXPECT_TRUE(eventually([&] {
    return std::ranges::none_of(std::filesystem::directory_iterator(dir(to_)),
                                [](const auto& entry) { return entry.path().string().ends_with("-future"); });
  }));
}

TEST_F(SlowMoves, Restart_GoesOnWithTheCopy) {
  broker_.restart();
  EXPECT_TRUE(eventually([&] { return shown(dir(to_)).second == 1 || moved() == 1; }));
  expect_all();
}

// One of two disks fails as a replica moves from the one to the other.
class FailingMoves : public ::testing::Test {
 protected:
  void start(const std::string& setting) {
    const std::string a = root_.path() + "/a", b = root_.path() + "/b";
    broker_ = std::make_unique<RunningBroker>(RunningBroker::Overrides{"log.dirs=" + a + "," + b, setting},
                                              on(disk_));
    Client client = broker_->client();
    topic_ = create_topic(client, "moved");
    const bool stands_in_a = std::filesystem::exists(a + "/moved-0");
    from_ = stands_in_a ? a : b;
    to_ = stands_in_a ? b : a;
  }
  Produced write(const BatchSpec& spec = {}) {
    Client client = broker_->client();
    return produce(client, topic_, spec);
  }
  bool eventually_counts(const std::string& metric, int value) {
    return eventually([&] { return broker_->metric(metric) == value; });
  }
  static auto count_in(const std::string& directory, std::string_view suffix) {
    return std::ranges::count_if(std::filesystem::directory_iterator(directory),
                                 [&](const auto& entry) { return entry.path().string().ends_with(suffix); });
  }

  BrokenDisk disk_;
  const TempDirectory root_;
  std::unique_ptr<RunningBroker> broker_;
  Topic topic_;
  std::string from_, to_;
};

// In a moment in which the replica has no other place: it is offline with that disk, and both logs are kept.
TEST_F(FailingMoves, TheNewDiskDiesInTheLastStep_TheLogBeforeIsKept) {
  start("log.segment.delete.delay.ms=0");
  ASSERT_EQ(write().error, ErrorCode::kNone);
  disk_.breaks(to_ + "/moved-0/");
  EXPECT_EQ(move_replica(*broker_, to_, "moved"), ErrorCode::kNone);
  EXPECT_TRUE(eventually_counts("tributary_replica_moves_failed_total", 1));
  EXPECT_TRUE(eventually([&] { return write().error == ErrorCode::kKafkaStorageError; }));
  EXPECT_EQ(count_in(from_, "-stray"), 1);
  disk_.breaks("");
  broker_->restart();
  EXPECT_EQ(write().base_offset, 1) << "the copy has taken its place";
  EXPECT_EQ(count_in(from_, "-stray"), 1);
}

// A whole copy, or the most of it, may be all that is left. Nobody has closed it: who wrote there is read
// from its records.
TEST_F(FailingMoves, TheDiskBeforeDiesOnTheWay_TheCopyTakesItsPlace) {
  start("replica.alter.log.dirs.io.max.bytes.per.second=1");
  for (int i = 0; i < 3; ++i) ASSERT_EQ(write({.producer_id = 7, .sequence = i}).error, ErrorCode::kNone);
  EXPECT_EQ(move_replica(*broker_, to_, "moved"), ErrorCode::kNone);
  ASSERT_TRUE(eventually([&] { return broker_->metric("tributary_replica_moves_bytes_total") > 0; }));
  disk_.breaks(from_ + "/moved-0");
  EXPECT_TRUE(eventually([&] { return write().error == ErrorCode::kKafkaStorageError; }));
  EXPECT_TRUE(eventually_counts("tributary_replica_moves", 0));
  broker_->stop();
  EXPECT_EQ(count_in(to_, "-future"), 1);
  disk_.breaks("");
  std::filesystem::remove_all(from_ + "/moved-0");
  broker_->restart();
  EXPECT_EQ(write({.producer_id = 7, .sequence = 2}).base_offset, 2) << "a duplicate";
  EXPECT_EQ(write({.producer_id = 7, .sequence = 3}).base_offset, 3);
}

// A follower's truncation takes the log from its shard in the same way.
TEST_F(FailingMoves, Stop_WhileTheLogIsAwayFromItsShard_IsClean) {
  start("network.threads=3");
  disk_.holds_syncs(to_ + "/cleaner-offset-checkpoint");
  EXPECT_EQ(move_replica(*broker_, to_, "moved"), ErrorCode::kNone);
  disk_.await_sync();
  auto stopped = std::async(std::launch::async, [&] { return broker_->broker().stop(); });
  EXPECT_EQ(stopped.wait_for(std::chrono::milliseconds(300)), std::future_status::timeout);
  disk_.let_go();
  const Status outcome = stopped.get();
  EXPECT_TRUE(outcome) << outcome.error().message;
}

TEST_F(FailingMoves, LogThatIsAwayFromItsShard_IsStillDescribed) {
  start("network.threads=3");
  disk_.holds_syncs(to_ + "/cleaner-offset-checkpoint");
  EXPECT_EQ(move_replica(*broker_, to_, "moved"), ErrorCode::kNone);
  disk_.await_sync();
  EXPECT_EQ(shown_in(*broker_, from_), std::pair(size_t{1}, size_t{0}));
  EXPECT_EQ(shown_in(*broker_, to_), std::pair(size_t{0}, size_t{1}));
  disk_.let_go();
  ASSERT_TRUE(eventually_counts("tributary_replica_moves_completed_total", 1));
  EXPECT_EQ(shown_in(*broker_, from_), std::pair(size_t{0}, size_t{0}));
  EXPECT_EQ(shown_in(*broker_, to_), std::pair(size_t{1}, size_t{0}));
}

// Producers go on while the log is taken away for the last step, and comes back.
TEST_F(FailingMoves, LastStepFails_TheLogHasWhatWasAcknowledgedAndNothingElse) {
  start("network.threads=1");
  disk_.breaks(to_ + "/cleaner-offset-checkpoint", Errc::kNoSpace);

  std::atomic<bool> enough = false;
  int64_t acknowledged = 0;
  std::thread producer([&] {
    Client writer = broker_->client();
    const auto batch = make_batch();  // small: each move copies all of them again
    while (!enough) {
      for (int i = 0; i < 10; ++i) writer.send(produce_request(topic_, 0, batch, 1), 12);
      for (int i = 0; i < 10; ++i)
        acknowledged += outcome_of(writer.receive<wire::ProduceResponse>(12)).error == ErrorCode::kNone;
    }
  });
  for (int failed = 1; failed <= 10; ++failed) {
    EXPECT_EQ(move_replica(*broker_, to_, "moved"), ErrorCode::kNone);
    EXPECT_TRUE(eventually_counts("tributary_replica_moves_failed_total", failed));
  }
  enough = true;
  producer.join();
  EXPECT_GT(acknowledged, 0);
  EXPECT_TRUE(eventually([&] { return write().base_offset == acknowledged; }));
}

}  // namespace
}  // namespace tributary::broker::test
