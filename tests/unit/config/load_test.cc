#include "tributary/config/load.h"

#include <gmock/gmock.h>

#include "surroundings.h"
#include "tributary/config/reload.h"

namespace tributary::config {
namespace {

TEST(Properties, JavasSyntax_IsRead) {
  FakeMachine machine;
  const auto result = machine.properties(
      "# comment\n"
      "! another\n"
      "num.partitions=3\n"
      "  broker.rack : a\\u00e4\\:b\\\\c\\\n"
      "     d\r\n"
      "log.dirs /a,\\\n"
      "  /b\n"
      "cluster.id =x=y\n"
      "log.retention\\.ms=5\n");
  EXPECT_EQ(errors_of(result), "");
  EXPECT_TRUE(result.warnings.empty());
  EXPECT_EQ(result.values.get_int("num.partitions"), 3);
  EXPECT_EQ(result.values.get_string("broker.rack"), "a\xc3\xa4:b\\cd");
  EXPECT_EQ(result.values.get_list("log.dirs"), (std::vector<std::string>{"/a", "/b"}));
  EXPECT_EQ(result.values.get_string("cluster.id"), "x=y");
  EXPECT_EQ(result.values.get_long("log.retention.ms"), 5);
  EXPECT_EQ(result.values.origin("log.dirs").where, "t.properties:6");
}

TEST(Properties, UnknownKey_IsWarnedOf) {
  FakeMachine machine;
  const auto result = machine.properties("zookeeper.connect=localhost\nlog.segment.byte=5\n");
  EXPECT_EQ(errors_of(result), "");
  EXPECT_EQ(result.warnings,
            (std::vector<std::string>{"t.properties:1: unknown setting \"zookeeper.connect\" (ignored)",
                                      "t.properties:2: unknown setting \"log.segment.byte\"; did you mean "
                                      "\"log.segment.bytes\"? (ignored)"}));
}

TEST(Properties, MisspelledRetention_IsAnError) {
  FakeMachine machine;
  for (const std::string name :
       {"log.retention.hour", "retention.ms", "log.retension.bytes", "log.retention.days", "cleanup.policy"})
    EXPECT_THAT(errors_of(machine.properties(name + "=-1\n")), testing::HasSubstr("deleted too early"))
        << name;
  EXPECT_EQ(errors_of(machine.properties("confluent.metrics.reporter.topic.retention.ms=1\n")), "");
}

TEST(Properties, BadValue_IsAnErrorWithItsLine) {
  FakeMachine machine;
  EXPECT_EQ(
      errors_of(machine.properties("\nlog.segment.bytes=64MiB\n")),
      "t.properties:2: Invalid value 64MiB for configuration log.segment.bytes: Not a number of type INT\n");
}

TEST(Properties, OddEnds_AreNoProblem) {
  FakeMachine machine;
  for (const char* text : {"a\\", "\\", "=", ":", " ", "broker.rack=\\u12", "broker.rack=\\",
                           "broker.rack\\\n", "#\\\nbroker.rack=x"})
    EXPECT_EQ(errors_of(machine.properties(text)), "") << text;
}

std::string in_utf16(std::string_view ascii) {
  std::string bytes = "\xFF\xFE";
  for (const char c : ascii) bytes.append({c, '\0'});
  return bytes;
}

std::string with_crlf(std::string_view text) {
  std::string out;
  for (const char c : text) out.append(c == '\n' ? "\r\n" : std::string(1, c));
  return out;
}

TEST(Load, FileAsWindowsSavesIt_MeansTheSame) {
  const std::string properties = "node.id=7\nlog.dirs=/a,\\\n  /b\nbroker.rack=r1\n";
  const std::string yaml = "node.id: 7\nlog.dirs: [/a, /b]\nbroker.rack: r1\n";
  FakeMachine machine;
  for (const auto& save : {+[](std::string_view text) { return "\xEF\xBB\xBF" + std::string(text); },
                           +[](std::string_view text) { return with_crlf(text); },
                           +[](std::string_view text) {
                             std::string out(text);
                             std::ranges::replace(out, '\n', '\r');
                             return out;
                           }}) {
    for (const LoadResult& result : {machine.properties(save(properties)), machine.yaml(save(yaml))}) {
      EXPECT_EQ(errors_of(result), "");
      EXPECT_THAT(result.warnings, testing::IsEmpty());
      EXPECT_EQ(result.values.get_int("node.id"), 7);
      EXPECT_EQ(result.values.get_string("log.dirs"), "/a,/b");
      EXPECT_EQ(result.values.get_string("broker.rack"), "r1");
    }
  }
}

TEST(Load, FileInUtf16_IsReadAsYamlAndRefusedAsProperties) {
  FakeMachine machine;
  const LoadResult yaml = machine.yaml(in_utf16("node.id: 7\r\nbroker.rack: r1\r\n"));
  EXPECT_EQ(errors_of(yaml), "");
  EXPECT_EQ(yaml.values.get_string("broker.rack"), "r1");
  EXPECT_EQ(errors_of(machine.properties(in_utf16("node.id=7\r\n"))),
            "t.properties: the file is UTF-16, which Kafka's tools cannot read; save it as UTF-8\n");
  EXPECT_THAT(errors_of(machine.yaml(in_utf16("node.id: 7\r\n").substr(2))),
              testing::HasSubstr("UTF-16 without a byte order mark"));
}

TEST(Load, WhatIsNoText_IsRefused) {
  FakeMachine machine;
  const std::string binary("node.id=7\nlog\0dir=x\n", 20);
  EXPECT_THAT(errors_of(machine.properties(binary)),
              testing::StartsWith("t.properties: line 2 contains a NUL character"));
  EXPECT_EQ(errors_of(machine.yaml("\xFF\xFE"
                                   "abc")),
            "t.yaml: the text is UTF-16 and ends within a character, at byte 4\n");
}

TEST(Load, Latin1_IsSkippedInCommentsAndRefusedInValues) {
  FakeMachine machine;
  for (const LoadResult& result :
       {machine.properties("# f\xFCr Z\xFC\nbroker.rack=Zürich\n"),
        machine.yaml("# f\xFCr Z\xFC\nbroker.rack: Zürich # \xE4\nnode.id: 1\n")}) {
    EXPECT_EQ(errors_of(result), "");
    EXPECT_EQ(result.values.get_string("broker.rack"), "Zürich");
  }
  EXPECT_EQ(errors_of(machine.properties("\nbroker.rack=Z\xFCrich\n")),
            "t.properties: line 2 is not valid UTF-8; save the file as UTF-8\n");
  EXPECT_EQ(errors_of(machine.yaml("\nbroker.rack: Z\xFCrich\n")),
            "t.yaml:2:14: the text is not valid UTF-8; save the file as UTF-8\n");
}

TEST(Load, SecretFileInLatin1_IsRefusedWithItsName) {
  FakeMachine machine;
  machine.files["secret"] = "p\xE4ss\n";
  EXPECT_THAT(errors_of(machine.yaml("ssl.key.password_file: secret\n")),
              testing::HasSubstr("secret: line 1 is not valid UTF-8"));
}

TEST(Properties, EscapedSurrogatePair_IsOneCharacter) {
  FakeMachine machine;
  EXPECT_EQ(machine.properties("broker.rack=\\ud83d\\uDE00\\u00e4\\u0041").values.get_string("broker.rack"),
            "😀äA");
}

TEST(Load, Sources_WinInOrder) {
  FakeMachine machine;
  machine.files = {{"a.yaml", "num.partitions: 2\nbroker.rack: yaml\nlog.dir: /yaml\n"},
                   {"b.properties", "broker.rack=properties\nlog.dir=/p\n"}};
  const auto result = load({.yaml_files = {"a.yaml"},
                            .properties_files = {"b.properties"},
                            .overrides = {"log.dir=/set", "log.segment.bytes=2MiB"}},
                           machine.surroundings());
  EXPECT_EQ(errors_of(result), "");
  EXPECT_EQ(result.values.get_int("num.partitions"), 2);
  EXPECT_EQ(result.values.get_string("broker.rack"), "properties");
  EXPECT_EQ(result.values.get_string("log.dir"), "/set");
  EXPECT_EQ(result.values.get_int("log.segment.bytes"), 2 << 20);
  EXPECT_EQ(result.values.origin("log.dir").source, Source::kCommandLine);
}

TEST(Load, WrongOverrides_AreErrors) {
  const auto result = load({.yaml_files = {},
                            .properties_files = {},
                            .overrides = {"num.partitions", "num.partition=1", "num.partitions=x"}},
                           FakeMachine().surroundings());
  EXPECT_EQ(errors_of(result),
            "--set: expected name=value, got \"num.partitions\"\n"
            "--set: unknown setting \"num.partition\"; did you mean \"num.partitions\"?\n"
            "--set: Invalid value x for configuration num.partitions: Not a number of type INT\n");
}

TEST(Load, EndlessMistakes_AreCutShort) {
  FakeMachine machine;
  std::string yaml, properties;
  for (int i = 0; i < 1000; ++i) {
    yaml += "key" + std::to_string(i) + ": 1\n";
    properties += "key" + std::to_string(i) + "=1\n";
  }
  const auto errors = machine.yaml(yaml).errors;
  ASSERT_EQ(errors.size(), 101u);
  EXPECT_EQ(errors.back().text, "there are more errors, which are not shown");
  EXPECT_EQ(machine.properties(properties).warnings.size(), 101u);
}

TEST(Load, IgnoredSetting_IsWarnedOfOnce) {
  const auto result =
      load({.yaml_files = {}, .properties_files = {}, .overrides = {"num.io.threads=4", "num.io.threads=5"}},
           FakeMachine().surroundings());
  EXPECT_EQ(errors_of(result), "");
  EXPECT_EQ(result.warnings,
            (std::vector<std::string>{"--set: num.io.threads has no meaning in this broker and is ignored"}));
}

TEST(Load, RepeatedOverride_CountsLastAndIsWarnedOf) {
  const auto result =
      load({.yaml_files = {}, .properties_files = {}, .overrides = {"num.partitions=4", "num.partitions=5"}},
           FakeMachine().surroundings());
  EXPECT_EQ(result.values.get_int("num.partitions"), 5);
  EXPECT_EQ(result.warnings,
            (std::vector<std::string>{
                "--set: num.partitions is given more than once; only the last value applies"}));
}

class Security : public testing::TestWithParam<const char*> {};

TEST_P(Security, AskedFor_EndsTheStart) {
  FakeMachine machine;
  EXPECT_NE(errors_of(machine.properties(GetParam())).find("would not protect anything"), std::string::npos)
      << GetParam();
}

INSTANTIATE_TEST_SUITE_P(Load, Security,
                         testing::Values("sasl.oauthbearer.assertion.file=/a", "ssl.provider=x",
                                         "listener.name.a.ssl.provider=x", "delegation.token.new.thing=k",
                                         "principal.builder.class=x", "ssl.some.new.thing=1",
                                         "sasl.some.new.thing=1", "listener.name.a.ssl.some.new.thing=1",
                                         "listener.name.a.oauthbearer.sasl.new.thing=1",
                                         "create.topic.policy.class.name=x"));

TEST(Load, SecurityAtItsDefault_IsFine) {
  FakeMachine machine;
  EXPECT_EQ(errors_of(machine.properties(
                "authorizer.class.name=\nsuper.users=\nssl.client.auth=none\n"
                "ssl.endpoint.identification.algorithm=\nsasl.enabled.mechanisms=GSSAPI\n"
                "security.inter.broker.protocol=PLAINTEXT\n"
                "listener.security.protocol.map=PLAINTEXT:PLAINTEXT,SSL:SSL,SASL_SSL:SASL_SSL\n")),
            "");
}

TEST(Load, CrossChecks_NameTheSettingsPlace) {
  FakeMachine machine;
  EXPECT_EQ(errors_of(machine.yaml("log.retention.minutes: 0\n")),
            "t.yaml:1:24: the retention time must be -1 (no limit) or at least 1 ms\n");
  EXPECT_EQ(errors_of(machine.yaml("queued.max.request.bytes: 1MiB\n")),
            "t.yaml:1:27: queued.max.request.bytes must be at least socket.request.max.bytes\n");
  EXPECT_EQ(errors_of(machine.yaml("node.id: 1\nbroker.id: 2\n")),
            "t.yaml:1:10: node.id and broker.id are different; remove broker.id\n");
  EXPECT_EQ(errors_of(machine.yaml("log.dirs: /a\ncordoned.log.dirs: /b\n")),
            "t.yaml:2:20: cordoned.log.dirs contains /b, which is not in log.dirs\n");
  EXPECT_EQ(errors_of(machine.yaml("admin.listen: nowhere\n")),
            "t.yaml:1:15: admin.listen: expected host:port, got \"nowhere\"\n");
  EXPECT_EQ(errors_of(machine.yaml("cluster.id: 'abc # of the centre'\n")),
            "t.yaml:1:13: cluster.id must not contain spaces or #; put a comment on a line of its own\n");
}

TEST(Reload, Differences_AreSortedByWhatTheyNeed) {
  FakeMachine machine;
  const auto before =
      machine.yaml("num.partitions: 1\nlogging.level: info\nbroker.rack: a\nlog.segment.bytes: 2MiB\n");
  const auto after =
      machine.yaml("logging.level: debug\nbroker.rack: b\nlistener.name.x.max.connections: 5\n");
  const Changes changes = changes_between(before.values, after.values);
  EXPECT_EQ(changes.reloadable, (std::vector<std::string>{"listener.name.x.max.connections",
                                                          "log.segment.bytes", "logging.level"}));
  EXPECT_EQ(changes.need_restart, (std::vector<std::string>{"broker.rack"}));
}

TEST(Reload, WhatTheMachineTold_IsNoDifference) {
  FakeMachine machine;
  auto before = machine.yaml("region: eu\n");
  before.values.set("broker.rack", "a", {Source::kMachine, "the cloud"});
  const auto after = machine.yaml("region: eu\n");
  EXPECT_EQ(changes_between(before.values, after.values).need_restart, std::vector<std::string>());
  EXPECT_EQ(changes_between(before.values, machine.yaml("broker.rack: b\n").values).need_restart,
            (std::vector<std::string>{"broker.rack", "region"}));
}

TEST(Reload, TakeOver_ChangesWhatMayChangeAndKeepsTheRest) {
  FakeMachine machine;
  const auto before = machine.yaml("num.partitions: 1\nbroker.rack: a\nlog.segment.bytes: 2MiB\n");
  const auto after = machine.yaml("logging.level: debug\nbroker.rack: b\nmessage.max.bytes: 1000\n");
  const Values merged = take_over(before.values, after.values);
  EXPECT_EQ(merged.get_string("broker.rack"), "a");
  EXPECT_EQ(merged.get_int("num.partitions"), 1);
  EXPECT_EQ(merged.get_int("message.max.bytes"), 1000);
  EXPECT_EQ(merged.get_string("logging.level"), "debug");
  EXPECT_EQ(merged.get_int("log.segment.bytes"), 1 << 30);
}

TEST(Load, NodeId_GoesByItsOlderNameToo) {
  FakeMachine machine;
  EXPECT_EQ(machine.yaml("node.id: 4").values.get_int("broker.id"), 4);
  EXPECT_EQ(machine.yaml("broker.id: 5").values.get_int("node.id"), 5);
  EXPECT_FALSE(machine.yaml("broker.id: -1").values.is_set("node.id"));
}

}  // namespace
}  // namespace tributary::config
