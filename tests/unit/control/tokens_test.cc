// Delegation tokens, and the users with which a cluster is founded.
#include "core/control/plans/registration.h"
#include "quorum_controller_fixture.h"
#include "tributary/base/hex.h"
#include "tributary/control/delegation_tokens.h"
#include "tributary/control/metadata_version.h"
#include "tributary/control/scram_users.h"
#include "tributary/wire/messages/create_delegation_token.h"
#include "tributary/wire/messages/expire_delegation_token.h"
#include "tributary/wire/messages/renew_delegation_token.h"

namespace tributary::control {
namespace {

using wire::ErrorCode;

class DelegationTokens : public QuorumControllerTest {
 protected:
  DelegationTokens() {
    auto values = std::make_shared<config::Values>();
    values->set("delegation.token.secret.key", "key", {});
    values->set("delegation.token.expiry.time.ms", "1000", {});
    values->set("delegation.token.max.lifetime.ms", "1500", {});
    values->set("delegation.token.expiry.check.interval.ms", "5000", {});
    controller_.set_values(values);
    controller_.deactivate();
    controller_.activate(image(), false, now());
  }

  template <typename Response, typename Request>
  Response ask_as(std::string_view caller, const Request& request) {
    std::optional<Response> answer;
    controller_.handle_token<Request, Response>(request, caller, {Request::kMaxVersion, arena_, now()},
                                                [&](const Response& response) { answer = response; });
    return answer.value();
  }
  wire::CreateDelegationTokenResponse create(std::string_view type_of_renewer = "User") {
    wire::CreateDelegationTokenRequest request;
    request.renewers.push_back({type_of_renewer, "bob", {}});
    return ask_as<wire::CreateDelegationTokenResponse>("User:ann", request);
  }
  wire::RenewDelegationTokenResponse renew(std::string_view caller, ByteView hmac) {
    return ask_as<wire::RenewDelegationTokenResponse>(caller,
                                                      wire::RenewDelegationTokenRequest{hmac, INT64_MAX, {}});
  }
};

// RFC 4231, test case 2.
TEST(TokenHmac, IsSha512OfTheId) {
  EXPECT_THAT(to_hex(token_hmac("Jefe", "what do ya want for nothing?")),
              testing::StartsWith("164b7a7bfcf819e2e395fbe7"));
}

TEST_F(DelegationTokens, Renewal_EndsAtTheMaximum_AndThenTheTokenIsRemoved) {
  const auto token = create();
  EXPECT_EQ(token.expiry_timestamp_ms, now().wall_ms + 1000);
  EXPECT_EQ(as_text(token.hmac), token_hmac("key", token.token_id));
  pass(900);
  EXPECT_EQ(renew("User:cy", token.hmac).error_code, ErrorCode::kDelegationTokenOwnerMismatch);
  EXPECT_EQ(renew("User:bob", token.hmac.first(63)).error_code, ErrorCode::kDelegationTokenNotFound);
  EXPECT_EQ(renew("User:bob", token.hmac).expiry_timestamp_ms, token.issue_timestamp_ms + 1500);
  pass(601);
  EXPECT_EQ(renew("User:ann", token.hmac).error_code, ErrorCode::kDelegationTokenExpired);
  EXPECT_TRUE(find_token(*image(), token.token_id));
  pass(5000);
  EXPECT_FALSE(find_token(*image(), token.token_id));
}

TEST_F(DelegationTokens, Description_IsForThoseConcerned) {
  EXPECT_EQ(create("Group").error_code, ErrorCode::kInvalidPrincipalType);
  create();
  const auto count = [&](std::string_view caller, std::optional<std::string_view> owner, bool may_describe) {
    wire::DescribeDelegationTokenRequest request;
    request.owners = std::nullopt;
    if (owner) request.owners.emplace().push_back({"User", *owner, {}});
    return describe_tokens(
               *image(), "key", request, caller, [&](const TokenRecord&) { return may_describe; }, arena_)
        .tokens.size();
  };
  EXPECT_EQ(count("User:bob", std::nullopt, false), 1U);
  EXPECT_EQ(count("User:cy", "ann", false), 0U);
  EXPECT_EQ(count("User:cy", "ann", true), 1U);
  EXPECT_EQ(count("User:ann", "cy", true), 0U);
}

TEST(FoundingUsers, FollowTheFeatures_AndDoNotReplaceFormattedOnes) {
  std::vector<std::string> records;
  ScramRecord user;
  user.name = "bob";
  user.mechanism = 1;
  for (const int32_t iterations : {8192, 4096}) {
    user.iterations = iterations;
    ASSERT_TRUE(add_founding_user(records, user));
  }
  Replay replay;
  const RecordList founding = bootstrap_records(records, 0, "1");
  for (const ByteView value : founding.views()) ASSERT_TRUE(replay.builder().apply(value));
  const ImagePtr image = replay.image();
  EXPECT_TRUE(image->features().contains(kMetadataVersionFeature));
  EXPECT_EQ(find_scram_user(*image, 1, "bob").value().iterations, 8192);
  EXPECT_EQ(scram_user_near(*image, 1, "zoe").value().name, "bob");
  EXPECT_FALSE(scram_user_near(*image, 2, "ann"));
}

}  // namespace
}  // namespace tributary::control
