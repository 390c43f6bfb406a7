// Committed records go to the object store, each once, whatever happens to the broker and the store.
#include "archive_test.h"

namespace tributary::broker::test {
namespace {

const std::string kLagBytes = "kafka_server_brokertopicmetrics_remotecopylagbytes";
const std::string kLagSeconds = "tributary_archive_lag_seconds";

TimestampMs hours_ago(int hours) { return SystemClock().wall_ms() - hours * TimestampMs{3'600'000}; }
int lag_hours(const RunningBroker& broker) {
  return static_cast<int>((broker.metric(kLagSeconds) + 60) / 3600);
}

class LockableStore final : public Door {
 public:
  LockableStore(MemoryStore& store, const std::atomic<bool>& is_read_only)
      : Door(store), is_read_only_(is_read_only) {}
  Status put(const std::string& key, ByteView content) override {
    if (is_read_only_) return fail(Errc::kInvalidArgument, "access denied");
    return Door::put(key, content);
  }

 private:
  const std::atomic<bool>& is_read_only_;
};

class ArchiverTest : public ArchiveTest {};
TRIBUTARY_ON_SHARDS(ArchiverTest);

TEST_P(ArchiverTest, CommittedRecords_AreStoredAsTheyAreInTheLog) {
  RunningBroker broker(settings(), archive());
  Client client = broker.client();
  const Topic topic = create_topic(client, "t", 3);
  ASSERT_EQ(produce(client, topic, {.records = 5}, 2).error, ErrorCode::kNone);
  ASSERT_EQ(produce(client, topic, {.records = 2}, 2).error, ErrorCode::kNone);
  ASSERT_TRUE(reaches(7, "t", 2));
  std::vector<uint8_t> bytes;
  for (const auto& content : segments()) bytes.insert(bytes.end(), content.begin(), content.end());
  const auto fetched = client.call<wire::FetchResponse>(fetch_request(topic, {.partition = 2}), 17);
  ASSERT_NE(only_partition(fetched), nullptr);
  EXPECT_EQ(bytes, std::vector<uint8_t>(only_partition(fetched)->records->begin(),
                                        only_partition(fetched)->records->end()));
  EXPECT_TRUE(stored("t", 0).empty());
}

TEST_P(ArchiverTest, Restart_StoresOnlyWhatIsNew) {
  RunningBroker broker(settings(), archive());
  {
    Client client = broker.client();
    const Topic topic = create_topic(client, "t");
    ASSERT_EQ(produce(client, topic, {.records = 5}).error, ErrorCode::kNone);
    ASSERT_TRUE(reaches(5));
  }
  broker.kill_and_restart();
  Client client = broker.client();
  ASSERT_EQ(produce(client, Topic{"t", {}}, make_batch({.records = 3}), 0, -1, 9).error, ErrorCode::kNone);
  ASSERT_TRUE(reaches(8));
  ASSERT_EQ(segments().size(), 2u);
  EXPECT_EQ(stored("t").back().first, 5);
}

// The broker replaces its progress one interval after the start, and the verifier lists after twelve.
TEST_P(ArchiverTest, Restart_ListsNoIdlePartitionAndStoresNoManifestAgain) {
  auto slow = settings();
  slow.emplace_back("tributary.archive.interval.ms=1500");
  RunningBroker broker(slow, archive());
  {
    Client client = broker.client();
    const Topic topic = create_topic(client, "t", 20);
    for (int32_t i = 0; i < 20; ++i)
      ASSERT_EQ(produce(client, topic, BatchSpec{}, i).error, ErrorCode::kNone);
    const auto has_record = [](const auto& recorded) { return recorded.second.end.offset == 1; };
    ASSERT_TRUE(eventually([&] { return std::ranges::count_if(progress().partitions, has_record) == 20; }));
  }
  const int listed = store_.lists("/t/");
  const archive::Progress before = progress();
  broker.restart();
  ASSERT_TRUE(eventually([&] { return progress() != before && progress().partitions.size() == 20; }))
      << "a new leader epoch";
  EXPECT_EQ(store_.lists("/t/"), listed);
  EXPECT_EQ(keys_with("/topic-").size(), 1u);
  Client client = broker.client();
  ASSERT_EQ(produce(client, Topic{"t", {}}, make_batch({.records = 3}), 7, -1, 9).error, ErrorCode::kNone);
  ASSERT_TRUE(reaches(4, "t", 7));
  EXPECT_EQ(stored("t", 7).back().first, 1);
}

TEST_P(ArchiverTest, ProgressThatIsOld_HidesNoRecords) {
  RunningBroker broker(settings(), archive());
  {
    Client client = broker.client();
    const Topic topic = create_topic(client, "t");
    ASSERT_EQ(produce(client, topic).error, ErrorCode::kNone);
    ASSERT_TRUE(eventually([&] { return progress().partitions.size() == 1; }));
    store_.set_fault(Error{Errc::kIo, "out of order"});
    ASSERT_EQ(produce(client, topic).error, ErrorCode::kNone);
  }
  broker.restart();
  store_.set_fault(std::nullopt);
  EXPECT_TRUE(reaches(2));
}

TEST_P(ArchiverTest, TopicWithoutRecords_HasAManifestThatFollowsItsSettings) {
  RunningBroker broker(settings(), archive());
  Client client = broker.client();
  create_topic(client, "t", 3);
  ASSERT_TRUE(eventually([&] { return keys_with("/topic-").size() == 1; }));
  set_configs(client, kTopicConfigs, "t", {{"retention.ms", "77000"}});
  ASSERT_TRUE(eventually([&] { return keys_with("/topic-").size() == 2; }));
  const auto newest = store_.objects().at(keys_with("/topic-").back());
  EXPECT_EQ(as_text(newest), R"({"configs":{"retention.ms":"77000"},"partitions":3,"replicas":1})");
}

// Another broker may have stored the setting meanwhile.
TEST_P(ArchiverTest, SettingThatIsChangedBack_IsStoredAgain) {
  RunningBroker broker(with({"tributary.archive.s3.bucket=memory", "tributary.archive.interval.ms=1000",
                             "tributary.archive.topics=t"}),
                       archive());
  Client client = broker.client();
  create_topic(client, "t", 1, {{"retention.ms", "-1"}});
  ASSERT_TRUE(eventually([&] { return keys_with("/topic-").size() == 1; }));
  for (const char* value : {"1000", "-1"}) set_configs(client, kTopicConfigs, "t", {{"retention.ms", value}});
  EXPECT_TRUE(eventually([&] { return keys_with("/topic-").size() > 1; }));
}

TEST_P(ArchiverTest, StoreThatFails_GetsEverythingLater) {
  RunningBroker broker(settings(), archive());
  Client client = broker.client();
  const Topic topic = create_topic(client, "t", 8);
  store_.set_fault(Error{Errc::kIo, "out of order"});
  for (int32_t i = 0; i < 8; ++i) ASSERT_EQ(produce(client, topic, BatchSpec{}, i).error, ErrorCode::kNone);
  ASSERT_TRUE(eventually(
      [&] { return broker.metric("kafka_server_brokertopicmetrics_remotecopyerrors_total") > 0; }));
  EXPECT_EQ(broker.metric("tributary_archive_up"), 0);
  EXPECT_GT(broker.metric(kLagBytes), 0);
  store_.set_fault(std::nullopt);
  for (int32_t i = 0; i < 8; ++i) EXPECT_TRUE(reaches(1, "t", i)) << i;
  EXPECT_TRUE(eventually([&] { return broker.metric(kLagBytes) == 0; }));
  EXPECT_TRUE(eventually([&] { return broker.metric("tributary_archive_up") == 1; }));
}

// While the store does not answer, a new leader does not know how far the archive is.
TEST_P(ArchiverTest, StoreThatFailsOverARestart_IsSeenInLagAndHoldsRetention) {
  auto all = settings();
  all.insert(all.end(), {"log.retention.check.interval.ms=20", "log.segment.delete.delay.ms=0"});
  RunningBroker broker(all, archive());
  {
    Client client = broker.client();
    const Topic topic = create_topic(client, "t", 1, {{"segment.ms", "1000"}, {"retention.ms", "-1"}});
    for (int i = 0; i < 5; ++i) {
      ASSERT_EQ(produce(client, topic, {.timestamp = 1'700'000'000'000 + i * 60'000}).error,
                ErrorCode::kNone);
      if (i == 0) ASSERT_TRUE(reaches(1));
      store_.set_fault(Error{Errc::kIo, "out of order"});
    }
  }
  broker.restart();
  EXPECT_TRUE(eventually([&] { return broker.metric("tributary_archive_lag_seconds") > 0; }));
  Client client = broker.client();
  set_configs(client, kTopicConfigs, "t", {{"retention.ms", "1"}});
  const auto first_offset = [&] {
    const auto reply = client.call<wire::FetchResponse>(fetch_request({"t", {}}, {.offset = 5}), 12);
    return only_partition(reply) ? only_partition(reply)->log_start_offset : -1;
  };
  EXPECT_EQ(first_offset(), 0);
  store_.set_fault(std::nullopt);
  ASSERT_TRUE(eventually([&] { return first_offset() == 5; }));
  EXPECT_TRUE(reaches(5));
  EXPECT_EQ(broker.metric("tributary_archive_lost_offsets_total"), 0);
}

TEST_P(ArchiverTest, TopicThatBecomesTiered_IsStoredFromThenOn) {
  RunningBroker broker(settings(""), archive());
  Client client = broker.client();
  const Topic topic = create_topic(client, "t");
  ASSERT_EQ(produce(client, topic).error, ErrorCode::kNone);
  set_configs(client, kTopicConfigs, "t", {{"remote.storage.enable", "true"}});
  EXPECT_TRUE(reaches(1));
}

TEST_P(ArchiverTest, Lag_EndsWithEachObject) {
  RunningBroker broker(settings(), archive());
  Client client = broker.client();
  const Topic topic = create_topic(client, "t");
  for (int i = 1; i <= 3; ++i) {
    ASSERT_EQ(produce(client, topic).error, ErrorCode::kNone);
    ASSERT_TRUE(reaches(i));
    EXPECT_TRUE(eventually([&] { return broker.metric(kLagBytes) == 0; }));
  }
  EXPECT_EQ(segments().size(), 3u);
}

TEST_P(ArchiverTest, Topics_CanBeChosenAtRunTime) {
  RunningBroker broker(settings("orders"), archive());
  Client client = broker.client();
  const Topic orders = create_topic(client, "orders"), clicks = create_topic(client, "clicks");
  ASSERT_EQ(produce(client, orders).error, ErrorCode::kNone);
  ASSERT_EQ(produce(client, clicks).error, ErrorCode::kNone);
  ASSERT_TRUE(reaches(1, "orders"));
  EXPECT_TRUE(stored("clicks").empty());
  set_configs(client, kBrokerConfigs, "", {{"tributary.archive.topics", "clicks"}});
  EXPECT_TRUE(reaches(1, "clicks"));
  ASSERT_EQ(produce(client, orders).error, ErrorCode::kNone);
  ASSERT_EQ(produce(client, clicks).error, ErrorCode::kNone);
  EXPECT_TRUE(reaches(2, "clicks"));
  EXPECT_EQ(archived("orders"), 1);
}

TEST_P(ArchiverTest, LargeFlow_IsStoredInLargeObjectsWithoutWaiting) {
  RunningBroker broker(with({"tributary.archive.s3.bucket=memory", "tributary.archive.topics=t"}),
                       archive());  // the interval is five minutes
  Client client = broker.client();
  const Topic topic = create_topic(client, "t");
  for (int i = 0; i < 18; ++i)
    ASSERT_EQ(produce(client, topic, {.value_size = 1'000'000}).error, ErrorCode::kNone);
  EXPECT_TRUE(eventually([&] { return archived("t") > 10; }));
  EXPECT_LE(stored("t").size(), 4u);  // the first ones are smaller, because they measure the line
}

TEST_P(ArchiverTest, DeletedTopic_KeepsItsObjects) {
  RunningBroker broker(settings(), archive());
  Client client = broker.client();
  for (int round = 1; round <= 2; ++round) {
    const Topic topic = create_topic(client, "t");
    ASSERT_EQ(produce(client, topic).error, ErrorCode::kNone);
    ASSERT_TRUE(eventually([&] { return segments().size() == static_cast<size_t>(round); }));
    ASSERT_TRUE(client.call<wire::DeleteTopicsResponse>(delete_request("t"), 6));
  }
}

// The restart must not silence the alert.
TEST_P(ArchiverTest, StoreThatFailsOverARestart_KeepsTheAgeOfTheLag) {
  RunningBroker broker(settings(), archive());
  store_.set_fault(Error{Errc::kIo, "out of order"});
  {
    Client client = broker.client();
    ASSERT_EQ(produce(client, create_topic(client, "t"), {.timestamp = hours_ago(2)}).error,
              ErrorCode::kNone);
  }
  broker.restart();
  EXPECT_TRUE(eventually([&] { return broker.metric(kLagBytes) > 0; }));
  EXPECT_TRUE(eventually([&] { return lag_hours(broker) == 2; }));
  store_.set_fault(std::nullopt);
  EXPECT_TRUE(eventually([&] { return broker.metric(kLagBytes) + broker.metric(kLagSeconds) == 0; }));
}

TEST_P(ArchiverTest, ReadOnlyStoreAfterARestart_LagBeginsBehindWhatItHas) {
  std::atomic<bool> is_read_only = false;
  RunningBroker broker(settings(), [&](BrokerOptions& options) {
    options.open_archive = [&](const auto&) { return std::make_unique<LockableStore>(store_, is_read_only); };
  });
  {
    Client client = broker.client();
    const Topic topic = create_topic(client, "t");
    ASSERT_EQ(produce(client, topic, {.timestamp = hours_ago(5)}).error, ErrorCode::kNone);
    ASSERT_TRUE(reaches(1));
    is_read_only = true;
    for (const int hours : {3, 1})
      ASSERT_EQ(produce(client, topic, {.timestamp = hours_ago(hours)}).error, ErrorCode::kNone);
  }
  broker.restart();
  EXPECT_TRUE(eventually([&] { return lag_hours(broker) == 3; }));
}

// Under a steady flow there may always be a whole object that waits.
TEST_P(ArchiverTest, OldRecordsThatAreStored_DoNotCountInTheLagOfNewOnes) {
  auto all = settings();
  all.emplace_back("remote.log.manager.copy.max.bytes.per.second=100000");
  RunningBroker broker(all, archive());
  store_.set_fault(Error{Errc::kIo, "out of order"});
  {
    Client client = broker.client();
    ASSERT_EQ(produce(client, create_topic(client, "t"), {.timestamp = hours_ago(2)}).error,
              ErrorCode::kNone);
  }
  broker.restart();
  ASSERT_TRUE(eventually([&] { return lag_hours(broker) == 2; }));
  Client client = broker.client();
  for (int i = 0; i < 18; ++i) {
    const auto batch = make_batch({.value_size = 1'000'000, .timestamp = hours_ago(0)});
    ASSERT_EQ(produce(client, Topic{"t", {}}, batch, 0, -1, 9).error, ErrorCode::kNone);
  }
  store_.set_fault(std::nullopt);
  ASSERT_TRUE(eventually([&] { return archived("t") > 0; }));
  EXPECT_TRUE(eventually([&] { return lag_hours(broker) == 0; }));
  EXPECT_EQ(segments().size(), 1u) << "the limit holds back the next object";
}

}  // namespace
}  // namespace tributary::broker::test
