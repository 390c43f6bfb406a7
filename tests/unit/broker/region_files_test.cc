// The configurations in config/, as they are shipped.
#include <gmock/gmock.h>

#include <filesystem>
#include <fstream>
#include <nlohmann/json.hpp>

#include "tributary/admin/access.h"
#include "tributary/base/endpoint.h"
#include "tributary/broker/check_links.h"
#include "tributary/config/resolve.h"
#include "tributary/link/definition.h"

namespace tributary::broker {
namespace {

namespace fs = std::filesystem;
using Environment = std::map<std::string, std::string>;

const fs::path kRoot = fs::path(TRIBUTARY_TEST_DATA).parent_path();

std::vector<fs::path> files_in(const fs::path& directory) {
  std::vector<fs::path> files;
  for (const auto& entry : fs::directory_iterator(kRoot / directory))
    if (entry.path().extension() == ".yaml") files.push_back(entry.path());
  std::ranges::sort(files);
  return files;
}

config::Values loaded(const fs::path& file, const Environment& environment) {
  const config::Surroundings surroundings{config::real_surroundings().read_file,
                                          [&](const std::string& name) -> std::optional<std::string> {
                                            const auto found = environment.find(name);
                                            if (found == environment.end()) return std::nullopt;
                                            return found->second;
                                          }};
  const auto result = config::load({{file}, {}, {}}, surroundings);
  EXPECT_EQ(config::describe(result.errors), "");
  EXPECT_THAT(result.warnings, testing::IsEmpty());
  EXPECT_EQ(config::describe(check_links(result.values)), "");
  return result.values;
}

// What a task of `app` finds, given these ports.
Environment environment_by_marathon(const nlohmann::json& app, int first_port) {
  Environment environment = {{"MARATHON_APP_ID", app["id"]},
                             {"MARATHON_APP_RESOURCE_CPUS", app["cpus"].dump()},
                             {"MARATHON_APP_RESOURCE_MEM", app["mem"].dump()},
                             {"MESOS_SANDBOX", "/mnt/mesos/sandbox"},
                             {"HOST", "10.0.0.7"}};
  for (const auto& port : app["portDefinitions"]) {
    std::string name = port["name"];
    std::ranges::transform(name, name.begin(), ::toupper);
    environment["PORT_" + name] = std::to_string(first_port++);
  }
  return environment;
}

nlohmann::json json_in(const fs::path& file) {
  std::ifstream stream(kRoot / file);
  return nlohmann::json::parse(stream);
}

std::vector<std::string> links_of(const config::Values& values) {
  std::vector<std::string> names;
  for (const auto& [name, entry] : values.explicit_values())
    if (name.starts_with(link::kLinkConfigPrefix))
      names.push_back(name.substr(link::kLinkConfigPrefix.size()));
  return names;
}

TEST(RegionFiles, SevenRegionsAndACentre_HaveLinksFromEachToTheCentre) {
  std::vector<std::string> regions;
  for (const fs::path& file : files_in("config/regions")) {
    const auto values = loaded(file, {});
    EXPECT_EQ(values.get_string("region"), file.stem());
    if (file.stem() == "central") continue;
    regions.push_back(file.stem());
    EXPECT_THAT(links_of(values), testing::ElementsAre("central")) << "for a failback";
  }
  EXPECT_EQ(regions.size(), 7u);
  EXPECT_EQ(links_of(loaded(kRoot / "config/regions/central.yaml", {})), regions);
}

TEST(RegionFiles, Regions_DifferOnlyInWhoTheyAre) {
  std::set<std::string> ids;
  std::map<std::string, std::string> first;
  for (const fs::path& file : files_in("config/regions")) {
    const auto values = loaded(file, {});
    std::map<std::string, std::string> rest;
    for (const auto& [name, entry] : values.explicit_values()) rest[name] = entry.value;
    EXPECT_TRUE(ids.insert(rest["cluster.id"]).second) << file;
    for (const char* own :
         {"region", "cluster.id", "controller.quorum.bootstrap.servers", "tributary.link.central"})
      rest.erase(own);
    if (file.stem() == "central") continue;
    if (first.empty()) first = rest;
    EXPECT_EQ(rest, first) << file;
  }
}

TEST(RegionFiles, MarathonsEnvironment_IsEnough) {
  for (const fs::path& file : files_in("config/regions")) {
    const std::string region = file.stem();
    const auto app = json_in("docker/marathon/" + region + ".json");
    EXPECT_EQ(app["id"], "/stream/" + region + "/broker");
    EXPECT_EQ(app["args"][1], "/mnt/mesos/sandbox/" + region + ".yaml");
    EXPECT_EQ(app["args"][5], "controller.quorum.bootstrap.servers=_controller._broker-" + region +
                                  "-stream._tcp.marathon.mesos");
    const auto values = loaded(file, environment_by_marathon(app, 31005));
    EXPECT_TRUE(config::is_cluster_controller(values));
    EXPECT_EQ(values.get_string("listeners"), "CLIENTS://:31005,INTERNAL://:31006,CONTROLLER://:31007");
    EXPECT_EQ(values.get_string("advertised.listeners"),
              "CLIENTS://10.0.0.7:31005,INTERNAL://10.0.0.7:31006,CONTROLLER://10.0.0.7:31007");
    EXPECT_EQ(values.get_string("admin.listen"), "0.0.0.0:31008");
    EXPECT_EQ(config::log_dirs(values), std::vector<std::string>{"/mnt/mesos/sandbox/data/logs"});
  }
}

TEST(RegionFiles, Archive_IsOnOnceABucketIsNamed) {
  for (const fs::path& file : files_in("config/regions")) {
    EXPECT_EQ(loaded(file, {}).get_string("tributary.archive.topics"), "");
    const auto values = loaded(file, {{"ARCHIVE_BUCKET", "backup"}});
    EXPECT_EQ(values.get_string("tributary.archive.s3.bucket"), "backup");
    EXPECT_EQ(values.get_string("tributary.archive.topics"), ".*");
    EXPECT_EQ(values.get_list("tributary.archive.hourly.topics").size(), file.stem() == "central" ? 1u : 0u);
  }
}

TEST(RegionFiles, AdminPort_IsOnLoopbackOrNeedsALogin) {
  std::vector<fs::path> files = files_in("config/regions");
  for (const char* file :
       {"config/one-node.yaml", "config/laptop.yaml", "config/cluster.yaml", "packaging/cluster.yaml"})
    files.push_back(kRoot / file);
  for (const fs::path& file : files) {
    const auto values = loaded(file, {{"NODE", "1"}});
    if (is_loopback(split_address(values.get_string("admin.listen")).host)) continue;
    EXPECT_EQ(admin::Access::from(values, {})->anonymous_role(), admin::Role::kNone) << file;
    EXPECT_TRUE(admin::Access::from(loaded(file, {{"ADMIN_OPERATORS", "ops:x"}}), {})->has_users()) << file;
  }
}

TEST(RegionFiles, OneNode_RunsAnywhere) {
  const fs::path file = kRoot / "config/one-node.yaml";
  EXPECT_EQ(loaded(file, {}).get_string("advertised.listeners"), "PLAINTEXT://:9092")
      << "this machine's name";
  const auto app = json_in("docker/marathon/one-node.json");
  EXPECT_EQ(loaded(file, environment_by_marathon(app, 31005)).get_string("advertised.listeners"),
            "PLAINTEXT://10.0.0.7:31005");
  loaded(kRoot / "config/laptop.yaml", {});
  loaded(kRoot / "config/cluster.yaml", {{"NODE", "1"}});
}

}  // namespace
}  // namespace tributary::broker
