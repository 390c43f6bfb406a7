#include "tributary/control/config_map.h"

#include <fmt/format.h>
#include <gmock/gmock.h>

namespace tributary::control {
namespace {

std::vector<std::string> changes_between(const ConfigMap* before, const ConfigMap* after) {
  std::vector<std::string> changes;
  ConfigMap::for_each_change(before, after, [&](const std::string& name, const auto* was, const auto* is) {
    changes.push_back(fmt::format("{}: {} -> {}", name, was ? *was : "none", is ? *is : "none"));
  });
  return changes;
}

TEST(ConfigMap, Find_TakesOnlyTheExactName) {
  const ConfigMap configs{{"a", "1"}, {"c", "3"}};
  EXPECT_EQ(configs.find("c")->second, "3");
  EXPECT_TRUE(configs.find("b") == configs.end());
  EXPECT_TRUE(configs.find("d") == configs.end());
  EXPECT_EQ(configs.lower_bound("b")->first, "c");
}

TEST(ConfigMap, ChangedCopy_DiffersOnlyWhereTheValuesDo) {
  const ConfigMap before{{"a", "1"}, {"b", "2"}, {"c", "3"}};
  ConfigMap after = before;
  after.set("a", "1");
  EXPECT_EQ(after, before);
  after.set("b", "");
  after.erase("c");
  after.set("d", "4");
  EXPECT_NE(after, before);
  EXPECT_THAT(changes_between(&before, &after),
              testing::ElementsAre("b: 2 -> ", "c: 3 -> none", "d: none -> 4"));
  EXPECT_EQ(changes_between(nullptr, &before).size(), 3U);
  EXPECT_EQ(changes_between(&before, nullptr).size(), 3U);
}

}  // namespace
}  // namespace tributary::control
