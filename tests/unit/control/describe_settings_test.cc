#include "tributary/control/describe_settings.h"

#include <fstream>
#include <regex>

#include "test_cluster.h"
#include "tributary/base/json.h"

namespace tributary::control {
namespace {

TEST(DescribeSettings, Description_HasOnlyTheNamesOfSecretsAndOfUnknownSettings) {
  Replay replay({.accepts_rules = true});
  for (const char* name :
       {"log.retention.ms", "ssl.key.password", "some.plugin.token", "tributary.archive.topics",
        "tributary.link.eu", "tributary.mirror.orders", "tributary.hold.ended", "tributary.failback.orders"})
    ASSERT_TRUE(replay.apply(md::ConfigRecord{4, "", name, "7", {}}));
  const ByteView key = as_bytes("secret");
  ASSERT_TRUE(replay.apply(md::UserScramCredentialRecord{"anna", 2, key, key, key, 8192, {}}));
  ASSERT_TRUE(replay.apply(
      md::ClientQuotaRecord{{{"user", std::nullopt, {}}}, "producer_byte_rate", 1000, false, {}}));
  ASSERT_TRUE(
      replay.apply(md::AccessControlEntryRecord{test_id(1), 2, "orders", 4, "User:anna", "*", 3, 3, {}}));
  auto items = read_json(describe_settings(*replay.image()));
  EXPECT_EQ(items.front().at("type"), kFormatItem);
  items.erase(items.begin());
  EXPECT_EQ(items, read_json(R"([
      {"type": "config", "name": "log.retention.ms", "value": "7"},
      {"type": "secret", "name": "some.plugin.token"},
      {"type": "secret", "name": "ssl.key.password"},
      {"type": "config", "name": "tributary.archive.topics", "value": "7"},
      {"type": "state", "name": "tributary.link.eu", "value": "7"},
      {"type": "state", "name": "tributary.mirror.orders", "value": "7"},
      {"type": "user", "name": "anna", "mechanism": "SCRAM-SHA-512", "iterations": 8192,
       "keys": {"salt": "736563726574", "stored_key": "736563726574", "server_key": "736563726574"}},
      {"type": "quota", "entity": {"user": null}, "name": "producer_byte_rate", "value": 1000},
      {"type": "acl", "principal": "User:anna", "host": "*", "operation": "READ", "permission": "ALLOW",
       "resource_type": "TOPIC", "resource_name": "orders", "pattern_type": "PREFIXED"}])"));
}

// Whoever adds a kind of record has to decide here what a recovery does with it.
TEST(DescribeSettings, EachKindOfMetadata_IsArchivedOrBelongsToTheMachines) {
  const std::regex of_topics("(Remove)?Topic|Partition(Change)?"),
      of_machines(".*Broker.*|.*Controller|ClearElr|ProducerIds|NoOp|ZkMigrationState|.*Transaction");
  const ByteView key = as_bytes("secret");
  const std::map<std::string, std::function<bool(Replay&)>> samples{
      {"Config", [](Replay& to) { return !!to.apply(md::ConfigRecord{32, "g", "a", "1", {}}); }},
      {"FeatureLevel", [](Replay& to) { return !!to.apply(md::FeatureLevelRecord{"share.version", 2, {}}); }},
      {"DelegationToken",
       [](Replay& to) {
         return !!to.apply(md::DelegationTokenRecord{"User:a", "User:a", {}, 1, 2, 2, "id", {}});
       }},
      {"UserScramCredential",
       [&](Replay& to) {
         return !!to.apply(md::UserScramCredentialRecord{"a", 2, key, key, key, 8192, {}});
       }},
      {"ClientQuota",
       [](Replay& to) {
         return !!to.apply(md::ClientQuotaRecord{{{"user", "a", {}}}, "producer_byte_rate", 1, false, {}});
       }},
      {"AccessControlEntry", [](Replay& to) {
         return !!to.apply(md::AccessControlEntryRecord{test_id(1), 2, "t", 4, "User:a", "*", 3, 3, {}});
       }}};
  std::ifstream schema(TRIBUTARY_TEST_DATA "/../src/wire/schema/records/metadata.schema");
  std::set<std::string> checked;
  for (std::string line; std::getline(schema, line);) {
    std::smatch name;
    if (!std::regex_search(line, name, std::regex(R"(^(?:Remove)?(\w+)Record \d)"))) continue;
    if (std::regex_match(name.str(1), of_topics) || std::regex_match(name.str(1), of_machines)) continue;
    ASSERT_TRUE(samples.contains(name.str(1))) << line;
    Replay replay({.accepts_rules = true});
    const std::string before = describe_settings(*replay.image());
    ASSERT_TRUE(samples.at(name.str(1))(replay)) << line;
    EXPECT_NE(describe_settings(*replay.image()), before) << line;
    checked.insert(name.str(1));
  }
  EXPECT_EQ(checked.size(), samples.size());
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
