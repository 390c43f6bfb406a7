#include "tributary/control/describe_settings.h"

#include "test_cluster.h"
#include "tributary/base/json.h"

namespace tributary::control {
namespace {

TEST(DescribeSettings, Description_HasNeitherSecretSettingsNorLinks) {
  Replay replay({.accepts_rules = true});
  for (const char* name : {"log.retention.ms", "ssl.key.password", "some.plugin.token",
                           "tributary.archive.topics", "tributary.link.eu", "tributary.mirror.orders"})
    ASSERT_TRUE(replay.apply(md::ConfigRecord{4, "", name, "7", {}}));
  const ByteView key = as_bytes("secret");
  ASSERT_TRUE(replay.apply(md::UserScramCredentialRecord{"anna", 2, key, key, key, 8192, {}}));
  ASSERT_TRUE(replay.apply(
      md::ClientQuotaRecord{{{"user", std::nullopt, {}}}, "producer_byte_rate", 1000, false, {}}));
  ASSERT_TRUE(
      replay.apply(md::AccessControlEntryRecord{test_id(1), 2, "orders", 4, "User:anna", "*", 3, 3, {}}));
  EXPECT_EQ(read_json(describe_settings(*replay.image())), read_json(R"([
      {"type": "config", "name": "log.retention.ms", "value": "7"},
      {"type": "config", "name": "tributary.archive.topics", "value": "7"},
      {"type": "user", "name": "anna", "mechanism": "SCRAM-SHA-512", "iterations": 8192,
       "keys": {"salt": "736563726574", "stored_key": "736563726574", "server_key": "736563726574"}},
      {"type": "quota", "entity": {"user": null}, "name": "producer_byte_rate", "value": 1000},
      {"type": "acl", "principal": "User:anna", "host": "*", "operation": "READ", "permission": "ALLOW",
       "resource_type": "TOPIC", "resource_name": "orders", "pattern_type": "PREFIXED"}])"));
}

TEST(DescribeSettings, UserWithDamagedKeys_IsRefused) {
  for (const char* keys : {"7", "{}", R"({"salt": "0", "stored_key": "", "server_key": ""})",
                           R"({"salt": "0g", "stored_key": "", "server_key": ""})"}) {
    const std::string description =
        std::string(
            R"([7, {"type": "user", "name": "anna", "mechanism": "SCRAM-SHA-256", "iterations": 4096, "keys": )") +
        keys + "}]";
    wire::AlterUserScramCredentialsRequest request;
    request.upsertions = {{"anna", 1, 0, {}, {}, {}}};
    wire::Arena arena;
    EXPECT_EQ(add_user_keys(description, request, arena).results.size(), 1u) << keys;
    EXPECT_TRUE(request.upsertions.empty());
  }
}

}  // namespace
}  // namespace tributary::control
