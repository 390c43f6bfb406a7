#include <gmock/gmock.h>

#include <random>

#include "tributary/config/declarations.h"
#include "tributary/config/document.h"
#include "tributary/control/topic_names.h"
#include "unit/config/surroundings.h"

namespace tributary::config {
namespace {

using testing::HasSubstr;
using testing::Not;

constexpr const char* kAllKinds =
    R"(authorizer.class.name: org.apache.kafka.metadata.authorizer.StandardAuthorizer
topics:
  eu.bids: {partitions: 12, replication.factor: 3, config: {retention: {ms: 3d}, cleanup.policy: [compact, delete]}}
users:
  bidder: {password: '${SECRET:-hunter2}', mechanisms: scram-sha-512}
acls:
  - {principal: 'User:bidder', operations: [write, describe], topic: [a, b], pattern: prefixed, host: '::1'}
  - {principal: 'User:*', operations: all, cluster: true, permission: deny}
quotas:
  - {user: <default>, client.id: app, producer_byte_rate: 1MiB}
)";

TEST(DeclaredFiles, LaterFilesAddAndOverride) {
  FakeMachine machine;
  machine.files = {{"a", kAllKinds},
                   {"b", "topics: {eu.bids: {partitions: 6}, wins: }\nusers: {anna: {password_file: p}}"},
                   {"p", "secret \r\n"}};
  Declarations all;
  const LoadResult loaded = load({{"a", "b"}, {}, {}}, machine.surroundings(), all);
  ASSERT_EQ(errors_of(loaded), "");
  EXPECT_EQ(all.size(), 10u);
  EXPECT_EQ(all.topics["eu.bids"].partitions, 6);
  EXPECT_EQ(all.topics["eu.bids"].replicas, 3);
  EXPECT_EQ(all.topics["eu.bids"].settings["retention.ms"], "259200000");
  EXPECT_EQ(*all.users["anna"].password, "secret ");
  EXPECT_EQ(all.rules.begin()->first.host, "0:0:0:0:0:0:0:1");
  EXPECT_EQ(all.quotas.at({{"", "app"}, "producer_byte_rate"}).value, 1 << 20);
  for (const auto& [name, entry] : loaded.values.explicit_values())
    EXPECT_THAT(entry.value, Not(HasSubstr("hunter2"))) << name;
}

TEST(DeclaredFiles, ErrorsNameLineAndCauseAndNoPassword) {
  const std::pair<std::string, std::string> cases[] = {
      {"topic: {a: {}}", "did you mean \"topics\""},
      {"topics: [a]", "needs a map"},
      {"topics: {a b: {}}", "a topic name must have"},
      {"topics: {__consumer_offsets: {}}", "themselves"},
      {"topics: {a: {}, a: {}}", "already declared at line 2"},
      {"topics: {a: {partitions: 0}}", "from 1 to 10000"},
      {"topics: {a: {replicas: 3}}", "replication.factor"},
      {"topics: {a: {config: {retension.ms: 1}}}", "did you mean \"retention.ms\""},
      {"topics: {a: {config: {retention.ms: 3GiB}}}", "retention.ms"},
      {"users: {a: hunter2}", "expected a map"},
      {"users: {a: {password: x,hunter2}}", "unknown key"},
      {"users: {a: {password: '${hunter2!}'}}", "$${"},
      {"users: {a: {password: '${UNSET}'}}", "UNSET is not set"},
      {"users: {a: {password: ''}}", "empty"},
      {"users: {a: {password: hunter2, mechanisms: PLAIN}}", "SCRAM-SHA-256"},
      {"acls: [{principal: anna, operations: read, topic: a}]", "User:NAME"},
      {"acls: [{principal: 'User:a', operations: write, group: a}]", "no operation \"write\""},
      {"acls: [{principal: 'User:a', operations: read, topic: a, group: a}]", "one of topic"},
      {"acls: [{principal: 'User:a', operations: read, topic: a*}]", "prefixed"},
      {"acls: [{principal: 'User:a', operations: all, cluster: false}]", "cluster: true"},
      {"acls: [{principal: 'User:a', operations: read, topic: a, permission: denied}]", "allow or deny"},
      {"acls: [{principal: 'User:a', operations: read, topic: a, host: box}]", "IP address"},
      {"acls: [{principal: 'User:a', operations: read, topic: a}]", "authorizer.class.name"},
      {"quotas: [{producer_byte_rate: 1}]", "needs user or client.id"},
      {"quotas: [{user: '*', producer_byte_rate: 1}]", "<default>"},
      {"quotas: [{user: a, producer_byte_rate: 3d}]", "bytes per second"}};
  for (const auto& [text, cause] : cases) {
    EXPECT_THAT(errors_of(FakeMachine().yaml("\n" + text)),
                testing::AllOf(HasSubstr("t.yaml:2:"), HasSubstr(cause), Not(HasSubstr("hunter2"))))
        << text;
  }
}

TEST(DeclaredFiles, ApplyNeedsNoOtherVariables) {
  FakeMachine machine;
  machine.files = {{"a",
                    "log.dirs: ${A}\nadmin: {listen: '${B}'}\nlinks: {x: {bootstrap: '${C}'}}\n"
                    "ssl.key.password_file: none\nusers: {anna: {password: '${D}'}}"},
                   {"b", "topcis: {a: {}, b: {}}"}};
  const auto all = load_declarations({"a"}, machine.surroundings());
  ASSERT_TRUE(all) << all.error().message;
  EXPECT_FALSE(all->users.at("anna").password);
  EXPECT_FALSE(load_declarations({"a", "b"}, machine.surroundings()));
}

TEST(DeclaredFiles, WhatIsAcceptedOfDamagedFilesIsValid) {
  constexpr std::string_view kCharacters = "{}[],:'*-0a \n$";
  int accepted = 0;
  for (unsigned seed = 0; seed < 2000; ++seed) {
    std::mt19937 random(seed);
    FakeMachine machine;
    std::string& text = machine.files["a"] = kAllKinds;
    const size_t at = random() % text.size(), length = random() % 6;
    text.replace(at, length, 1, kCharacters[random() % kCharacters.size()]);
    const auto all = load_declarations({"a"}, machine.surroundings());
    if (!all) continue;
    ++accepted;
    for (const auto& [name, topic] : all->topics) EXPECT_FALSE(control::topic_name_fault(name)) << seed;
    for (const auto& [rule, where] : all->rules) EXPECT_FALSE(fault_of(rule)) << seed;
    for (const auto& [name, quota] : all->quotas) EXPECT_GT(quota.value, 0) << seed;
  }
  EXPECT_GT(accepted, 100);
}

}  // namespace
}  // namespace tributary::config
