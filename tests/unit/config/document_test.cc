#include "tributary/config/document.h"

#include <gtest/gtest.h>

#include <filesystem>

#include "surroundings.h"
#include "tributary/config/resolve.h"
#include "tributary/config/setting.h"
#include "tributary/config/validate.h"

namespace tributary::config {
namespace {

const std::string kRoot = std::string(TRIBUTARY_TEST_DATA) + "/..";

TEST(Document, PrintedDefaults_LoadAgainAsTheyWere) {
  FakeMachine machine;
  const auto result = machine.yaml(print_defaults());
  EXPECT_EQ(errors_of(result), "");
  EXPECT_TRUE(result.warnings.empty());
  EXPECT_GE(result.values.explicit_values().size(), 80u);
  for (const auto& [name, entry] : result.values.explicit_values())
    EXPECT_EQ(entry.value, find_setting(name)->default_value) << name;
}

TEST(Document, ConfigurationPage_IsInStepWithTheTable) {
  const auto page = real_surroundings().read_file(kRoot + "/docs/reference/configuration.md");
  ASSERT_TRUE(page) << page.error().message;
  EXPECT_TRUE(*page == config_docs_markdown()) << "make it anew with tributaryd --print-config-docs";
}

TEST(Document, WhatARowPromises_IsAccepted) {
  const std::string page = config_docs_markdown();
  for (const Setting& setting : broker_settings()) {
    if (setting.standing != Standing::kActive) continue;
    const size_t start = page.rfind(fmt::format("\n| `{}` |", setting.name)) + 1;
    const std::string row = page.substr(start, page.find('\n', start) - start);
    const auto says = [&](std::string_view text) { return row.find(text) != std::string::npos; };
    const std::string prefixed = fmt::format("listener.name.one.{}", setting.name);
    const auto takes_effect = [](std::string_view name, bool cluster_default) {
      return !check_dynamic_update(name, cluster_default) && !dynamic_update_warning(name, "other");
    };
    EXPECT_EQ(says("| cluster-wide"), takes_effect(setting.name, true)) << row;
    EXPECT_EQ(says("| cluster-wide") || says("| per broker"), takes_effect(setting.name, false)) << row;
    EXPECT_EQ(says("| per listener"), is_dynamic_store_setting(prefixed)) << row;
    EXPECT_EQ(says("Can also be set per listener"), !dynamic_update_warning(prefixed, "other")) << row;
    EXPECT_FALSE(says("Has no effect")) << row;
  }
}

// The rooms config and cli may name any setting: to refuse it, or as one of librdkafka.
TEST(Document, SettingsWithoutEffect_AreReadNowhere) {
  for (const auto& file : std::filesystem::recursive_directory_iterator(kRoot + "/src")) {
    const std::string path = file.path().lexically_relative(kRoot);
    if (!path.ends_with(".cc") || path.starts_with("src/config/") || path.starts_with("src/operator/cli/"))
      continue;
    const std::string code = real_surroundings().read_file(file.path()).value();
    for (const Setting& setting : broker_settings()) {
      if (setting.standing != Standing::kUnbuilt && setting.standing != Standing::kIgnored) continue;
      EXPECT_EQ(code.find(fmt::format("\"{}\"", setting.name)), std::string::npos)
          << file << " reads " << setting.name;
    }
  }
}

TEST(Document, ExampleOnThePage_Loads) {
  const std::string page = config_docs_markdown();
  constexpr std::string_view kFence = "```yaml\n";
  const size_t start = page.find(kFence) + kFence.size();
  FakeMachine machine;
  const auto result = machine.yaml(page.substr(start, page.find("```", start) - start));
  EXPECT_EQ(errors_of(result), "");
  EXPECT_EQ(resolve_listeners(result.values)->advertised.size(), 2u);
}

TEST(Document, LaptopFile_Loads) {
  const auto result =
      load({.yaml_files = {kRoot + "/config/laptop.yaml"}, .properties_files = {}, .overrides = {}},
           real_surroundings());
  EXPECT_EQ(errors_of(result), "");
  EXPECT_TRUE(result.warnings.empty());
  EXPECT_EQ(log_dirs(result.values), (std::vector<std::string>{"./data"}));
  EXPECT_TRUE(result.values.get_bool("auto.create.topics.enable"));
  EXPECT_EQ(resolve_listeners(result.values)->bind,
            (std::vector<Listener>{{"PLAINTEXT", "127.0.0.1", 9092, SecurityProtocol::kPlaintext}}));
}

}  // namespace
}  // namespace tributary::config
