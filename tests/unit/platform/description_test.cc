#include "descriptions.h"
#include "reader.h"
#include "tributary/base/random.h"
#include "yaml_text.h"

namespace tributary::platform {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::Not;

std::string files_of(std::string_view text, std::string_view cluster) {
  const Description description = parsed(text);
  std::string all;
  for (const File& file : cluster_files(description, *description.find(cluster))) all += file.text;
  return all;
}

TEST(Description, Cluster_HasItsKindsFieldsAndItsOwn) {
  const Description description = parsed(kSmall);
  const Cluster& east = *description.find("us-east");
  EXPECT_THAT(east.zones, ElementsAre("a", "b", "c"));
  EXPECT_EQ(east.size.memory_mib, 2048);
  EXPECT_EQ(east.hosts.back(), "broker-6.us-east.example");
  EXPECT_EQ(east.bootstrap.back(), "broker-3.us-east.example:9092");
  EXPECT_EQ(east.secret("BIDDER_PASSWORD").path, "stream/us-east/bidder-password");
  EXPECT_EQ(description.find("central")->secret("LINK_FROM_US_EAST_PASSWORD").copy_of,
            east.secret("LINK_TO_CENTRAL_PASSWORD").path);
}

TEST(Description, StandIn_AdmitsTheUsersOfEachSourceToItsMirrors) {
  EXPECT_THAT(files_of(kSmall, "central"), Not(HasSubstr("bidder")));
  const std::string text =
      edited(edited(kSmall, "    to: central\n", "    to: central\n    stand_in: true\n"), "topic: bids}",
             "topic: '*'}, {principal: 'User:bidder', operations: read, group: bill, pattern: prefixed}");
  const Description description = parsed(text);
  EXPECT_EQ(description.find("central")->secret("BIDDER_US_EAST_PASSWORD").copy_of,
            description.find("us-east")->secret("BIDDER_PASSWORD").path);
  const std::string files = files_of(text, "central");
  EXPECT_THAT(files, testing::ContainsRegex(
                         "User:bidder@us-east., topic: .us-east.orders, .@schema:us-east.orders-key., "
                         ".@schema:us-east.orders-value.., operations: .write"));
  EXPECT_THAT(files, testing::ContainsRegex("User:bidder@eu-west., operations: read, group: bill, pattern"));
  EXPECT_THAT(files, Not(HasSubstr("stand_in")));
}

// Brokers refuse their data if the id changes.
TEST(Description, DerivedId_NeverChanges) {
  EXPECT_EQ(parsed(kSmall).find("eu-west")->id, "DVnUkRoJU07pnxA69TMmIg");
}

TEST(Description, Settings_ReplaceThoseOfTheKindAndOfBothFiles) {
  const std::string text = files_of(edited(kSmall, "region: aws/eu-west-1",
                                           "settings: {log.retention.ms: 1d, rack.discovery: try, "
                                           "super.users: 'User:node;User:admin;User:ops'}"),
                                    "eu-west");
  for (const char* there : {"log.retention.ms: 1d", "rack.discovery: try", "User:ops"})
    EXPECT_THAT(text, HasSubstr(there));
  for (const char* gone : {": 3d", "discovery: require", "User:node2"})
    EXPECT_THAT(text, Not(HasSubstr(gone)));
}

TEST(Description, SchemaIds_TurnTheRegistryOnAndLetLinksReadSchemas) {
  EXPECT_THAT(files_of(kSmall, "eu-west"), Not(HasSubstr("schema")));
  const std::string text = edited(edited(kSmall, "region: aws/eu-west-1", "schema_ids: 2"), "  central: {",
                                  "  central: {schema_ids: 0, ");
  for (const char* there : {"schema.registry.id.range: 2", "${PORT_SCHEMAS:-8081}", "topic: _schemas",
                            "schema.registry.users: bidder:${BIDDER_PASSWORD}\n"})
    EXPECT_THAT(files_of(text, "eu-west"), HasSubstr(there));
  EXPECT_THAT(parse_description("f", edited(text, "schema_ids: 2", "schema_ids: 0")).error().front().text,
              HasSubstr("the same schema_ids"));
}

TEST(Description, LinkToAClusterWithoutRegistry_MayAskTheSourcesRegistry) {
  EXPECT_THAT(files_of(edited(kSmall, "region: aws/eu-west-1", "schema_ids: 2"), "eu-west"),
              testing::ContainsRegex("@schema:.*prefixed"));
}

TEST(Description, Mistakes_AreNamedWithTheirLines) {
  const std::tuple<const char*, const char*, int, const char*> mistakes[] = {
      {"from: edge", "from: [eu-wets]", 20, "did you mean \"eu-west\""},
      {"kind: edge", "kind: egde", 16, "did you mean \"edge\""},
      {"zones: [a, b, c]", "zones: [a, b]", 7, "3 replicas need 3 zones"},
      {"zones: [a, b, c]", "zones: [a, b, b]", 7, "given twice"},
      {"partitions: 6", "replication.factor: 4", 11, "4 replicas need 4 zones"},
      {"partitions: 6", "partitons: 6", 11, "unknown key"},
      {"retention.ms: 7d", "retention.ms: soon", 12, "soon"},
      {"retention.ms: 3d", "retension.ms: 3d", 9, "did you mean \"log.retention.ms\""},
      {"retention.ms: 3d", "dirs: '${DISK}'", 9, "secrets.variables"},
      {"log: {retention.ms: 3d}", "ssl.key.password: hunter2", 9, "is a secret"},
      {"log: {retention.ms: 3d}", "cluster.id: x", 9, "use \"id\""},
      {"log: {retention.ms: 3d}", "super.users: 'User:admin'", 9, "must include User:node"},
      {"log: {retention.ms: 3d}", "min.insync.replicas: 4", 9, "more than the 3 replicas"},
      {"orders: {config", "a.b: {}\n      a_b: {}\n      orders: {config", 13, "collides"},
      {"retention.ms: 7d", "tributary.table: records", 12, "needs an object store"},
      {"10.0.0.3", "10.0.0.322", 18, "not allowed"},
      {"[write]", "[wirte]", 14, "wirte"},
      {"secrets:", "  - {from: central, to: eu-west, flows: [{topics: bids, mode: gather}]}\nsecrets:", 25,
       "loop: bids of eu-west -> bids of central -> bids of eu-west"},
      {"secrets:", "  - {from: eu-west, to: central}\nsecrets:", 25, "already"},
      {"from: edge", "from: central", 20, "loop: central -> central"},
      {"region: aws/eu-west-1", "formerly: us-east", 17, "the same host"},
      {"central: {", "central: {formerly: us-east, ", 18, "the same id"},
      {", bidder: bidder-password", "", 13, "password of bidder is missing"},
      {", link: link-password", "", 20, "password of link is missing"},
      {"  keystore: keystore\n", "", 26, "\"keystore\" is missing"},
      {"users: [bidder]", "users: [admin]", 13, "ADMIN_PASSWORD is taken"},
      {"bidder-password", "node-password", 13, "used twice"},
      {"stream/{cluster}", "../{cluster}", 26, "not allowed"},
      {"key == ", "key === ", 23, "filter"},
      {"topics: orders", "topics: ordres", 24, "did you mean \"orders\""},
      {", into: '{link}.{topic}'", "", 24, "would be a mirror"},
      {"{n}.{cluster}", "{n}", 17, "the same host"},
      {", 10.0.0.3", "", 18, "a host for each"},
      {"2GiB", "2048", 17, "such as 8GiB"},
      {"aws/eu-west-1", "'{{ x }}'", 16, "not allowed"},
      {"region: aws/eu-west-1", "schema_ids: 21", 16, "20"},
      {"region: aws/eu-west-1", R"(schemas: {s: {schema: '"int"'}})", 16, "needs an ID range"},
      {"region: aws/eu-west-1", R"(schema_ids: 1, schemas: {s: {schema: '"nit"'}})", 16, "nit"},
      {"region: aws/eu-west-1", "schema_ids: 1, schemas: {s: {schema: x, references: {A: a}}}", 16,
       "not declared"},
      {"  eu-west:", "  ../eu:", 16, "not allowed"},
      {"  us-east:", "  eu-west:", 17, "duplicate key"},
      {"example/tributary", "example/tributary:1", 2, "without a tag"}};
  for (const auto& [old, now, line, cause] : mistakes) {
    const auto description = parse_description("f", edited(kSmall, old, now));
    ASSERT_FALSE(description) << now;
    const config::ConfigError& first = description.error().front();
    EXPECT_THAT(first.where, testing::StartsWith(fmt::format("f:{}:", line))) << first.text;
    EXPECT_THAT(first.text, HasSubstr(cause));
  }
}

TEST(Description, ClustersTopic_IsMergedWithItsKindsByKey) {
  const std::string text =
      files_of(edited(kSmall, "region: aws/eu-west-1",
                      "topics: {bids: null, orders: {partitions: 24, config: {segment.ms: 1h}}, own: {}}"),
               "eu-west");
  EXPECT_THAT(text, HasSubstr("bids: {partitions: 6}\n"));
  EXPECT_THAT(text, HasSubstr("orders: {config: {retention.ms: 7d, segment.ms: 1h}, partitions: 24}\n"));
  EXPECT_THAT(text, HasSubstr("own: {}\n"));
  const std::string with_config =
      edited(kSmall, "region: aws/eu-west-1", "topics: {bids: {config: {segment.ms: 1h}}}");
  EXPECT_THAT(files_of(with_config, "eu-west"),
              HasSubstr("bids: {partitions: 6, config: {segment.ms: 1h}}\n"));
}

TEST(Description, RenamedCluster_ChangesOnlyItsLabel) {
  const std::string renamed = edited(kSmall, "eu-west: {", "emea: {formerly: eu-west, ");
  const auto before = render(parsed(kSmall)), after = render(parsed(renamed));
  ASSERT_EQ(before.size(), after.size());
  for (size_t i = 0; i < before.size(); ++i) EXPECT_EQ(before[i].path, after[i].path);
  EXPECT_EQ(files_of(renamed, "central"), files_of(kSmall, "central"));
  EXPECT_EQ(files_of(renamed, "emea"),
            edited(files_of(kSmall, "eu-west"), "region: eu-west", "region: emea"));
}

TEST(Description, Link_NamesTheIdOfItsSource) {
  EXPECT_THAT(files_of(kSmall, "central"), HasSubstr("cluster_id: DVnUkRoJU07pnxA69TMmIg"));
}

std::string with_link(std::string_view link) {
  return edited(kSmall, "secrets:", fmt::format("  - {}\nsecrets:", link));
}

TEST(Description, LinksInBothDirections_AreRefusedOnlyForLoops) {
  const std::pair<const char*, bool> links[] = {
      {"{from: central, to: edge, flows: [{topics: campaigns}]}", true},
      {"{from: central, to: edge, flows: [{topics: '{cluster}.orders', into: '{link}.{topic}'}]}", true},
      {"{from: edge, to: edge, flows: [{topics: orders, into: '{link}.{topic}'}]}", true},
      {"{from: edge, to: edge, flows: [{topics: '.*', into: '{link}.{topic}'}]}", true},
      {"{from: central, to: edge, flows: [{topics: bids, mode: gather, into: wins}]}", true},
      {"{from: edge, to: edge, flows: [{topics: bids, mode: gather}]}", false},
      {"{from: edge, to: edge, flows: [{topics: '.*', mode: gather, into: '{link}.{topic}'}]}", false}};
  for (const auto& [link, is_allowed] : links) {
    const auto description = parse_description("f", with_link(link));
    const std::string errors = description ? "" : config::describe(description.error());
    EXPECT_EQ(errors.empty(), is_allowed) << link << errors;
    EXPECT_EQ(errors.find("loop") == std::string::npos, is_allowed) << link << errors;
  }
}

TEST(Description, LinksUser_MayReadTheCopiesOfItsOwnTopics) {
  const std::string text =
      files_of(with_link("{from: central, to: edge, flows: [{topics: plans, mode: gather, archive: true}]}"),
               "central");
  EXPECT_THAT(text,
              HasSubstr("link-to-eu-west, operations: [read, describe_configs], topic: eu-west.orders}"));
  EXPECT_THAT(text, HasSubstr("link-to-eu-west, operations: [read], topic: '@archive:plans'}"));
  EXPECT_THAT(text, Not(HasSubstr("link-to-eu-west, operations: [read, describe_configs], topic: us-east")));
}

TEST(Description, WhatMatchesNothing_GetsOneWarning) {
  const std::tuple<const char*, const char*, int, const char*> mistakes[] = {
      {"User:bidder", "User:biddr", 14, "did you mean \"bidder\""},
      {"topic: bids}", "topic: bid}", 14, "did you mean \"bids\""},
      {"topic: bids}", "topic: x, pattern: prefixed}", 14, "matches no topic"},
      {"region: aws/eu-west-1", "quotas: [{user: biddr, producer_byte_rate: 1MiB}]", 16, "is not among"},
      {"central: {", "central: {topics: {bid: {}}, ", 23, "into: bids is not declared"},
      {"topics: orders", "topics: 'ordres.*'", 24, "matches no topic"},
      {"topics: orders", "topics: orders, exclude: order", 24, "matches no topic"},
      {"to: central", "to: central\n    groups: billing-*", 22, "write .* for any text"},
      {"secrets:", "archive: {s3: {bucket: b}, topics: [bids, 'ordre.*']}\nsecrets:", 25, "matches no topic"},
      {"secrets:", "archive: {hourly: {topics: '${BUCKET:+bid}'}}\nsecrets:", 25, "matches no topic"},
      {"retention.ms: 3d", "retention.ms: 3", 9, "only 3 ms"},
      {"retention.ms: 7d", "retention.ms: 604800", 12, "only 604800 ms"},
      {"retention.ms: 7d", "retention.bytes: 100", 12, "add a unit"}};
  for (const auto& [old, now, line, cause] : mistakes) {
    const auto warnings = parsed(edited(kSmall, old, now)).warnings;
    ASSERT_EQ(warnings.size(), 1U) << now << config::describe(warnings);
    EXPECT_THAT(warnings[0].where, testing::StartsWith(fmt::format("platform.yaml:{}:", line))) << now;
    EXPECT_THAT(warnings[0].text, HasSubstr(cause));
  }
}

TEST(Description, GroupPattern_IsHeldAgainstTheRules) {
  const std::string text = text_of_file(kTree / "config/platform.yaml");
  EXPECT_EQ(config::describe(parsed(text).warnings), "");
  EXPECT_THAT(config::describe(parsed(edited(text, "groups: billing", "groups: biling")).warnings),
              HasSubstr("matches no group"));
}

TEST(Description, ManualsExample_HasNoMistake) {
  const std::string page = text_of_file(kTree / "docs/deploy/platform.md");
  const size_t begin = page.find("name: shop");
  EXPECT_EQ(config::describe(parsed(page.substr(begin, page.find("```", begin) - begin)).warnings), "");
}

TEST(Description, OpenPlatform_MustBeAskedFor) {
  std::string text(kSmall.substr(0, kSmall.find("secrets:")));
  EXPECT_FALSE(parse_description("f", text + "secrets: none")) << "it has users";
  text = edited(edited(text, "users:", "#"), "acls:", "#");
  EXPECT_FALSE(parse_description("f", text));
  EXPECT_THAT(files_of(text + "secrets: none", "central"), Not(HasSubstr("SASL")));
}

TEST(Description, LinksUser_MayReadWhatItsFlowsMatch) {
  const std::pair<const char*, const char*> cases[] = {{"orders", "orders}"},
                                                       {"'a[.]b'", "a.b}"},
                                                       {"ord.*", "ord, pattern: prefixed}"},
                                                       {"'orders?'", "order, pattern: prefixed}"},
                                                       {"'orders|x'", "'*'}"},
                                                       {"'.*rs'", "'*'}"}};
  for (const auto& [expression, rule] : cases) {
    EXPECT_THAT(
        files_of(edited(kSmall, "topics: orders", fmt::format("topics: {}", expression)), "eu-west"),
        HasSubstr(fmt::format("link-to-central, operations: [read, describe_configs], topic: {}", rule)));
  }
}

TEST(Description, DamagedText_GivesErrorsOrFiles) {
  constexpr std::string_view kSigns = "{}[]:,-'\"\n #$*&ae09";
  int rendered = 0;
  for (uint64_t seed = 0; seed < 600; ++seed) {
    Random random(seed);
    std::string text(kSmall);
    text.replace(random.below(text.size()), random.below(6), random.below(2),
                 kSigns[random.below(kSigns.size())]);
    const auto description = parse_description("f", text);
    EXPECT_FALSE(description ? render(*description).empty() : description.error().empty()) << seed;
    rendered += description ? 1 : 0;
  }
  EXPECT_GT(rendered, 0);
}

TEST(YamlText, AnyText_IsReadBackAsItWas) {
  const std::vector<std::string> pieces = {"a",  "1",  "null", "~",      " ",      ":",    "#",     "'", "\"",
                                           "\\", "\n", "\t",   "{",      "]",      ",",    "*",     "&", "-",
                                           "!",  "%",  "é",    "\u2028", "\u0085", "\x7f", "\ufeff"};
  for (uint64_t seed = 0; seed < 3000; ++seed) {
    Random random(seed);
    std::string text;
    for (uint64_t n = random.below(5); n > 0; --n) text += pieces[random.below(pieces.size())];
    const std::string yaml =
        yaml_entry("k" + text, text_node(text), 0) + yaml_entry("l", list_node({text, text}), 0);
    std::vector<config::YamlError> errors;
    const YamlNode back = config::parse_yaml(yaml, errors);
    ASSERT_TRUE(errors.empty()) << yaml;
    EXPECT_EQ(back.keys.at(0).first, "k" + text) << yaml;
    EXPECT_EQ(back.items.at(0).text, text) << yaml;
    EXPECT_EQ(back.items.at(1).items.at(1).text, text) << yaml;
  }
}

}  // namespace
}  // namespace tributary::platform
