// Records of an aborted transaction stay hidden on all ways through the archive.
#include "archive_test.h"

namespace tributary::broker::test {
namespace {

class ArchivedTransactions : public ArchiveTest {
 protected:
  using Aborted = std::vector<std::pair<int64_t, Offset>>;  // producers, and where their transactions begin
  static constexpr int64_t kAborting = 7, kCommitting = 8;

  // The log is one that Apache Kafka could have left: a plain
  // record, and one of each open transaction. They are old enough to leave the disk; their markers will stay.
  void SetUp() override {
    auto all = settings("");
    all.insert(all.end(),
               {"log.retention.check.interval.ms=20", "tributary.archive.hourly.topics=t",
                "tributary.archive.hourly.codec=uncompressed", "tributary.archive.hourly.prefix=files/"});
    broker_ = std::make_unique<RunningBroker>(all, archive());
    {
      Client client = broker_->client();
      topic_ = create_topic(client, "t", 1,
                            {{"remote.storage.enable", "true"},
                             {"retention.ms", "-1"},
                             {"local.retention.ms", "3600000"},
                             {"segment.ms", "60000"}});
      ASSERT_EQ(fetch_offsets(client, topic_), std::vector<int64_t>{});
    }
    broker_->kill();
    std::ofstream(broker_->data_directory() + "/t-0/00000000000000000000.log", std::ios::binary)
        << as_text(batch_at(0, -1, "a plain value")) << as_text(batch_at(1, kAborting, "an aborted value"))
        << as_text(batch_at(2, kCommitting, "a committed value"));
    broker_->start();
    ASSERT_TRUE(reaches(1));
  }

  static std::vector<uint8_t> batch_at(Offset offset, int64_t producer, std::string_view value) {
    wire::BatchOptions options{.base_offset = offset, .leader_epoch = LeaderEpoch{0}};
    if (producer >= 0) {
      options.producer_id = ProducerId{producer};
      options.producer_epoch = 0;
      options.base_sequence = 0;
      options.transactional = true;
    }
    wire::BatchBuilder builder(options);
    builder.append(1'700'000'000'000, std::nullopt, as_bytes(value));
    return builder.build();
  }
  static void end(Client& client, int64_t producer) {
    wire::WriteTxnMarkersRequest request;
    auto& marker = request.markers.emplace_back();
    marker.producer_id = producer;
    marker.transaction_result = producer == kCommitting;
    marker.topics.push_back({"t", {0}, {}});
    const auto reply = client.call<wire::WriteTxnMarkersResponse>(request, 1);
    ASSERT_EQ(reply->markers.at(0).topics.at(0).partitions.at(0).error_code, ErrorCode::kNone);
  }
  bool ends_both(Client& client) const {
    end(client, kCommitting);
    end(client, kAborting);
    return reaches(5);
  }
  // What a consumer of committed records is told to leave out.
  static Aborted aborted_at(Client& client, const Topic& topic, Offset offset) {
    const auto reply = client.call<wire::FetchResponse>(
        fetch_request(topic, {.offset = offset, .max_wait_ms = 20'000, .isolation = 1}), 17);
    EXPECT_EQ(fetched_offsets(reply).at(0), offset);
    Aborted found;
    const auto* data = only_partition(reply);
    if (data == nullptr || !data->aborted_transactions) return found;
    for (const auto& one : *data->aborted_transactions) found.emplace_back(one.producer_id, one.first_offset);
    return found;
  }
  bool hourly_files_have(std::string_view value) const {
    return std::ranges::any_of(store_.objects(), [&](const auto& object) {
      return object.first.starts_with("files/") &&
             as_text(object.second).find(value) != std::string_view::npos;
    });
  }

  std::unique_ptr<RunningBroker> broker_;
  Topic topic_;
};
TRIBUTARY_ON_SHARDS(ArchivedTransactions);

TEST_P(ArchivedTransactions, OpenOne_HoldsBackAllLaterRecords) {
  Client client = broker_->client();
  end(client, kCommitting);
  const Topic later = create_topic(client, "later", 1, {{"remote.storage.enable", "true"}});
  ASSERT_EQ(produce(client, later).error, ErrorCode::kNone);
  ASSERT_TRUE(reaches(1, "later")) << "an interval has passed";
  EXPECT_EQ(archived("t"), 1);
  EXPECT_TRUE(keys_with(".txnindex").empty());
  end(client, kAborting);
  ASSERT_TRUE(reaches(5));
  EXPECT_FALSE(keys_with(stored("t").at(1).txn_index_name()).empty());
}

TEST_P(ArchivedTransactions, AbortedOne_IsNamedOnBothSidesOfTheSeam) {
  Client client = broker_->client();
  ASSERT_TRUE(ends_both(client));
  ASSERT_TRUE(eventually(
      [&] { return !std::filesystem::exists(broker_->data_directory() + "/t-0/00000000000000000000.log"); }));
  EXPECT_EQ(aborted_at(client, topic_, 1), (Aborted{{kAborting, 1}}));
  EXPECT_GT(broker_->metric("kafka_server_brokertopicmetrics_remotefetchrequests_total"), 0);
  EXPECT_EQ(aborted_at(client, topic_, 3), (Aborted{{kAborting, 1}}));
}

TEST_P(ArchivedTransactions, LostIndex_StopsConsumers_ButNoRestore) {
  Client client = broker_->client();
  ASSERT_TRUE(ends_both(client));
  ASSERT_TRUE(eventually(
      [&] { return !std::filesystem::exists(broker_->data_directory() + "/t-0/00000000000000000000.log"); }));
  for (const std::string& key : keys_with(".txnindex")) ASSERT_TRUE(store_.remove(key));
  const auto reply = client.call<wire::FetchResponse>(
      fetch_request(topic_, {.offset = 1, .max_wait_ms = 20'000, .isolation = 1}), 17);
  ASSERT_NE(only_partition(reply), nullptr);
  EXPECT_EQ(only_partition(reply)->error_code, ErrorCode::kKafkaStorageError);
  const Topic copy = restore_copy(client, cluster_of(client), topic_.id, "", {{"retention.ms", "-1"}});
  ASSERT_TRUE(eventually([&] { return produce(client, copy).base_offset == 5; }));
  EXPECT_EQ(aborted_at(client, copy, 0), (Aborted{{kAborting, 1}}));
}

TEST_P(ArchivedTransactions, AbortedOne_IsRestoredAsAborted) {
  Client client = broker_->client();
  ASSERT_TRUE(ends_both(client));
  const Topic copy = restore_copy(client, cluster_of(client), topic_.id, "", {{"retention.ms", "-1"}});
  ASSERT_TRUE(eventually([&] { return produce(client, copy).base_offset == 5; }));
  EXPECT_EQ(aborted_at(client, copy, 0), (Aborted{{kAborting, 1}}));
}

TEST_P(ArchivedTransactions, AbortedOne_IsInNoHourlyFile) {
  Client client = broker_->client();
  ASSERT_TRUE(ends_both(client));
  ASSERT_TRUE(eventually([&] { return hourly_files_have("a committed value"); }));
  EXPECT_TRUE(hourly_files_have("a plain value"));
  EXPECT_FALSE(hourly_files_have("an aborted value"));
}

}  // namespace
}  // namespace tributary::broker::test
