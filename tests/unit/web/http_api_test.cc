#include "tributary/web/http_api.h"

#include "tributary/ops/output.h"
#include "tributary/wire/messages/describe_quorum.h"
#include "tributary/wire/messages/remove_raft_voter.h"
#include "unit/ops/fake_broker.h"

namespace tributary::web {
namespace {

using wire::ApiKey;

// Broker 1 leads a quorum of two voters.
class HttpApi : public testing::Test {
 protected:
  HttpApi() {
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
  }

  // Returns the status, and the body or its error.
  std::pair<unsigned, Json> call(const std::string& method, const std::string& path,
                                 const std::string& body = "") const {
    const ApiResponse response = call_api({broker_.address().to_string()}, {method, path, body});
    Json json = Json::parse(response.body);
    return {response.status, json.is_object() && json.contains("error") ? json["error"] : json};
  }

  wire::ErrorCode removal_ = wire::ErrorCode::kNone;
  test::FakeBroker broker_;
};

TEST_F(HttpApi, Command_ReturnsItsJson) {
  const auto [status, quorum] = call("GET", "/v1/quorum");
  EXPECT_EQ(status, 200U);
  EXPECT_EQ(quorum["leader"], 1);
  EXPECT_EQ(quorum["nodes"].size(), 2U);
  EXPECT_EQ(call("DELETE", "/v1/quorum/voters/2"),
            std::pair(200U, Json::parse(R"([{"id": 2, "error": null, "message": null}])")));
}

TEST_F(HttpApi, Refusal_OfTheCluster_IsAnError) {
  removal_ = wire::ErrorCode::kVoterNotFound;
  const auto [status, error] = call("DELETE", "/v1/quorum/voters/2");
  EXPECT_EQ(status, 400U);
  EXPECT_TRUE(error.get<std::string>().starts_with("node 2: VOTER_NOT_FOUND")) << error;
}

TEST_F(HttpApi, WrongRequests_SayWhatIsWrong) {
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
           {"POST", "/v1/brokers/x/drain", "", 400, "'x' is not a node id"},
           {"POST", "/v1/brokers/3/replace", "", 400, "successor is missing"},
           {"POST", "/v1/brokers/3/replace", R"({"successor": 4294967300})", 400, "successor: wrong type"},
           {"POST", "/v1/brokers/3/drain", R"({"wait": true})", 400, "unknown option 'wait'"},
           {"POST", "/v1/topics/reassign", "[]", 400, "expected a JSON object"},
           {"POST", "/v1/topics/reassign", R"({"all": "yes"})", 400, "all: wrong type"}}) {
    EXPECT_EQ(call(wrong.method, wrong.path, wrong.body), std::pair(wrong.status, Json(wrong.error)));
  }
}

// The broker runs the command in its own process.
TEST_F(HttpApi, NameThatNoRequestCanCarry_IsRefused) {
  const Json options{{"topics", {std::string(40'000, 'a')}}};
  EXPECT_EQ(call("POST", "/v1/topics/reassign", options.dump()),
            std::pair(400U, Json("a name or value has 40000 bytes, but Kafka's protocol allows 32767")));
}

TEST(HttpApiAlone, NoBroker_IsUnavailable) {
  EXPECT_EQ(call_api({""}, {"GET", "/v1/quorum", ""}).status, 503U);
  EXPECT_EQ(call_api({""}, {"GET", "/v1/nosuch", ""}).status, 404U);
}

}  // namespace
}  // namespace tributary::web
