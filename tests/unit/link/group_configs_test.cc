#include "tributary/link/group_configs.h"

#include <gtest/gtest.h>

namespace tributary::link {
namespace {

using GroupChanges = std::vector<GroupConfigs::Change>;

GroupChanges changes_for(GroupConfigs& configs, const control::ConfigMap& there,
                         const control::ConfigMap& here) {
  GroupChanges changes;
  configs.follow("g", there, here, changes);
  return changes;
}

TEST(LinkGroupConfigs, CopiedValue_FollowsChangesAndTheDeletion) {
  GroupConfigs configs;
  EXPECT_EQ(changes_for(configs, {{"a", "1"}}, {}), (GroupChanges{{"g", "a", "1"}}));
  EXPECT_EQ(changes_for(configs, {{"a", "2"}}, {{"a", "1"}}), (GroupChanges{{"g", "a", "2"}}));
  EXPECT_EQ(changes_for(configs, {{"a", "2"}}, {{"a", "2"}}), GroupChanges{});
  EXPECT_EQ(changes_for(configs, {}, {{"a", "2"}}), (GroupChanges{{"g", "a", std::nullopt}}));
  EXPECT_EQ(changes_for(configs, {}, {}), GroupChanges{});
  EXPECT_TRUE(configs.groups().empty());
}

TEST(LinkGroupConfigs, ValueThatWasSetHere_StaysAndIsNamed) {
  GroupConfigs configs;
  GroupChanges changes;
  EXPECT_EQ(configs.follow("g", {{"a", "1"}}, {{"a", "1"}}, changes), "");
  EXPECT_EQ(configs.follow("g", {{"a", "1"}}, {{"a", "3"}}, changes), "a");
  EXPECT_EQ(configs.follow("g", {}, {{"a", "3"}}, changes), "a");
  EXPECT_TRUE(changes.empty());
}

TEST(LinkGroupConfigs, ValueThatTheSourceDeletedDuringAPause_IsNamed) {
  GroupChanges changes;
  EXPECT_EQ(GroupConfigs().follow("g", {}, {{"a", "1"}}, changes), "a");
  EXPECT_TRUE(changes.empty());
}

}  // namespace
}  // namespace tributary::link
