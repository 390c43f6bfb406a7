#include "operator/platform/salt_files.h"

#include <yaml-cpp/yaml.h>

#include "descriptions.h"

namespace tributary::platform {
namespace {

YAML::Node pillar_of(const Description& description, const std::string& path) {
  for (const File& file : salt_files(description)) {
    if (file.path == "docker/salt/pillar/" + path) return YAML::Load(file.text);
  }
  throw std::runtime_error("no file " + path);
}

TEST(SaltFiles, Pillar_HasZonesFilesAndTheKeysOfSecrets) {
  const auto pillar = pillar_of(parsed(kSmall), "tributary/clusters/us-east.sls")["tributary"];
  EXPECT_EQ(pillar["zones"]["broker-5.us-east.example"].Scalar(), "b");
  EXPECT_EQ(pillar["config"][1].Scalar(), "salt://closed/us-east-closed.yaml");
  EXPECT_EQ(pillar["secret_variables"]["NODE_PASSWORD"].Scalar(), "stream:us-east:node-password");
  EXPECT_EQ(pillar["secret_files"]["TLS_KEYSTORE"].Scalar(), "stream:us-east:keystore");
}

TEST(SaltFiles, MachinesGetOnlyTheirCluster_AndTheMasterAll) {
  const Description description = parsed(kSmall);
  const std::string target = "L@10.0.0.1,10.0.0.2,10.0.0.3";
  EXPECT_EQ(pillar_of(description, "top.sls")["base"][target][0].Scalar(), "tributary.clusters.central");
  EXPECT_EQ(pillar_of(description, "nodegroups.conf")["nodegroups"]["tributary-central"].Scalar(), target);
  EXPECT_EQ(pillar_of(description, "tributary/platform.sls")["tributary"]["clusters"].size(), 3U);
}

TEST(SaltFiles, Text_IsNeitherJinjaNorYaml) {
  Description description = parsed(kSmall);
  description.version = "{{ 6 * 7 }}\nforce: true # '";
  for (const File& file : salt_files(description)) EXPECT_TRUE(file.text.starts_with("#!yaml\n"));
  EXPECT_EQ(pillar_of(description, "tributary/clusters/central.sls")["tributary"]["version"].Scalar(),
            description.version);
}

}  // namespace
}  // namespace tributary::platform
