// Records that only the archive has are read by offset and by time, as if they were still here.
#include "archive_test.h"
#include "tributary/base/time_text.h"

namespace tributary::broker::test {
namespace {

constexpr int64_t kEarliest = -2, kLargestTime = -3, kEarliestLocal = -4, kLatestTiered = -5,
                  kEarliestPendingUpload = -6;

class OldRecordsTest : public ArchiveTest {
 protected:
  OldRecordsTest() : settings_(settings("")) {
    settings_.insert(settings_.end(),
                     {"log.retention.check.interval.ms=20", "log.segment.delete.delay.ms=0"});
  }

  // One batch of two records in each segment, a minute apart.
  static Topic fill(Client& client, int batches = 5, const std::string& retention = "-1",
                    const std::string& retention_bytes = "-1") {
    const Topic topic = create_topic(client, "t", 1,
                                     {{"remote.storage.enable", "true"},
                                      {"local.retention.ms", "1"},
                                      {"retention.bytes", retention_bytes},
                                      {"retention.ms", retention},
                                      {"segment.ms", "1000"}});
    for (int i = 0; i < batches; ++i)
      EXPECT_EQ(produce(client, topic, {.records = 2, .timestamp = kBegin + i * kMinute}).error,
                ErrorCode::kNone);
    return topic;
  }
  // Asks about the only partition. `set` completes the request.
  template <typename Response, typename Request, typename Set>
  static auto ask(Client& client, Request request, int16_t version, Set set) {
    auto& topic = request.topics.emplace_back();
    topic.name = "t";
    set(topic.partitions.emplace_back());
    const auto reply = client.call<Response>(request, version);
    using Answer = std::decay_t<decltype(reply->topics.at(0).partitions.at(0))>;
    return reply ? reply->topics.at(0).partitions.at(0) : Answer{};
  }
  static auto list(Client& client, int64_t timestamp) {
    wire::ListOffsetsRequest request;
    request.replica_id = -1;
    return ask<wire::ListOffsetsResponse>(client, request, 11,
                                          [&](auto& partition) { partition.timestamp = timestamp; });
  }
  static std::pair<int32_t, Offset> end_of_epoch(Client& client, int32_t epoch) {
    wire::OffsetForLeaderEpochRequest request;
    auto& topic = request.topics.emplace_back();
    topic.topic = "t";
    topic.partitions.emplace_back().leader_epoch = epoch;
    const auto reply = client.call<wire::OffsetForLeaderEpochResponse>(request, 4);
    const auto& answer = reply->topics.at(0).partitions.at(0);
    return {answer.leader_epoch, answer.end_offset};
  }
  // Truncates the topic as a failback does, and lets clients write again.
  static void fail_back(Client& client, const Topic& topic, Offset common_end, int next_minute) {
    const auto note = [&](std::string_view state) {
      const std::string record = fmt::format(
          R"({{"link": "back", "cluster_id": "other", "topic": "t", "state": "{}", "ends": [{}]}})", state,
          common_end);
      set_configs(client, kBrokerConfigs, "", {{"tributary.mirror.t", record}});
    };
    note("returning");
    ASSERT_TRUE(eventually([&] { return list(client, -1).offset == common_end; }));
    note("promoted");
    ASSERT_TRUE(eventually([&] {
      return produce(client, topic, {.records = 2, .timestamp = kBegin + next_minute * kMinute})
                 .base_offset == common_end;
    }));
  }
  void lose_object(Offset first) {
    for (const auto& [key, content] : store_.objects()) {
      if (key.find(fmt::format("/{:020}-", first)) == std::string::npos) continue;
      ASSERT_TRUE(store_.remove(key));
    }
  }
  // Copies `t` into `again`, and returns the timestamps of the copy.
  static std::vector<TimestampMs> replay(RunningBroker& broker, TimestampMs from, TimestampMs until) {
    Client client = broker.client();
    const Topic again = create_topic(client, "again", 1, {{"retention.ms", "-1"}});
    const std::string link = fmt::format(
        R"({{"bootstrap": "127.0.0.1:{}", "flows": [{{"topics": "t", "mode": "gather", "into": "again",
            "archive": true, "lost": "gap", "start": "{}", "end": "{}"}}]}})",
        broker.port(), to_rfc3339(from), to_rfc3339(until));
    set_configs(client, kBrokerConfigs, "", {{"tributary.link.replay", link}});
    wire::DescribeConfigsRequest report;
    report.resources.push_back({kBrokerConfigs, "1", {{"tributary.links"}}, {}});
    EXPECT_TRUE(eventually([&] {
      const auto reply = client.call<wire::DescribeConfigsResponse>(report, 4);
      return reply->results.at(0).configs.at(0).value->find(R"("state":"done")") != std::string_view::npos;
    }));
    std::vector<TimestampMs> found;
    const auto reply = client.call<wire::FetchResponse>(fetch_request(again), 17);
    for (ByteView rest = only_partition(reply)->records.value_or(ByteView{}); !rest.empty();) {
      const auto batch = wire::BatchView::parse(rest);
      if (!batch->is_control()) found.insert(found.end(), {batch->base_timestamp(), batch->max_timestamp()});
      rest = rest.subspan(batch->size());
    }
    return found;
  }
  static auto delete_records(Client& client, Offset before) {
    wire::DeleteRecordsRequest request;
    request.timeout_ms = 20'000;
    return ask<wire::DeleteRecordsResponse>(client, request, 2,
                                            [&](auto& partition) { partition.offset = before; });
  }
  // Counts the segments of at least `size` bytes. Returns -1 if files are removed meanwhile.
  static int logs_below(const std::string& directory, size_t size) {
    int logs = 0;
    try {
      for (const auto& file : std::filesystem::recursive_directory_iterator(directory))
        logs += file.path().extension() == ".log" && file.file_size() >= size;
    } catch (const std::filesystem::filesystem_error&) {
      return -1;
    }
    return logs;
  }
  static bool has_left(Client& client, Offset offset) {
    return eventually([&] { return list(client, kEarliestLocal).offset >= offset; });
  }

  static constexpr TimestampMs kBegin = 1'700'000'000'000, kMinute = 60'000;
  RunningBroker::Overrides settings_;
};
TRIBUTARY_ON_SHARDS(OldRecordsTest);

TEST_P(OldRecordsTest, AllOffsets_CanBeRead) {
  RunningBroker broker(settings_, archive());
  Client client = broker.client();
  const Topic topic = fill(client);
  ASSERT_TRUE(has_left(client, 10)) << "nothing is left in the log";
  EXPECT_EQ(list(client, kEarliest).offset, 0);
  EXPECT_EQ(list(client, kLatestTiered).offset, 9);
  EXPECT_EQ(list(client, kEarliestPendingUpload).offset, 10);
  std::vector<int64_t> read;
  for (Offset offset = 0; offset < 10; offset += 2) {
    const auto part = fetch_offsets(client, topic, {.offset = offset, .max_wait_ms = 20'000});
    ASSERT_FALSE(part.empty()) << offset;
    EXPECT_EQ(part.front(), offset);
  }
  EXPECT_EQ(fetch_offsets(client, topic, {.offset = 10}), std::vector<int64_t>{});
}

TEST_P(OldRecordsTest, Times_AreFoundAcrossTheSeam) {
  RunningBroker broker(settings_, archive());
  Client client = broker.client();
  fill(client);
  ASSERT_TRUE(has_left(client, 8));
  for (int i = 0; i < 5; ++i) {
    EXPECT_EQ(list(client, kBegin + i * kMinute).offset, 2 * i);
    EXPECT_EQ(list(client, kBegin + i * kMinute + 1).offset, 2 * i + 1);
    EXPECT_EQ(list(client, kBegin + i * kMinute + 1).timestamp, kBegin + i * kMinute + 1);
  }
  EXPECT_EQ(list(client, kBegin + kMinute * 10).offset, -1);
}

TEST_P(OldRecordsTest, LargestTime_IsFoundOnEitherSideOfTheSeam) {
  RunningBroker broker(settings_, archive());
  Client client = broker.client();
  const Topic topic = fill(client);
  ASSERT_TRUE(has_left(client, 10));
  EXPECT_EQ(list(client, kLargestTime).offset, 9);
  set_configs(client, kTopicConfigs, "t", {{"local.retention.ms", "-2"}});
  ASSERT_EQ(produce(client, topic, {.timestamp = kBegin}).error, ErrorCode::kNone);
  EXPECT_EQ(list(client, kLargestTime).offset, 9);
  ASSERT_EQ(produce(client, topic, {.timestamp = kBegin + 10 * kMinute}).error, ErrorCode::kNone);
  EXPECT_EQ(list(client, kLargestTime).offset, 11);
}

TEST_P(OldRecordsTest, Failback_ReplacesWhatTheArchiveHadAtTheSameOffsets) {
  RunningBroker broker(settings_, archive());
  Client client = broker.client();
  const Topic topic = fill(client);
  ASSERT_TRUE(has_left(client, 10));
  fail_back(client, topic, 4, 20);
  ASSERT_TRUE(has_left(client, 6));
  EXPECT_EQ(list(client, kBegin + kMinute).offset, 2);
  EXPECT_EQ(list(client, kBegin + 2 * kMinute).timestamp, kBegin + 20 * kMinute);
}

TEST_P(OldRecordsTest, EpochsThatHaveLeftTheDisk_EndWhereTheyDid) {
  RunningBroker broker(settings_, archive());
  Client client = broker.client();
  const Topic topic = fill(client);
  ASSERT_TRUE(has_left(client, 10));
  for (const int end : {10, 12, 14}) {
    fail_back(client, topic, end, end);
    ASSERT_TRUE(has_left(client, end + 2));
  }
  EXPECT_EQ(end_of_epoch(client, 0), std::pair(0, Offset{10}));
  EXPECT_EQ(end_of_epoch(client, 1), std::pair(1, Offset{12}));
  EXPECT_EQ(end_of_epoch(client, 3), std::pair(3, Offset{16}));
  broker.restart();
  store_.set_hanging(true);
  Client again = broker.client();
  EXPECT_EQ(end_of_epoch(again, 0), std::pair(0, Offset{16})) << "no consumer waits for long, or goes back";
  store_.set_hanging(false);
}

TEST_P(OldRecordsTest, LastObjectThatIsMissing_IsOutOfRange_AndAResetEndsBehindIt) {
  RunningBroker broker(settings_, archive());
  Client client = broker.client();
  const Topic topic = fill(client);
  ASSERT_TRUE(has_left(client, 10));
  set_configs(client, kTopicConfigs, "t", {{"local.retention.ms", "-2"}});
  lose_object(8);
  ASSERT_EQ(produce(client, topic).base_offset, 10);
  const auto gone =
      client.call<wire::FetchResponse>(fetch_request(topic, {.offset = 8, .max_wait_ms = 20'000}), 17);
  ASSERT_NE(only_partition(gone), nullptr);
  EXPECT_EQ(only_partition(gone)->error_code, ErrorCode::kOffsetOutOfRange);
  Client other = broker.client();
  EXPECT_EQ(list(other, kEarliest).offset, 0);
  EXPECT_EQ(list(client, kEarliest).offset, 10);
  EXPECT_EQ(fetch_offsets(client, topic, {.offset = 10, .max_wait_ms = 20'000}), std::vector<int64_t>{10});
  EXPECT_EQ(list(client, kEarliest).offset, 0);
}

TEST_P(OldRecordsTest, Replay_ReadsATopicThatIsOnlyBackedUp) {
  settings_.push_back("tributary.archive.topics=t");
  RunningBroker broker(settings_, archive());
  Client client = broker.client();
  const Topic topic = create_topic(client, "t", 1, {{"retention.ms", "-1"}});
  for (int i = 0; i < 5; ++i)
    ASSERT_EQ(produce(client, topic, {.records = 2, .timestamp = kBegin + i * kMinute}).error,
              ErrorCode::kNone);
  ASSERT_TRUE(reaches(10));
  set_configs(client, kTopicConfigs, "t", {{"retention.ms", "1"}});
  ASSERT_TRUE(has_left(client, 10));
  EXPECT_EQ(list(client, kEarliest).offset, 10) << "consumers do not see the backup";
  const auto times = replay(broker, kBegin + kMinute, kBegin + 4 * kMinute);
  ASSERT_FALSE(times.empty());
  EXPECT_EQ(times.front(), kBegin + kMinute);
  EXPECT_EQ(times.back(), kBegin + 3 * kMinute + 1);
}

// It begins within the oldest batch that is left, and the log has no record behind the last gap.
TEST_P(OldRecordsTest, Replay_CountsWhatTheArchiveLacks) {
  RunningBroker broker(settings_, archive());
  Client client = broker.client();
  fill(client);
  ASSERT_TRUE(has_left(client, 10));
  for (const Offset first : {0, 4, 8}) lose_object(first);
  const auto times = replay(broker, kBegin + kMinute + 1, kBegin + 10 * kMinute);
  ASSERT_FALSE(times.empty());
  EXPECT_EQ(times.front(), kBegin + kMinute + 1);
  EXPECT_EQ(times.back(), kBegin + 3 * kMinute + 1);
  EXPECT_EQ(broker.metric("tributary_link_lost_offsets_total"), 4);
}

TEST_P(OldRecordsTest, StoreThatFails_NothingIsDeletedHere) {
  store_.set_fault(Error{Errc::kIo, "out of order"});
  RunningBroker broker(settings_, archive());
  Client client = broker.client();
  const Topic topic = fill(client);
  ASSERT_TRUE(eventually([&] { return broker.metric("tributary_archive_up") == 0; }));
  EXPECT_EQ(list(client, kEarliestLocal).offset, 0);
  store_.set_fault(std::nullopt);
  ASSERT_TRUE(has_left(client, 10));
  store_.set_fault(Error{Errc::kIo, "out of order"});
  broker.restart();
  Client again = broker.client();
  const auto refused = again.call<wire::FetchResponse>(fetch_request(topic, {.max_wait_ms = 20'000}), 17);
  ASSERT_NE(only_partition(refused), nullptr);
  EXPECT_EQ(only_partition(refused)->error_code, ErrorCode::kKafkaStorageError);
  store_.set_fault(std::nullopt);
  EXPECT_TRUE(eventually([&] {
    const auto reply = again.call<wire::FetchResponse>(fetch_request(topic, {.max_wait_ms = 1'000}), 17);
    return only_partition(reply) != nullptr && only_partition(reply)->records &&
           !only_partition(reply)->records->empty();
  }));
}

TEST_P(OldRecordsTest, LimitOnWhatWaits_SavesTheDisk) {
  store_.set_fault(Error{Errc::kIo, "out of order"});
  settings_.push_back("tributary.archive.max.waiting.bytes=300");
  RunningBroker broker(settings_, archive());
  Client client = broker.client();
  fill(client);
  ASSERT_TRUE(has_left(client, 2));
  store_.set_fault(std::nullopt);
  ASSERT_TRUE(reaches(10)) << "what is within the limit stays";
  const Offset lost = stored("t").front().first;
  EXPECT_GE(lost, 2);
  EXPECT_EQ(broker.metric("tributary_archive_lost_offsets_total"), lost);
  ASSERT_EQ(produce(client, Topic{"t", {}}, make_batch(), 0, -1, 9).error, ErrorCode::kNone);
  EXPECT_TRUE(reaches(11));
}

TEST_P(OldRecordsTest, DeletedRecords_StayDeleted) {
  RunningBroker broker(settings_, archive());
  {
    Client client = broker.client();
    const Topic topic = fill(client);
    ASSERT_TRUE(has_left(client, 10));
    ASSERT_EQ(list(client, kEarliest).offset, 0);
    EXPECT_EQ(delete_records(client, 11).error_code, ErrorCode::kOffsetOutOfRange);
    const auto deleted = delete_records(client, 3);
    EXPECT_EQ(deleted.error_code, ErrorCode::kNone);
    EXPECT_EQ(deleted.low_watermark, 3);
    EXPECT_EQ(list(client, kEarliest).offset, 3);
    EXPECT_EQ(list(client, kBegin).offset, 3) << "a search by time";
    const auto gone =
        client.call<wire::FetchResponse>(fetch_request(topic, {.offset = 2, .max_wait_ms = 20'000}), 17);
    ASSERT_NE(only_partition(gone), nullptr);
    EXPECT_EQ(only_partition(gone)->error_code, ErrorCode::kOffsetOutOfRange);
    EXPECT_FALSE(fetch_offsets(client, topic, {.offset = 3, .max_wait_ms = 20'000}).empty());
  }
  broker.restart();
  Client client = broker.client();
  EXPECT_TRUE(eventually([&] { return list(client, kEarliest).offset == 3; }))
      << list(client, kEarliest).offset;
  EXPECT_EQ(segments().size(), 5u) << "the archive keeps them";
}

TEST_P(OldRecordsTest, RecordsThatAreNotArchivedYet_CanBeDeleted) {
  store_.set_fault(Error{Errc::kIo, "out of order"});
  RunningBroker broker(settings_, archive());
  Client client = broker.client();
  fill(client);
  EXPECT_EQ(delete_records(client, 4).error_code, ErrorCode::kKafkaStorageError)
      << "nobody would remember it";
  EXPECT_EQ(list(client, kEarliestLocal).offset, 0);
  store_.set_fault(std::nullopt);
  ASSERT_TRUE(eventually([&] { return delete_records(client, -1).error_code == ErrorCode::kNone; }));
  EXPECT_EQ(list(client, kEarliest).offset, 10);
  EXPECT_EQ(broker.metric("tributary_archive_lost_offsets_total"), 0) << "it was asked for";
}

// A mirror deletes what its source has deleted.
TEST_P(OldRecordsTest, LogStartOfTheDisk_IsHiddenFromConsumers) {
  RunningBroker broker(settings_, archive());
  Client client = broker.client();
  const Topic topic = fill(client);
  ASSERT_EQ(produce(client, topic, {.records = 2, .timestamp = kBegin}).error, ErrorCode::kNone);
  ASSERT_TRUE(has_left(client, 10));
  const auto reply = client.call<wire::FetchResponse>(fetch_request(topic, {.offset = 4}), 17);
  ASSERT_NE(only_partition(reply), nullptr);
  EXPECT_EQ(only_partition(reply)->log_start_offset, -1);
}

// retention.ms counts for all of it.
TEST_P(OldRecordsTest, ExpiredRecords_AreOutOfRange) {
  RunningBroker broker(settings_, archive());
  Client client = broker.client();
  const Topic topic = fill(client, 5, "1000");
  ASSERT_TRUE(has_left(client, 10));
  EXPECT_EQ(list(client, kEarliest).offset, 10);
  const auto reply = client.call<wire::FetchResponse>(fetch_request(topic, {.max_wait_ms = 20'000}), 17);
  ASSERT_NE(only_partition(reply), nullptr);
  EXPECT_EQ(only_partition(reply)->error_code, ErrorCode::kOffsetOutOfRange);
  EXPECT_EQ(segments().size(), 5u) << "the archive keeps them";
}

TEST_P(OldRecordsTest, MoreThanRetentionBytes_IsOutOfRange) {
  RunningBroker broker(settings_, archive());
  Client client = broker.client();
  const size_t two_batches = 2 * make_batch({.records = 2}).size();
  fill(client, 5, "-1", std::to_string(two_batches));
  ASSERT_TRUE(has_left(client, 10));
  EXPECT_EQ(list(client, kEarliest).offset, 6);
}

// How much is remembered depends on the objects, not on the number of partitions.
TEST_P(OldRecordsTest, ManyPartitions_AreListedOnce) {
  constexpr int32_t kPartitions = 130;
  RunningBroker broker(settings_, archive());
  Client client = broker.client();
  const Topic topic =
      create_topic(client, "t", kPartitions,
                   {{"remote.storage.enable", "true"}, {"local.retention.ms", "1"}, {"retention.ms", "-1"}});
  for (int32_t i = 0; i < kPartitions; ++i)
    ASSERT_EQ(produce(client, topic, {.timestamp = kBegin}, i).error, ErrorCode::kNone);
  const auto starts_at = [&](int64_t which, Offset offset) {
    wire::ListOffsetsRequest request;
    request.replica_id = -1;
    auto& asked = request.topics.emplace_back();
    asked.name = "t";
    for (int32_t i = 0; i < kPartitions; ++i) asked.partitions.push_back({i, -1, which, {}});
    const auto reply = client.call<wire::ListOffsetsResponse>(request, 11);
    return reply && std::ranges::all_of(reply->topics.at(0).partitions,
                                        [&](const auto& one) { return one.offset == offset; });
  };
  ASSERT_TRUE(eventually([&] { return starts_at(kEarliestLocal, 1); }));
  ASSERT_TRUE(starts_at(kEarliest, 0));
  // Jobs of the archive list, too, but not during every request.
  EXPECT_TRUE(eventually([&] {
    const int lists = store_.lists();
    EXPECT_TRUE(starts_at(kEarliest, 0));
    return store_.lists() == lists;
  }));
}

TEST_P(OldRecordsTest, WithoutAnArchive_TopicIsRefused) {
  RunningBroker broker(with());
  Client client = broker.client();
  const auto reply =
      client.call<wire::CreateTopicsResponse>(create_request("t", 1, {{"remote.storage.enable", "true"}}), 7);
  ASSERT_TRUE(reply);
  EXPECT_EQ(reply->topics.at(0).error_code, ErrorCode::kInvalidConfig);
}

TEST_P(OldRecordsTest, CompactedTopic_IsRefused) {
  RunningBroker broker(settings_, archive());
  Client client = broker.client();
  for (const char* policy : {"compact", "compact,delete"}) {
    const Configs configs{{"remote.storage.enable", "true"}, {"cleanup.policy", policy}};
    const auto reply = client.call<wire::CreateTopicsResponse>(create_request("t", 1, configs), 7);
    ASSERT_TRUE(reply);
    EXPECT_EQ(reply->topics.at(0).error_code, ErrorCode::kInvalidConfig);
    EXPECT_EQ(reply->topics.at(0).error_message,
              "Remote log storage is unsupported for the compacted topics");
  }
}

TEST_P(OldRecordsTest, Cache_StaysWithinItsLimit) {
  constexpr size_t kValue = 100'000, kLimit = 250'000;
  settings_.push_back(fmt::format("tributary.archive.cache.bytes={}", kLimit));
  RunningBroker broker(settings_, archive());
  Client client = broker.client();
  const Topic topic = fill(client, 0);
  for (int i = 0; i < 6; ++i)
    ASSERT_EQ(produce(client, topic, {.value_size = kValue, .timestamp = kBegin + i * kMinute}).error,
              ErrorCode::kNone);
  ASSERT_TRUE(has_left(client, 6));
  for (const Offset offset : {0, 1, 2, 3, 4, 5, 0}) {
    EXPECT_EQ(fetch_offsets(client, topic, {.offset = offset, .max_wait_ms = 20'000}),
              std::vector<int64_t>{offset});
    EXPECT_GT(broker.metric("tributary_archive_cache_bytes"), kValue);
    EXPECT_LE(broker.metric("tributary_archive_cache_bytes"), kLimit);
  }
  EXPECT_TRUE(eventually([&] { return logs_below(broker.state_directory(), kValue) == 2; }));
}

}  // namespace
}  // namespace tributary::broker::test
