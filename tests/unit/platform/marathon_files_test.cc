#include "operator/platform/marathon_files.h"

#include "descriptions.h"
#include "tributary/base/json.h"

namespace tributary::platform {
namespace {

nlohmann::json marathon_json(const Description& description, const std::string& name) {
  for (const File& file : marathon_files(description)) {
    if (file.path == "docker/marathon/" + name + ".json") return read_json(file.text);
  }
  throw std::runtime_error("no file " + name);
}

TEST(MarathonFiles, Arguments_NameTheFetchedFilesAndTheAppInDns) {
  auto app = marathon_json(parsed(kSmall), "eu-west");
  EXPECT_EQ(app["id"], "/stream/eu-west/broker");
  EXPECT_EQ(app["fetch"][1]["destPath"], "eu-west-closed.yaml");
  EXPECT_EQ(app["args"], read_json(R"([
    "--config", "/mnt/mesos/sandbox/eu-west.yaml", "--config", "/mnt/mesos/sandbox/eu-west-closed.yaml",
    "--set", "controller.quorum.bootstrap.servers=_controller._broker-eu-west-stream._tcp.marathon.mesos",
    "--set", "readiness.catch.up.timeout.ms=365d", "--set", "safe.shutdown.timeout.ms=24h"])"));
}

TEST(MarathonFiles, ChangedFile_GetsAnotherAddressInItsClusterOnly) {
  const Description before = parsed(kSmall), after = parsed(edited(kSmall, "3d", "4d"));
  EXPECT_NE(marathon_json(before, "eu-west")["fetch"][0], marathon_json(after, "eu-west")["fetch"][0]);
  EXPECT_EQ(marathon_json(before, "central"), marathon_json(after, "central"));
}

TEST(MarathonFiles, Ports_NeverChange) {
  auto app = marathon_json(parsed(kSmall), "central");
  std::vector<int> ports;
  std::ranges::transform(app["portDefinitions"], std::back_inserter(ports),
                         [](auto& one) -> int { return one["port"]; });
  EXPECT_THAT(ports, testing::ElementsAre(9092, 9192, 9093, 9644, 9094, 9095));
}

TEST(MarathonFiles, Registry_GetsAPortUnlessTheSettingsNameOne) {
  const auto last_port = [](const std::string& fields) -> nlohmann::json {
    return marathon_json(parsed(edited(kSmall, "region: aws/eu-west-1", fields)),
                         "eu-west")["portDefinitions"]
        .back();
  };
  EXPECT_EQ(last_port("schema_ids: 1"), read_json(R"(
    {"port": 9081, "name": "schemas", "protocol": "tcp", "labels": {"VIP_1": "/stream-eu-west:8081"}})"));
  EXPECT_EQ(last_port("schema_ids: 1, settings: {schema.registry.listen: ':9094'}")["name"], "outside");
}

TEST(MarathonFiles, FurtherBrokers_FollowTheThreeControllers) {
  const Description description = parsed(kSmall);
  EXPECT_EQ(marathon_json(description, "groups/eu-west")["apps"].size(), 1U);
  auto apps = marathon_json(description, "groups/us-east")["apps"];
  EXPECT_EQ(apps[0], marathon_json(description, "us-east"));
  EXPECT_EQ(apps[0]["instances"], 3);
  EXPECT_EQ(apps[1]["instances"], 3);
  EXPECT_EQ(apps[1]["dependencies"][0], apps[0]["id"]);
  EXPECT_EQ(apps[1]["args"], apps[0]["args"]);
}

TEST(MarathonFiles, OpenCluster_NeedsNoSecretStore) {
  Description description = parsed(kSmall);
  for (Cluster& cluster : description.clusters) cluster.secrets.clear();
  const std::string text = json_text(marathon_json(description, "eu-west"));
  EXPECT_THAT(text, testing::Not(testing::ContainsRegex("secret|HTTPS|closed")));
}

TEST(MarathonFiles, Text_StaysText) {
  Description description = parsed(kSmall);
  description.image = "a\", \"cmd\": \"{}\\\n";
  EXPECT_EQ(marathon_json(description, "eu-west")["container"]["docker"]["image"],
            description.image + ":0.2.0");
}

}  // namespace
}  // namespace tributary::platform
