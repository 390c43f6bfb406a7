// The registry on real threads. The daemon's simulator has clusters and regions.
#include <gmock/gmock.h>

#include <future>

#include "running_broker.h"
#include "tributary/base/json.h"
#include "tributary/schema/framing.h"
#include "tributary/wire/messages/delete_records.h"
#include "tributary/wire/own_tags.h"

namespace tributary::broker::test {
namespace {

class RegistryTest : public BrokerTest {
 protected:
  RunningBroker::Overrides with_registry(RunningBroker::Overrides more = {}) const {
    more.insert(more.end(), {"schema.registry.listen=127.0.0.1:0", "schema.registry.id.range=0"});
    return with(std::move(more));
  }
  static schema::Call registration(const std::string& subject, int size) {
    const std::string text = R"({"type":"fixed","name":"F","size":)" + std::to_string(size) + "}";
    return {"POST", "/subjects/" + subject + "/versions", json_text(nlohmann::json{{"schema", text}})};
  }
  static int32_t add(RunningBroker& running, const std::string& subject, int size) {
    const schema::Reply reply =
        running.broker().call_registry(registration(subject, size), {{}, "127.0.0.1", true});
    EXPECT_EQ(reply.status, 200) << reply.body;
    return read_json(reply.body).value("id", 0);
  }
  // The last record has the other id.
  static std::vector<uint8_t> batch_with(int32_t id, int32_t last_id, wire::Codec codec, int records) {
    wire::BatchBuilder builder({.codec = codec});
    for (int i = 1; i <= records; ++i) {
      std::vector<uint8_t> value;
      schema::append_id(i < records ? id : last_id, value);
      builder.append(1'700'000'000'000, std::nullopt, value);
    }
    return builder.build();
  }
};
TRIBUTARY_ON_SHARDS(RegistryTest);

TEST_P(RegistryTest, WritersAtOnce_GetDifferentIdsThatSurviveAKill) {
  RunningBroker running(with_registry());
  std::vector<std::future<int32_t>> writers;
  writers.reserve(8);
  for (int size = 1; size <= 8; ++size)
    writers.push_back(
        std::async(std::launch::async, [&, size] { return add(running, "s" + std::to_string(size), size); }));
  std::set<int32_t> ids;
  for (auto& writer : writers) ids.insert(writer.get());
  EXPECT_THAT(ids, testing::ElementsAre(1, 2, 3, 4, 5, 6, 7, 8));
  running.kill_and_restart();
  EXPECT_EQ(add(running, "s9", 9), 9);
  EXPECT_EQ(running.metric("tributary_schema_requests_total"), 1);
}

TEST_P(RegistryTest, ConditionalAppend_OnlyAtTheEndOfTheLog) {
  RunningBroker running(with());
  Client client = running.client();
  const Topic topic = create_topic(client, "t");
  std::vector<uint8_t> batch = make_batch();
  wire::stamp_base_offset(batch, 1);
  const auto append_at = [&](Offset offset) {
    std::array<uint8_t, sizeof(offset)> tag{};
    store_be(tag.data(), offset);
    wire::ProduceRequest request = produce_request(topic, 0, batch);
    request.topic_data[0].partition_data[0].unknown_tags.add(wire::kOnlyAtOffsetTag, tag);
    return outcome_of(client.call<wire::ProduceResponse>(request, 12)).error;
  };
  EXPECT_EQ(produce(client, topic, batch).error,
            ErrorCode::kInvalidRecord);  // as by a broker that ignores the tag
  EXPECT_EQ(append_at(1), ErrorCode::kInvalidUpdateVersion);
  EXPECT_EQ(append_at(0), ErrorCode::kNone);
  EXPECT_EQ(append_at(0), ErrorCode::kInvalidUpdateVersion);
}

TEST_P(RegistryTest, CopiedSchemas_CannotBeTrimmed) {
  RunningBroker running(with_registry());
  Client client = running.client();
  const Topic topic = create_topic(client, "_schemas.eu", 1, {{"retention.ms", "-1"}});
  ASSERT_EQ(produce(client, topic).error, ErrorCode::kNone);
  wire::DeleteRecordsRequest request;
  auto& asked = request.topics.emplace_back();
  asked.name = "_schemas.eu";
  asked.partitions.emplace_back().offset = -1;
  EXPECT_EQ(client.call<wire::DeleteRecordsResponse>(request, 2)->topics.at(0).partitions.at(0).error_code,
            ErrorCode::kPolicyViolation);
}

TEST_P(RegistryTest, Demand_ChecksEachRecordAndSaysWhy) {
  RunningBroker running(with_registry());
  Client client = running.client();
  const Topic topic = create_topic(client, "t", 1, {{"schema.validation.value", "subject"}});
  const int32_t id = add(running, "t-value", 1), other = add(running, "u-value", 2);
  for (const auto& [codec, records] :
       {std::pair(wire::Codec::kNone, 1), {wire::Codec::kLz4, 3}, {wire::Codec::kLz4, 50'000}}) {
    EXPECT_EQ(produce(client, topic, batch_with(id, id, codec, records)).error, ErrorCode::kNone);
    const Produced refused = produce(client, topic, batch_with(id, other, codec, records));
    EXPECT_EQ(std::pair(refused.error, refused.record_errors),
              std::pair(ErrorCode::kInvalidRecord, size_t{1}));
    EXPECT_THAT(
        refused.message,
        testing::HasSubstr("refers to the schema 2, but the topic requires a schema of the subject t-value"));
  }
  EXPECT_THAT(produce(client, topic).message, testing::HasSubstr("has no schema ID"));
}

TEST_P(RegistryTest, Rules_OfTheSubjectOrItsTopicDecide) {
  RunningBroker running(
      with_registry({"authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                     "super.users=User:ANONYMOUS"}));
  add(running, "t-value", 1);
  const auto status = [&](const schema::Call& call) {
    return running.broker().call_registry(call, {{"User:ann"}, "::1", false}).status;
  };
  const auto allow = [&](std::string_view topic, int8_t operation) {
    wire::CreateAclsRequest request;
    request.creations.push_back({2, topic, 3, "User:ann", "*", operation, 3, {}});
    running.client().call<wire::CreateAclsResponse>(request, 3);
  };
  constexpr int8_t kRead = 3, kWrite = 4;
  EXPECT_EQ(status({"GET", "/schemas/ids/1"}), 403);
  allow("t", kRead);
  EXPECT_TRUE(eventually([&] { return status({"GET", "/schemas/ids/1"}) == 200; }));
  EXPECT_EQ(status(registration("t-value", 1)), 200);  // it has that one
  EXPECT_EQ(status(registration("t-value", 2)), 403);
  allow("@schema:t-value", kWrite);
  EXPECT_TRUE(eventually([&] { return status(registration("t-value", 2)) == 409; }));
  EXPECT_EQ(status({"DELETE", "/subjects/t-value"}), 403);
}

TEST_P(RegistryTest, Viewer_OnlyReadsWithoutAnAuthorizer) {
  RunningBroker running(with_registry());
  EXPECT_EQ(running.broker().call_registry(registration("s", 1), {}).status, 403);
  EXPECT_EQ(running.broker().call_registry({"GET", "/subjects"}, {}).body, "[]");
  EXPECT_EQ(running.broker().call_registry({"GET", "/subjects/%zz"}, {}).status, 400);
}

}  // namespace
}  // namespace tributary::broker::test
