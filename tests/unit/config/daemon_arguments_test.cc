#include "tributary/config/daemon_arguments.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace tributary::config {
namespace {

using Words = std::vector<std::string>;

std::string complaint_about(const Words& words) {
  const auto arguments = parse_daemon_arguments(words);
  return arguments ? "" : arguments.error().message;
}

TEST(DaemonArguments, RepeatedOptions_AddUpOrAreRefused) {
  const auto lists = parse_daemon_arguments(
      {"--config=a", "--properties=a", "--set=a", "--config=b", "--properties=b", "--set=b"});
  ASSERT_TRUE(lists);
  for (const Words& list : {lists->yaml_files, lists->properties_files, lists->overrides})
    EXPECT_EQ(list, (Words{"a", "b"}));
  for (const std::string name : {"--adopt-check", "--ready-fd", "--check-config"})
    EXPECT_EQ(complaint_about({name + "=1", name + "=0"}), name + " is given more than once; give it once");
  EXPECT_EQ(complaint_about({"--check-config", "--check-config"}), "");
}

TEST(DaemonArguments, Values_FollowABlankOrAnEqualsSign) {
  const auto given = parse_daemon_arguments({"--config", "a", "b", "--set=x=1", "y=", "--ready-fd", "-1",
                                             "--adopt-check=d", "--check-config=no", "-h"});
  ASSERT_TRUE(given);
  EXPECT_EQ(given->yaml_files, (Words{"a", "b"}));
  EXPECT_EQ(given->overrides, (Words{"x=1", "y="}));
  EXPECT_EQ(given->ready_fd, -1);
  EXPECT_EQ(given->adopt_check, "d");
  EXPECT_FALSE(given->check_config);
  EXPECT_TRUE(given->help);
}

TEST(DaemonArguments, Mistakes_AreNamed) {
  EXPECT_EQ(complaint_about({"--confg"}), "The following argument was not expected: --confg");
  EXPECT_EQ(complaint_about({"--adopt-check", "a", "b"}), "The following argument was not expected: b");
}

TEST(DaemonArguments, KafkasCommandLine_IsRead) {
  const auto arguments = parse_daemon_arguments({"server.conf", "--override", "a=1", "--override", "b=2",
                                                 "--check-config", "own.yaml"})
                             .value();
  EXPECT_EQ(arguments.properties_files, Words{"server.conf"});
  EXPECT_EQ(arguments.kafka_overrides, Words({"a=1", "b=2"}));
  EXPECT_EQ(arguments.yaml_files, Words{"own.yaml"});
  EXPECT_EQ(complaint_about({"--config"}), "--config needs a value");
  EXPECT_EQ(complaint_about({"--ready-fd", "x"}), "Could not convert: --ready-fd = x");
  EXPECT_EQ(complaint_about({"--rebuild-quorum", "--dry-run=perhaps"}),
            "Could not convert: --dry-run = perhaps");
  EXPECT_EQ(complaint_about({"--dry-run"}), "--dry-run requires --rebuild-quorum");
  EXPECT_THAT(daemon_help(), testing::HasSubstr("\n  --config TEXT ...           YAML"));
}

}  // namespace
}  // namespace tributary::config
