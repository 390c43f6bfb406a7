#include "tributary/security/rule_text.h"

#include <gtest/gtest.h>

namespace tributary::security {
namespace {

TEST(RuleText, Names_AreEscapedAndCutShort) {
  EXPECT_EQ(shown("User:anna"), "User:anna");
  EXPECT_EQ(shown("a\nb"), R"("a\nb")");
  EXPECT_LT(shown(std::string(1 << 20, 'x')).size(), 400u);
  EXPECT_EQ(to_text(Rule{AclResourceType::kTransactionalId, "pay-", AclPattern::kPrefixed, "User:*",
                         "10.0.0.1", AclOperation::kWrite, AclPermission::kDeny}),
            "DENY User:* WRITE on transactional ids that begin with pay- from 10.0.0.1");
}

TEST(RuleText, GrantingCommand_IsSafeToPaste) {
  const auto command = [](std::string_view group) {
    return granting_command("User:anna", AclOperation::kDescribeConfigs, AclResource::group(group));
  };
  EXPECT_EQ(command("g"), "tributary acl add User:anna --operation describe-configs --group g");
  EXPECT_TRUE(command("$(date) x").ends_with("--group '$(date) x'"));
  for (const std::string_view unsafe : {"a'b", "a\nb", "--cluster", "*", ""})
    EXPECT_EQ(command(unsafe), "") << unsafe;
  EXPECT_EQ(granting_command("User:a", AclOperation::kAlter, AclResource::cluster()),
            "tributary acl add User:a --operation alter --cluster");
}

}  // namespace
}  // namespace tributary::security
