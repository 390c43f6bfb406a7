#include "tributary/web/http_api.h"

#include "fake_node.h"
#include "tributary/ops/cluster_verbs.h"
#include "tributary/wire/messages/describe_quorum.h"
#include "tributary/wire/messages/remove_raft_voter.h"
#include "unit/ops/fake_broker.h"

namespace tributary::web {
namespace {

using ops::Json;
using wire::ApiKey;

// Broker 1 leads a quorum of two voters.
class ApiOfQuorum : public testing::Test {
 protected:
  ApiOfQuorum() {
    broker_.serve(ApiKey::kDescribeQuorum, 0, 2, [](int16_t version, wire::Reader&, wire::Writer& out) {
      wire::DescribeQuorumResponse response;
      auto& log = response.topics.emplace_back().partitions.emplace_back();
      log.leader_id = 1;
      log.current_voters.resize(2);
      log.current_voters[0].replica_id = 1;
      log.current_voters[1].replica_id = 2;
      response.encode(out, version);
      return true;
    });
    broker_.serve(ApiKey::kRemoveRaftVoter, 0, 0, [this](int16_t version, wire::Reader&, wire::Writer& out) {
      wire::RemoveRaftVoterResponse response;
      response.error_code = removal_;
      response.encode(out, version);
      return true;
    });
    broker_.start();
    node_.broker = broker_.address();
  }

  // Returns the status, and the body or its error.
  std::pair<unsigned, Json> call(const std::string& method, const std::string& path,
                                 const std::string& body = "") const {
    const size_t mark = std::min(path.find('?'), path.size());
    admin::HttpRequest request{path.substr(0, mark), path.substr(std::min(mark + 1, path.size())), body,
                               method};
    request.caller = caller_;
    const admin::HttpResponse response = api_.answer(request);
    Json json = Json::parse(response.body);
    return {response.status, json.is_object() && json.contains("error") ? json["error"] : json};
  }

  wire::ErrorCode removal_ = wire::ErrorCode::kNone;
  ops::test::FakeBroker broker_;
  FakeNode node_;
  HttpApi api_{node_};
  admin::Caller caller_{"anna", true, true, true, {"password"}};
};

TEST_F(ApiOfQuorum, Command_ReturnsItsJson) {
  const auto [status, quorum] = call("GET", "/v1/quorum");
  EXPECT_EQ(status, 200U);
  EXPECT_EQ(quorum["leader"], 1);
  EXPECT_EQ(quorum["nodes"].size(), 2U);
  EXPECT_EQ(call("DELETE", "/v1/quorum/voters/2"),
            std::pair(200U, Json::parse(R"([{"id": 2, "error": null, "message": null}])")));
}

TEST_F(ApiOfQuorum, Refusal_OfTheCluster_IsAnError) {
  removal_ = wire::ErrorCode::kVoterNotFound;
  const auto [status, error] = call("DELETE", "/v1/quorum/voters/2");
  EXPECT_EQ(status, 400U);
  EXPECT_TRUE(error.get<std::string>().starts_with("node 2: VOTER_NOT_FOUND")) << error;
}

TEST_F(ApiOfQuorum, WrongRequests_SayWhatIsWrong) {
  struct Wrong {
    const char *method, *path, *body;
    unsigned status;
    const char* error;
  };
  for (const Wrong& wrong : std::vector<Wrong>{
           {"GET", "/v1/nosuch", "", 404, "GET /v1/nosuch is not supported"},
           {"GET", "/v1/links/eu/pause/x", "", 404, "GET /v1/links/eu/pause/x is not supported"},
           {"PUT", "/v1/links", "", 405, "PUT /v1/links is not supported"},
           {"GET", "/v1/links/eu/pause", "", 405, "GET /v1/links/eu/pause is not supported"},
           {"DELETE", "/v1/quorum/voters/7", "", 404, "node 7 is not a voter"},
           {"POST", "/v1/brokers/x/drain", "", 400, "'x' is not a node ID"},
           {"POST", "/v1/brokers/3/replace", "", 400, "successor is missing"},
           {"POST", "/v1/brokers/3/replace", R"({"successor": 4294967300})", 400,
            "successor: wrong type; expected a 32-bit integer"},
           {"POST", "/v1/brokers/3/drain", R"({"wait": true})", 400, "unknown option 'wait'"},
           {"POST", "/v1/topics/reassign", "[]", 400, "expected a JSON object"},
           {"POST", "/v1/topics/reassign", R"({"all": "yes"})", 400,
            "all: wrong type; expected true or false"},
           {"PATCH", "/v1/topics/t/settings", R"({"set": {"a": "b"}})", 400,
            R"(set: wrong type; expected a list such as ["KEY=VALUE"])"},
           {"GET", "/v1/topics?limit=1001", "", 400, "limit: expected a number from 1 to 1000"},
           {"GET", "/v1/topics?limt=5", "", 400, "unknown option 'limt'; did you mean 'limit'?"},
           {"GET", "/v1/topics?sort=age", "", 400, "sort: expected name or partitions or size"},
           {"DELETE", "/v1/topics/t?dry_run=true", R"({"dry_run": false})", 400,
            "dry_run is given both in the query and in the body"},
           {"DELETE", "/v1/topics/t?dryrun=true", "", 400,
            "unknown option 'dryrun'; did you mean 'dry_run'?"},
           {"DELETE", "/v1/topics/t", R"({"dry_run": null})", 400,
            "dry_run: wrong type; expected true or false"},
           {"DELETE", "/v1/quorum/voters/2?dryrun=true", "", 400,
            "unknown option 'dryrun'; did you mean 'dry_run'?"},
           {"POST", "/v1/topics/t/records", R"({"value_base64": "%"})", 400,
            "value_base64 is not valid base64"}}) {
    EXPECT_EQ(call(wrong.method, wrong.path, wrong.body), std::pair(wrong.status, Json(wrong.error)));
  }
}

TEST_F(ApiOfQuorum, Report_NamesTheCommand) {
  const auto [status, report] = call("DELETE", "/v1/quorum/voters/2?report=true");
  EXPECT_EQ(status, 200U);
  EXPECT_EQ(report["command"], "tributary quorum remove 2");
  EXPECT_EQ(report["result"][0]["id"], 2);
}

TEST_F(ApiOfQuorum, Command_HasNoSecret) {
  const auto command_for = [&](const std::string& set) {
    const auto answer =
        api_.answer({"/v1/brokers/1/settings", "report=true", R"({"set": )" + set + "}", "PATCH"});
    EXPECT_EQ(answer.body.find("hush"), std::string::npos) << answer.body;
    return Json::parse(answer.body)["command"];
  };
  EXPECT_EQ(command_for(R"(["listener.name.a.ssl.key.password=hush", "log.retention.ms=5", "plug.in=hush"])"),
            R"(tributary config set listener.name.a.ssl.key.password="${SECRET?}" log.retention.ms=5 )"
            R"(plug.in="${SECRET_2?}" --broker 1)");
  EXPECT_EQ(command_for(R"(["ssl.key.password", "hush"])"),
            R"(tributary config set ssl.key.password="${SECRET?}" --broker 1)");
}

TEST_F(ApiOfQuorum, RecordWithBinaryHeader_SaysWhyItHasNoCommand) {
  node_.rights = {" 4 t"};
  const Json report =
      Json::parse(api_.answer({"/v1/topics/t/records", "report=true",
                               R"({"headers": [{"key": "h", "value_base64": "/w=="}]})", "POST"})
                      .body);
  EXPECT_EQ(report["command"], nullptr);
  EXPECT_EQ(
      report["notes"],
      Json({"there is no equivalent CLI command: --header accepts only text, and no = in a header name"}));
}

TEST_F(ApiOfQuorum, DryRun_FailsAsTheChangeWouldAndSendsNothing) {
  const auto [status, error] = call("DELETE", "/v1/quorum/voters/2", R"({"dry_run": true})");
  EXPECT_EQ(status, 400U);
  EXPECT_TRUE(error.get<std::string>().starts_with("node 2: UNSUPPORTED_VERSION")) << error;
  EXPECT_EQ(broker_.requests(ApiKey::kRemoveRaftVoter), 0);
}

TEST_F(ApiOfQuorum, ClusterThatIsNotHealthy_IsAnAnswer) {
  const auto [status, health] = call("GET", "/v1/health");
  EXPECT_EQ(status, 200U) << health;
  EXPECT_EQ(health["healthy"], false);
  ops::Session session;
  open_session(session, broker_);
  EXPECT_EQ(health, to_json(ops::cluster_health(session, {}).value()));
}

TEST_F(ApiOfQuorum, Records_NeedTheRoleAndTheCallersOwnRight) {
  const auto statuses = [&] {
    return std::vector{call("GET", "/v1/topics/t/records").first, call("POST", "/v1/topics/t/search").first,
                       call("POST", "/v1/topics/t/export").first,
                       call("GET", "/v1/topics/t/field?partition=0&offset=0").first,
                       call("POST", "/v1/topics/t/records").first};
  };
  node_.rights = {"bert 3 t", "anna 3 other", "anna 4 other"};
  EXPECT_EQ(statuses(), (std::vector{403U, 403U, 403U, 403U, 403U}));
  EXPECT_EQ(call("GET", "/v1/topics/-/records?name=t").first, 403U);
  EXPECT_EQ(broker_.requests(ApiKey::kMetadata), 0)
      << "a stranger does not even learn whether the topic exists";
  node_.rights = {"anna 3 t"};
  EXPECT_EQ(statuses(), (std::vector{404U, 404U, 404U, 404U, 403U}));
  caller_.may_export = false;
  EXPECT_EQ(statuses(), (std::vector{404U, 404U, 403U, 403U, 403U}));
  caller_.may_read_records = false;
  node_.rights.insert("anna 4 t");
  EXPECT_EQ(statuses(), (std::vector{403U, 403U, 403U, 403U, 404U}));
}

TEST_F(ApiOfQuorum, Schemas_NeedTheCallersOwnRightOnTheSubject) {
  caller_.user = "anna";
  using enum security::AclOperation;
  const std::tuple<const char*, const char*, const char*, security::AclOperation> requests[] = {
      {"GET", "/v1/subjects/s", "", kRead},
      {"GET", "/v1/subjects/s/diff", "", kRead},
      {"POST", "/v1/subjects/s/versions", R"({"schema": "\"int\""})", kWrite},
      {"POST", "/v1/subjects/own/versions",
       R"({"schema": "x", "references": [{"name": "n", "subject": "s", "version": 1}]})", kRead},
      {"POST", "/v1/topics/t/records", R"({"value": "1", "value_subject": "s"})", kRead},
      {"DELETE", "/v1/subjects/s", "", kDelete},
      {"PUT", "/v1/subjects/s/compatibility", R"({"value": "NONE"})", kAlterConfigs},
      {"PUT", "/v1/subjects/s/mode", R"({"reset": true})", kAlterConfigs}};
  for (const auto& [method, path, body, needed] : requests) {
    node_.rights = {"anna 4 t", "anna 4 @schema:own"};
    for (const auto other : {kRead, kWrite, kDelete, kDescribe, kAlterConfigs}) {
      if (other != needed && !(needed == kRead && other == kWrite))
        node_.rights.insert(fmt::format("anna {} @schema:s", static_cast<int>(other)));
    }
    EXPECT_EQ(call(method, path, body).first, 403U) << path;
    node_.rights.insert(fmt::format("anna {} @schema:s", static_cast<int>(needed)));
    EXPECT_NE(call(method, path, body).first, 403U) << path;
  }
}

TEST_F(ApiOfQuorum, ImportAndReferences_NeedTheRightsThatTheRegistryAsksFor) {
  const std::tuple<const char*, const char*, const char*, const char*> requests[] = {
      {"PUT", "/v1/subjects/-/mode?name=:.a:s", R"({"value": "import"})", "anna 11 @schema:"},
      {"POST", "/v1/subjects/-/versions?name=:.a:s",
       R"({"schema": "x", "references": [{"name": "n", "subject": "part", "version": 1}]})",
       "anna 3 @schema::.a:part"}};
  for (const auto& [method, path, body, needed] : requests) {
    node_.rights = {"anna 11 @schema::.a:s", "anna 4 @schema::.a:s", "anna 3 @schema:part"};
    EXPECT_EQ(call(method, path, body).first, 403U) << path;
    node_.rights.insert(needed);
    EXPECT_NE(call(method, path, body).first, 403U) << path;
  }
}

TEST_F(ApiOfQuorum, NameThatStandsForOtherSubjects_IsRefused) {
  for (const std::string name : {"", ":.:s", ":*:s", ":.eu", ":.__GLOBAL:"}) {
    node_.rights = {" 11 @schema:" + name};
    EXPECT_EQ(call("PUT", "/v1/subjects/-/mode?name=" + name, R"({"value": "READONLY"})").first, 400U)
        << name;
  }
}

// The broker runs the command in its own process.
TEST_F(ApiOfQuorum, NameThatNoRequestCanCarry_IsRefused) {
  const Json options{{"topics", {std::string(40'000, 'a')}}};
  EXPECT_EQ(call("POST", "/v1/topics/reassign", options.dump()),
            std::pair(400U, Json("a name or value has 40000 bytes, but Kafka's protocol allows 32767")));
}

TEST(HttpApiAlone, NoBroker_IsUnavailable) {
  const FakeNode node;
  EXPECT_EQ(HttpApi(node).answer({"/v1/quorum", "", ""}).status, 503U);
  EXPECT_EQ(HttpApi(node).answer({"/v1/nosuch", "", ""}).status, 404U);
}

}  // namespace
}  // namespace tributary::web
