// Quotas and SCRAM users that clients set through the active controller.
#include <fmt/format.h>
#include <gmock/gmock.h>

#include "core/control/image/kept_records.h"
#include "quorum_controller_fixture.h"

namespace tributary::control {
namespace {

using wire::ErrorCode;

// ---- quotas

using AskedEntity = std::vector<wire::AlterClientQuotasRequest::EntityData>;
using AskedQuotas = std::vector<wire::AlterClientQuotasRequest::OpData>;

class ClientQuotas : public QuorumControllerTest {
 protected:
  static AskedEntity one(std::string_view type, std::optional<std::string_view> name) {
    return {{type, name, {}}};
  }
  static AskedQuotas set(std::string_view key, double value) { return {{key, value, false, {}}}; }
  static AskedQuotas removal(std::string_view key) { return {{key, 0, true, {}}}; }

  std::vector<ErrorCode> errors(const wire::AlterClientQuotasRequest& request) {
    const auto response = ask<wire::AlterClientQuotasResponse>(request).value();
    std::vector<ErrorCode> codes;
    codes.reserve(response.entries.size());
    for (const auto& entry : response.entries) codes.push_back(entry.error_code);
    return codes;
  }
  ErrorCode change(const AskedEntity& entity, const AskedQuotas& quotas, bool validate_only = false) {
    wire::AlterClientQuotasRequest request;
    request.entries.push_back({entity, quotas, {}});
    request.validate_only = validate_only;
    return errors(request).at(0);
  }
  // "-" stands for the default.
  std::string stored() {
    std::string text;
    for_each_kept<md::ClientQuotaRecord>(*image(), [&](const md::ClientQuotaRecord& record) {
      for (const auto& part : record.entity)
        text += fmt::format("{}={} ", part.entity_type, part.entity_name.value_or("-"));
      text += fmt::format("{}={};", record.key, record.value);
    });
    return text;
  }

  const AskedEntity alice_ = one("user", "alice");
};

TEST_F(ClientQuotas, Quota_IsSetChangedAndRemoved) {
  const AskedEntity both{{"user", "alice", {}}, {"client-id", std::nullopt, {}}};
  EXPECT_EQ(change(both, set("producer_byte_rate", 1000)), ErrorCode::kNone);
  EXPECT_EQ(stored(), "client-id=- user=alice producer_byte_rate=1000;");
  EXPECT_EQ(change({both[1], both[0]}, set("producer_byte_rate", 2000)), ErrorCode::kNone);
  EXPECT_EQ(stored(), "client-id=- user=alice producer_byte_rate=2000;");
  EXPECT_EQ(change(both, removal("producer_byte_rate")), ErrorCode::kNone);
  EXPECT_EQ(stored(), "");
}

TEST_F(ClientQuotas, RequestThatChangesNothing_WritesNothing) {
  ASSERT_EQ(change(alice_, set("request_percentage", 0.5)), ErrorCode::kNone);
  const size_t before = log_.records().size();
  note_.clear();
  EXPECT_EQ(change(alice_, set("request_percentage", 0.5)), ErrorCode::kNone);
  EXPECT_EQ(change(alice_, removal("consumer_byte_rate")), ErrorCode::kNone);
  EXPECT_EQ(change(alice_, set("request_percentage", 2), true), ErrorCode::kNone);
  EXPECT_EQ(change(alice_, set("request_percentage", -2), true), ErrorCode::kInvalidRequest);
  EXPECT_EQ(log_.records().size(), before);
  EXPECT_EQ(note_, "");
}

TEST_F(ClientQuotas, EntityThatCannotBe_IsRefused) {
  const std::vector<AskedEntity> entities{{},
                                          one("group", "g"),
                                          one("user", ""),
                                          one("user", "\xff"),
                                          {{"user", "a", {}}, {"user", "b", {}}},
                                          {{"user", "a", {}}, {"ip", "10.0.0.1", {}}}};
  for (const AskedEntity& entity : entities)
    EXPECT_EQ(change(entity, removal("producer_byte_rate")), ErrorCode::kInvalidRequest);
}

TEST_F(ClientQuotas, ValueThatCannotBe_IsRefusedWithTheOthersOfItsEntity) {
  for (AskedQuotas quotas :
       {set("other", 1), set("connection_creation_rate", 1), set("producer_byte_rate", 0),
        set("producer_byte_rate", 1.5), set("producer_byte_rate", 1e19), set("request_percentage", NAN),
        set("consumer_byte_rate", 2)}) {
    quotas.insert(quotas.begin(), set("consumer_byte_rate", 1)[0]);
    EXPECT_EQ(change(alice_, quotas), ErrorCode::kInvalidRequest) << quotas[1].key << "=" << quotas[1].value;
  }
  EXPECT_EQ(stored(), "");
}

TEST_F(ClientQuotas, Ip_HasAnAddressAndAConnectionRate) {
  const AskedQuotas rate = set("connection_creation_rate", 5);
  EXPECT_EQ(change(one("ip", "host.invalid"), rate), ErrorCode::kInvalidRequest);
  EXPECT_EQ(change(one("ip", "10.0.0.1"), set("producer_byte_rate", 5)), ErrorCode::kInvalidRequest);
  EXPECT_EQ(change(one("ip", "10.0.0.1"), set("connection_creation_rate", 3e9)), ErrorCode::kInvalidRequest);
  EXPECT_EQ(stored(), "");
  EXPECT_EQ(change(one("ip", "10.0.0.1"), rate), ErrorCode::kNone);
  EXPECT_EQ(change(one("ip", "::1"), rate), ErrorCode::kNone);
  EXPECT_EQ(change(one("ip", std::nullopt), rate), ErrorCode::kNone);
  EXPECT_EQ(std::ranges::count(stored(), ';'), 3);
}

TEST_F(ClientQuotas, EntityThatIsNamedTwice_IsRefusedAndOthersAreNot) {
  wire::AlterClientQuotasRequest request;
  for (const AskedEntity& entity : {alice_, one("user", "bob"), alice_})
    request.entries.push_back({entity, set("controller_mutation_rate", 1.5), {}});
  EXPECT_EQ(errors(request),
            (std::vector{ErrorCode::kInvalidRequest, ErrorCode::kNone, ErrorCode::kInvalidRequest}));
  EXPECT_EQ(stored(), "user=bob controller_mutation_rate=1.5;");
}

TEST_F(ClientQuotas, MoreChangesThanABatchTakes_AreRefused) {
  wire::AlterClientQuotasRequest request;
  for (size_t i = 0; i <= kMaxRecordsPerOperation; ++i)
    request.entries.push_back(
        {one("user", arena_.keep(std::to_string(i))), set("producer_byte_rate", 1), {}});
  EXPECT_THAT(errors(request), testing::Each(ErrorCode::kPolicyViolation));
  EXPECT_EQ(stored(), "");
}

TEST_F(ClientQuotas, ControllerThatCannotWrite_SaysSo) {
  log_.is_full = true;
  EXPECT_EQ(change(alice_, set("producer_byte_rate", 1)), ErrorCode::kKafkaStorageError);
  controller_.deactivate();
  EXPECT_EQ(change(alice_, set("producer_byte_rate", 1)), ErrorCode::kNotController);
}

// ---- SCRAM users

class ScramUsers : public QuorumControllerTest {
 protected:
  using Request = wire::AlterUserScramCredentialsRequest;
  static constexpr int8_t kSha256 = 1, kSha512 = 2;

  static Request upsertion(std::string_view user, int8_t mechanism, int32_t iterations = 4096,
                           std::string_view password = "salted") {
    Request request;
    request.upsertions.push_back(
        {user, mechanism, iterations, as_bytes(std::string_view("salt")), as_bytes(password), {}});
    return request;
  }
  static Request deletion(std::string_view user, int8_t mechanism) {
    Request request;
    request.deletions.push_back({user, mechanism, {}});
    return request;
  }
  ErrorCode change(const Request& request) {
    return ask<wire::AlterUserScramCredentialsResponse>(request).value().results.at(0).error_code;
  }
  std::string stored(std::string_view user, int8_t mechanism) {
    const ImagePtr now = image();
    const auto record = find_kept<md::UserScramCredentialRecord>(*now, scram_key(mechanism, user));
    if (!record) return "";
    return fmt::format("{} {} {:02x} {:02x}", as_text(record->salt), record->iterations,
                       fmt::join(record->stored_key, ""), fmt::join(record->server_key, ""));
  }
};

// Python's hmac and hashlib have computed the keys.
TEST_F(ScramUsers, Credential_IsStoredAsItsKeysAndRemoved) {
  EXPECT_EQ(change(upsertion("alice", kSha256)), ErrorCode::kNone);
  EXPECT_EQ(change(upsertion("alice", kSha512, 16'384)), ErrorCode::kNone);
  EXPECT_EQ(stored("alice", kSha256),
            "salt 4096 a4324f74d5b895be92062738ff8c57185f6bce711d2135ede0bb017b918e2b8a "
            "fee09732de6d5652037b9271b281578b2e1e71fed665e97356c3125b6499cf5a");
  EXPECT_EQ(change(deletion("alice", kSha256)), ErrorCode::kNone);
  EXPECT_EQ(stored("alice", kSha256), "");
  EXPECT_EQ(stored("alice", kSha512),
            "salt 16384 f3d0ea46a8c05660a65636adbe1466153f5e2eafd1d2a0e5779eac1c60fc9dd9"
            "a4a62427bae6f7e3c6dfe4af8aa933643d83a81c7737394029a528ffef8e3f93 "
            "f9273a3772446947d3e658189e3565acf7508817c05fa9319fc49d556aeb0707"
            "8aba614bbcb0e158805b0be14d18649cb5099938af7292d6048258200e8d8383");
}

TEST_F(ScramUsers, ChangeThatCannotBe_IsRefusedWithKafkasError) {
  const size_t before = log_.records().size();
  EXPECT_EQ(change(upsertion("", kSha256)), ErrorCode::kUnacceptableCredential);
  EXPECT_EQ(change(upsertion("\xff", kSha256)), ErrorCode::kUnacceptableCredential);
  EXPECT_EQ(change(upsertion("alice", 0)), ErrorCode::kUnsupportedSaslMechanism);
  EXPECT_EQ(change(upsertion("alice", kSha256, 4095)), ErrorCode::kUnacceptableCredential);
  EXPECT_EQ(change(upsertion("alice", kSha512, 16'385)), ErrorCode::kUnacceptableCredential);
  EXPECT_EQ(change(upsertion("alice", kSha256, 4096, "")), ErrorCode::kUnacceptableCredential);
  EXPECT_EQ(change(upsertion("alice", kSha256, 4096, std::string(1 << 20, 'x'))),
            ErrorCode::kUnacceptableCredential);
  EXPECT_EQ(change(deletion("alice", 3)), ErrorCode::kUnsupportedSaslMechanism);
  EXPECT_EQ(change(deletion("alice", kSha256)), ErrorCode::kResourceNotFound);
  EXPECT_EQ(log_.records().size(), before);
}

TEST_F(ScramUsers, UserThatIsChangedTwice_IsRefusedAndOthersAreNot) {
  ASSERT_EQ(change(upsertion("alice", kSha256)), ErrorCode::kNone);
  Request request = deletion("alice", kSha256);
  request.upsertions = {upsertion("alice", kSha512).upsertions[0], upsertion("bob", kSha256).upsertions[0]};
  const auto results = ask<wire::AlterUserScramCredentialsResponse>(request).value().results;
  ASSERT_EQ(results.size(), 2u);
  EXPECT_EQ(results[0].error_code, ErrorCode::kDuplicateResource);
  EXPECT_EQ(results[1].user, "bob");
  EXPECT_EQ(results[1].error_code, ErrorCode::kNone);
  EXPECT_EQ(stored("alice", kSha256), stored("bob", kSha256));
  EXPECT_EQ(stored("alice", kSha512), "");
}

TEST_F(ScramUsers, MetadataThatIsTooOld_GetsNone) {
  md::FeatureLevelRecord level;
  level.name = "metadata.version";
  level.feature_level = 10;
  Replay old;
  ASSERT_TRUE(old.apply(level));
  controller_.deactivate();
  EXPECT_EQ(change(upsertion("alice", kSha256)), ErrorCode::kNotController);
  controller_.activate(old.image(), false, now());
  EXPECT_EQ(change(upsertion("alice", kSha256)), ErrorCode::kUnsupportedVersion);
}

}  // namespace
}  // namespace tributary::control
