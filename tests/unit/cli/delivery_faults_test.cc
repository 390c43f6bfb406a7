#include "operator/cli/records/delivery_faults.h"

#include "tributary/wire/messages/describe_configs.h"
#include "tributary/wire/messages/describe_log_dirs.h"
#include "unit/ops/fake_broker.h"

namespace tributary::cli {
namespace {

using wire::ApiKey;

// A broker that leads partition 0 of topic t, or does not.
void serve_topic(test::FakeBroker& broker, int32_t leader, std::vector<int32_t> isr, bool internal = false) {
  broker.serve(ApiKey::kMetadata, 0, 12,
               [&broker, leader, isr, internal](int16_t version, wire::Reader&, wire::Writer& out) {
                 wire::MetadataResponse response;
                 response.brokers.push_back({1, "127.0.0.1", broker.address().port, std::nullopt, {}});
                 auto& topic = response.topics.emplace_back();
                 topic.name = "t";
                 topic.is_internal = internal;
                 auto& partition = topic.partitions.emplace_back();
                 partition.leader_id = leader;
                 partition.replica_nodes = {1, 2};
                 partition.isr_nodes = isr;
                 response.encode(out, version);
                 return true;
               });
}

void serve_setting(test::FakeBroker& broker, std::string_view name, std::string_view value) {
  broker.serve(ApiKey::kDescribeConfigs, 1, 4,
               [name, value](int16_t version, wire::Reader&, wire::Writer& out) {
                 wire::DescribeConfigsResponse response;
                 auto& config = response.results.emplace_back().configs.emplace_back();
                 config.name = name;
                 config.value = value;
                 response.encode(out, version);
                 return true;
               });
}

// A full directory that has partition 0 of topic t.
void serve_full_disk(test::FakeBroker& broker) {
  broker.serve(ApiKey::kDescribeLogDirs, 1, 4, [](int16_t version, wire::Reader&, wire::Writer& out) {
    wire::DescribeLogDirsResponse response;
    auto& result = response.results.emplace_back();
    result.log_dir = "/data";
    result.total_bytes = int64_t{1} << 40;
    result.usable_bytes = 0;
    result.topics.emplace_back().name = "t";
    response.encode(out, version);
    return true;
  });
}

std::string explain(const Address& broker, rd_kafka_resp_err_t code,
                    std::optional<std::string_view> key = "k") {
  RecordView record;
  record.topic = "t";
  record.key = key;
  return DeliveryFaults(Cluster({{broker}, std::chrono::seconds(10), false})).explain(record, code);
}

TEST(DeliveryFaults, TimeOut_SaysWhatItWaitedFor) {
  test::FakeBroker leaderless, too_few, full, well;
  serve_topic(leaderless, -1, {1});
  serve_topic(too_few, 1, {1});
  serve_topic(full, 1, {1, 2});
  serve_full_disk(full);
  serve_topic(well, 1, {1, 2});
  for (test::FakeBroker* broker : {&leaderless, &too_few, &full, &well}) {
    serve_setting(*broker, "min.insync.replicas", "2");
    broker->start();
  }
  const auto code = RD_KAFKA_RESP_ERR__MSG_TIMED_OUT;
  EXPECT_EQ(explain(leaderless.address(), code), "_MSG_TIMED_OUT: t partition 0 has no leader");
  EXPECT_EQ(explain(too_few.address(), code),
            "_MSG_TIMED_OUT: t partition 0 has 1 in-sync replicas, but min.insync.replicas is 2");
  EXPECT_EQ(explain(full.address(), code), "_MSG_TIMED_OUT: log directory /data of broker 1 is full");
  EXPECT_EQ(explain(well.address(), code), "_MSG_TIMED_OUT: no acknowledgement within --delivery-timeout");
}

TEST(DeliveryFaults, BrokerThatIsGone_IsNamed) {
  Address gone;
  {
    test::FakeBroker broker;
    gone = broker.address();
  }
  EXPECT_EQ(explain(gone, RD_KAFKA_RESP_ERR__MSG_TIMED_OUT),
            "_MSG_TIMED_OUT: cannot reach a broker: " + gone.to_string() + ": Connection refused");
}

TEST(DeliveryFaults, Refusal_NamesTheSettingBehindIt) {
  const struct {
    rd_kafka_resp_err_t code;
    std::string_view setting, value;
    std::string text;
  } cases[] = {{RD_KAFKA_RESP_ERR_MSG_SIZE_TOO_LARGE, "max.message.bytes", "1000",
                "MESSAGE_TOO_LARGE: the topic's max.message.bytes is 1000; raise it or send smaller records. "
                "A compressed batch must also fit the broker's max.decompressed.batch.bytes"},
               {RD_KAFKA_RESP_ERR_RECORD_LIST_TOO_LARGE, "segment.bytes", "2000",
                "RECORD_LIST_TOO_LARGE: the topic's segment.bytes is 2000; raise it or send smaller records"},
               {RD_KAFKA_RESP_ERR_INVALID_TIMESTAMP, "message.timestamp.before.max.ms", "7",
                "INVALID_TIMESTAMP: a timestamp in the batch is too old or too new; the topic's "
                "message.timestamp.before.max.ms is 7 and its message.timestamp.after.max.ms is 7"},
               {RD_KAFKA_RESP_ERR_INVALID_REQUEST, "tributary.mirror.t", R"({"link":"eu","topic":"t"})",
                "INVALID_REQUEST: the topic is a mirror that only link eu writes to; "
                "'link promote' or 'link failover' makes it writable"},
               {RD_KAFKA_RESP_ERR_INVALID_REQUEST, "tributary.mirror.t", "",
                describe(RD_KAFKA_RESP_ERR_INVALID_REQUEST)},
               {RD_KAFKA_RESP_ERR_POLICY_VIOLATION, "", "", describe(RD_KAFKA_RESP_ERR_POLICY_VIOLATION)}};
  for (const auto& [code, setting, value, text] : cases) {
    test::FakeBroker broker;
    serve_setting(broker, setting, value);
    broker.start();
    EXPECT_EQ(explain(broker.address(), code), text);
    EXPECT_EQ(broker.requests(ApiKey::kProduce), 0);
  }
}

TEST(DeliveryFaults, TopicThatCannotBeWritten_IsDescribed) {
  test::FakeBroker broker;
  serve_topic(broker, 1, {1}, true);
  broker.start();
  EXPECT_EQ(explain(broker.address(), RD_KAFKA_RESP_ERR_TOPIC_EXCEPTION),
            "INVALID_TOPIC_EXCEPTION: only brokers can write to an internal topic");
  EXPECT_EQ(explain(broker.address(), RD_KAFKA_RESP_ERR__UNKNOWN_PARTITION),
            "_UNKNOWN_PARTITION: the topic's last partition is 0");
}

TEST(DeliveryFaults, CompactedTopic_NeedsKeys) {
  test::FakeBroker broker;
  serve_setting(broker, "cleanup.policy", "compact,delete");
  broker.start();
  const auto code = RD_KAFKA_RESP_ERR_INVALID_RECORD;
  EXPECT_EQ(explain(broker.address(), code, std::nullopt),
            "INVALID_RECORD: the topic is compacted and rejects records without a key");
  EXPECT_EQ(explain(broker.address(), code, "k"),
            "INVALID_RECORD: the topic is compacted, and another record of the same batch has no key");
}

}  // namespace
}  // namespace tributary::cli
