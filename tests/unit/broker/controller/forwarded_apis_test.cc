// The requests that brokers forward, as the listener of our controller answers them.
#include "tributary/security/envelope.h"
#include "two_voters.h"

namespace tributary::broker::test {
namespace {

class ForwardedApis : public testing::Test {
 protected:
  Client controller() const {
    return Client(
        cluster_
            .ports[cluster_.nodes[0]->metric("kafka_controller_kafkacontroller_activecontrollercount") == 1
                       ? 0
                       : 1]);
  }

  // Returns the response inside the envelope.
  template <typename Response, typename Request>
  Reply<Response> by_envelope(const Request& request) const {
    Client client = controller();
    const std::vector<uint8_t> frame = client.frame(request, Request::kMaxVersion);
    wire::EnvelopeRequest envelope;
    envelope.request_data = ByteView(frame).subspan(4);
    const std::vector<uint8_t> principal = security::encode_principal({}), address{127, 0, 0, 1};
    envelope.request_principal = ByteView(principal);
    envelope.client_host_address = address;
    const auto outer = client.call<wire::EnvelopeResponse>(envelope, 0);
    Reply<Response> reply;
    if (!outer || !outer->response_data) return reply;
    reply.bytes.assign(outer->response_data->begin(), outer->response_data->end());
    wire::Reader in(reply.bytes);
    wire::ResponseHeader header;
    header.decode(in,
                  wire::response_header_version(static_cast<int16_t>(Request::kKey), Request::kMaxVersion));
    reply.ok = reply.message.decode(in, Request::kMaxVersion);
    return reply;
  }

  TwoVoters cluster_;
};

// A broker of Apache Kafka offers its clients only those that the controller lists.
TEST_F(ForwardedApis, AllThatKafkaForwards_AreListed) {
  const auto served = controller().call<wire::ApiVersionsResponse>(wire::ApiVersionsRequest{}, 0);
  ASSERT_TRUE(served);
  for (const int key : {19, 20, 30, 31, 33, 37, 38, 39, 40, 43, 44, 45, 46, 49, 51, 55, 57, 64, 67, 80, 81}) {
    EXPECT_TRUE(std::ranges::any_of(served->api_keys, [&](const auto& api) { return api.api_key == key; }))
        << key;
  }
}

TEST_F(ForwardedApis, AclsAndTokens_AreRefusedAsDisabled) {
  wire::CreateAclsRequest create;
  create.creations.emplace_back();
  EXPECT_EQ(by_envelope<wire::CreateAclsResponse>(create)->results.at(0).error_code,
            ErrorCode::kSecurityDisabled);
  wire::DeleteAclsRequest remove;
  remove.filters.emplace_back();
  EXPECT_EQ(by_envelope<wire::DeleteAclsResponse>(remove)->filter_results.at(0).error_code,
            ErrorCode::kSecurityDisabled);
  EXPECT_EQ(controller().call<wire::DescribeAclsResponse>(wire::DescribeAclsRequest{}, 3)->error_code,
            ErrorCode::kSecurityDisabled);
  constexpr auto kNoTokens = ErrorCode::kDelegationTokenAuthDisabled;
  EXPECT_EQ(
      by_envelope<wire::CreateDelegationTokenResponse>(wire::CreateDelegationTokenRequest{})->error_code,
      kNoTokens);
  EXPECT_EQ(by_envelope<wire::RenewDelegationTokenResponse>(wire::RenewDelegationTokenRequest{})->error_code,
            kNoTokens);
  EXPECT_EQ(
      by_envelope<wire::ExpireDelegationTokenResponse>(wire::ExpireDelegationTokenRequest{})->error_code,
      kNoTokens);
}

TEST_F(ForwardedApis, QuotasAndUsers_ReachEveryBroker) {
  wire::AlterClientQuotasRequest quota;
  quota.entries.push_back({{{"user", "alice", {}}}, {{"producer_byte_rate", 1000, false, {}}}, {}});
  EXPECT_EQ(controller().call<wire::AlterClientQuotasResponse>(quota, 0)->entries.at(0).error_code,
            ErrorCode::kNone);
  quota.entries[0].entity[0].entity_name = "bob";
  EXPECT_EQ(
      cluster_.nodes[0]->client().call<wire::AlterClientQuotasResponse>(quota, 1)->entries.at(0).error_code,
      ErrorCode::kNone);
  wire::AlterUserScramCredentialsRequest user;
  const ByteView secret = as_bytes(std::string_view("secret"));
  user.upsertions.push_back({"alice", 1, 4096, secret, secret, {}});
  EXPECT_EQ(cluster_.nodes[1]
                ->client()
                .call<wire::AlterUserScramCredentialsResponse>(user, 0)
                ->results.at(0)
                .error_code,
            ErrorCode::kNone);
  for (const auto& node : cluster_.nodes) {
    Client client = node->client();
    EXPECT_TRUE(eventually([&] {
      return client
                 .call<wire::DescribeUserScramCredentialsResponse>(
                     wire::DescribeUserScramCredentialsRequest{}, 0)
                 ->results.size() == 1;
    }));
    EXPECT_EQ(client.call<wire::DescribeClientQuotasResponse>(wire::DescribeClientQuotasRequest{}, 1)
                  ->entries->size(),
              2u);
  }
}

}  // namespace
}  // namespace tributary::broker::test
