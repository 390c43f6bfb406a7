// What a running broker tells for the console's charts, and how it judges the users of the admin port.
#include "group_client.h"
#include "running_broker.h"
#include "tributary/base/json.h"

namespace tributary::broker::test {
namespace {

using security::AclOperation;

const std::string kStandardAuthorizer =
    "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer";

class ActivityReports : public BrokerTest {
 protected:
  static auto describe(Client& client, const std::string& question) {
    const std::string key = "tributary.activity/" + question;
    wire::DescribeConfigsRequest request;
    request.resources.push_back({kBrokerConfigs, "1", std::vector<std::string_view>{key}, {}});
    return client.call<wire::DescribeConfigsResponse>(request, 4);
  }
  static nlohmann::json ask(Client& client, const std::string& question) {
    return read_json(describe(client, question)->results.at(0).configs.at(0).value.value_or(""));
  }
};
TRIBUTARY_ON_SHARDS(ActivityReports);

TEST_P(ActivityReports, Topics_AddUpAllShards_AndCountNoDuplicate) {
  RunningBroker broker(with());
  Client client = broker.client();
  const Topic topic = create_topic(client, "t", 600);
  create_topic(client, "other");
  const auto batch = make_batch({.records = 5, .producer_id = 7});
  for (const int32_t partition : {0, 1, 599, 599}) produce(client, topic, batch, partition);
  fetch_offsets(client, topic);
  const size_t bytes = batch.size();
  EXPECT_EQ(ask(client, R"({"ask":"topics","topics":["t","t","none",3]})")["items"][0],
            nlohmann::json({"t", 600, 600, 3 * bytes, 15, 15, 3 * bytes, bytes}));
  EXPECT_EQ(ask(client, R"({"ask":"topics"})")["items"].size(), 2U);
  EXPECT_EQ(ask(client, R"({"ask":"samples"})")["size_bytes"], 3 * bytes);
}

TEST_P(ActivityReports, Samples_ShowProducersAndConsumers) {
  RunningBroker broker(with());
  Client client = broker.client();
  const Topic topic = create_topic(client, "t");
  produce(client, topic);
  fetch_offsets(client, topic);
  const auto has = [&](size_t cell) {
    return std::ranges::any_of(ask(client, R"({"ask":"samples"})").at("items"),
                               [&](const nlohmann::json& row) { return row[cell] > 0; });
  };
  for (size_t cell = 1; cell <= 6; ++cell) EXPECT_TRUE(eventually([&] { return has(cell); })) << cell;
}

TEST_P(ActivityReports, Partitions_TellTheirRecordsByTime) {
  RunningBroker broker(with());
  Client client = broker.client();
  const Topic topic = create_topic(client, "t", 3);
  for (const TimestampMs time : {1000, 5000}) produce(client, topic, {.records = 5, .timestamp = time}, 2);
  const auto rows =
      ask(client, R"({"ask":"partitions","topic":"t","partitions":[2,3,-1],"times":[0,2000,9000]})")["items"];
  ASSERT_EQ(rows.size(), 1U);
  EXPECT_EQ(rows[0], nlohmann::json({2, 2 * make_batch({.records = 5}).size(), 0, 10, 5004, 0, -1, 0, 0, -1,
                                     0, 1000, 5, 5000, -1, -1}));
}

TEST_P(ActivityReports, Lag_IsMeasuredWhenSomebodyAsks) {
  RunningBroker broker(with({"offsets.topic.num.partitions=1", "group.lag.interval.ms=3600000"}));
  Client client = broker.client();
  const Topic topic = create_topic(client, "t");
  produce(client, topic, {.records = 10});
  ASSERT_TRUE(eventually([&] { return find_coordinator(client, "g") == ErrorCode::kNone; }));
  ASSERT_TRUE(eventually([&] { return commit(client, {"g"}, topic, 0, 3) == ErrorCode::kNone; }));
  nlohmann::json rows;
  ASSERT_TRUE(eventually(
      [&] { return !(rows = ask(client, R"({"ask":"lag","groups":["x","g"]})")["items"]).empty(); }));
  EXPECT_EQ(rows[0][0], 1);
  EXPECT_EQ(rows[0][2], 7);
}

TEST_P(ActivityReports, Writers_AreThoseOfTheTopic) {
  RunningBroker broker(with());
  Client client = broker.client();
  const Topic topic = create_topic(client, "t", 8);
  create_topic(client, "other");
  for (int32_t partition = 0; partition < 8; ++partition) produce(client, topic, {.records = 5}, partition);
  const auto rows = ask(client, R"({"ask":"writers","topic":"t"})")["items"];
  ASSERT_EQ(rows.size(), 1U);
  EXPECT_EQ(rows[0][1], "User:ANONYMOUS");
  EXPECT_EQ(rows[0][2], "127.0.0.1");
  EXPECT_TRUE(ask(client, R"({"ask":"writers","topic":"other"})")["items"].empty());
  EXPECT_TRUE(ask(client, R"({"ask":"writers","topic":"none"})")["items"].empty());
}

TEST_P(ActivityReports, ReadersAndProgress_TellWhereAGroupStands) {
  RunningBroker broker(with({"offsets.topic.num.partitions=1", "group.lag.interval.ms=50"}));
  Client client = broker.client();
  const Topic topic = create_topic(client, "t");
  produce(client, topic, {.records = 10});
  ASSERT_TRUE(eventually([&] { return find_coordinator(client, "g") == ErrorCode::kNone; }));
  ASSERT_TRUE(eventually([&] { return commit(client, {"g"}, topic, 0, 3) == ErrorCode::kNone; }));
  nlohmann::json rows;
  ASSERT_TRUE(
      eventually([&] { return !(rows = ask(client, R"({"ask":"readers","topic":"t"})")["items"]).empty(); }));
  EXPECT_EQ(rows[0][0], "g");
  EXPECT_EQ(rows[0][1], 7);
  const auto progress = ask(client, R"({"ask":"progress","groups":["x","g"]})")["items"].at(0);
  EXPECT_EQ(progress["place"], 1);
  EXPECT_EQ(progress["standstill"]["topic"], "t");
  EXPECT_EQ(progress["standstill"]["next"], 3);
}

TEST_P(ActivityReports, BadQuestion_GetsAFaultOrNoRows) {
  RunningBroker broker(with());
  Client client = broker.client();
  const nlohmann::json many{{"ask", "partitions"}, {"times", std::vector<int>(201)}};
  for (const std::string& question :
       std::vector<std::string>{"", "[]", R"({"ask":1})", std::string(30'000, '['), json_text(many)})
    EXPECT_TRUE(ask(client, question).contains("fault")) << question.substr(0, 40);
  for (const char* question :
       {R"({"ask":"partitions","topic":1,"partitions":[0]})", R"({"ask":"topics","topics":{}})",
        R"({"ask":"lag","groups":[[]],"points":-1})"})
    EXPECT_EQ(ask(client, question)["items"], nlohmann::json::array()) << question;
}

TEST_P(ActivityReports, Report_NeedsTheRightToDescribeConfigs) {
  RunningBroker broker(with({kStandardAuthorizer}));
  Client client = broker.client();
  const auto reply = describe(client, R"({"ask":"topics"})");
  EXPECT_EQ(reply->results.at(0).error_code, ErrorCode::kClusterAuthorizationFailed);
  EXPECT_TRUE(reply->results.at(0).configs.empty());
}

TEST(AdminUsers, WithoutAnAuthorizer_MayDoEverything) {
  RunningBroker broker;
  EXPECT_FALSE(broker.broker().has_access_rules());
  EXPECT_TRUE(broker.broker().allows({"User:ann"}, "127.0.0.1", AclOperation::kWrite, "t", false));
}

TEST(AdminUsers, AreJudgedByTheCurrentRules_AndByTheirAddress) {
  RunningBroker running({kStandardAuthorizer, "super.users=User:ANONYMOUS"});
  const Broker& broker = running.broker();
  const auto reads = [&](std::string_view host, std::string_view topic) {
    return broker.allows({"User:ann"}, host, AclOperation::kRead, topic, false);
  };
  EXPECT_TRUE(broker.has_access_rules());
  EXPECT_FALSE(reads("::1", "t"));
  wire::CreateAclsRequest request;
  request.creations.push_back(
      {2, "t", 3, "User:ann", "0:0:0:0:0:0:0:1", 3, 3, {}});  // allows READ on a topic
  running.client().call<wire::CreateAclsResponse>(request, 3);
  EXPECT_TRUE(eventually([&] { return reads("::1", "t"); }));
  EXPECT_FALSE(reads("127.0.0.1", "t"));
  EXPECT_FALSE(reads("::1", "@archive:t"));
  EXPECT_FALSE(broker.allows({"User:ann"}, "::1", AclOperation::kWrite, "t", false));
  EXPECT_TRUE(broker.allows({}, "::1", AclOperation::kWrite, "t", false));
}

}  // namespace
}  // namespace tributary::broker::test
