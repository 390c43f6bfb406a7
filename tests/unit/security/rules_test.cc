#include "tributary/security/rules.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <map>

#include "tributary/base/random.h"
#include "tributary/security/authorizer.h"
#include "tributary/security/host_address.h"

namespace tributary::security {
namespace {

using enum AclOperation;
using Plain = std::map<Uuid, Rule>;

// ---- the same questions, answered by a loop over all rules

bool covers(const Rule& rule, AclResource resource) {
  if (rule.resource_type != resource.type) return false;
  if (rule.pattern == AclPattern::kPrefixed) return resource.name.starts_with(rule.resource_name);
  return rule.resource_name == resource.name || rule.resource_name == "*";
}

bool is_about(const Rule& rule, const Caller& caller) {
  return (rule.principal == caller.principal.text || rule.principal == "User:*") &&
         covers_host(rule.host, caller.host);
}

bool plainly_allowed(const Plain& all, bool by_default, const Caller& caller, AclOperation asked,
                     AclResource resource) {
  const std::set<std::pair<AclOperation, AclOperation>> implied{{kRead, kDescribe},
                                                                {kWrite, kDescribe},
                                                                {kDelete, kDescribe},
                                                                {kAlter, kDescribe},
                                                                {kAlterConfigs, kDescribeConfigs}};
  bool any = false, allowed = false;
  for (const auto& [id, rule] : all) {
    if (!covers(rule, resource)) continue;
    any = true;
    if (!is_about(rule, caller)) continue;
    const bool same = rule.operation == asked || rule.operation == kAll;
    if (rule.permission == AclPermission::kDeny && same) return false;
    allowed |=
        rule.permission == AclPermission::kAllow && (same || implied.contains({rule.operation, asked}));
  }
  return any ? allowed : by_default;
}

bool plainly_writes_some_topic(const Plain& all, bool by_default, const Caller& caller) {
  if (plainly_allowed(all, by_default, caller, kWrite, AclResource::topic("hardcode"))) return true;
  std::vector<Rule> allowing, denying;
  for (const auto& [id, rule] : all) {
    if (rule.resource_type == AclResourceType::kTopic && is_about(rule, caller) &&
        (rule.operation == kWrite || rule.operation == kAll))
      (rule.permission == AclPermission::kAllow ? allowing : denying).push_back(rule);
  }
  const auto is_every = [](const Rule& rule) {
    return rule.pattern == AclPattern::kLiteral && rule.resource_name == "*";
  };
  if (std::ranges::any_of(denying, is_every)) return false;
  return std::ranges::any_of(allowing, [&](const Rule& allow) {
    return is_every(allow) || std::ranges::none_of(denying, [&](const Rule& deny) {
             if (deny.pattern == AclPattern::kPrefixed)
               return allow.resource_name.starts_with(deny.resource_name);
             return allow.pattern == AclPattern::kLiteral && allow.resource_name == deny.resource_name;
           });
  });
}

// Few letters, so that names are often prefixes of each other.
class RuleMaker {
 public:
  explicit RuleMaker(uint64_t seed) : random(seed) {}

  template <typename T>
  T pick(std::initializer_list<T> choices) {
    return *(choices.begin() + random.below(choices.size()));
  }
  std::string name() {
    std::string text;
    for (uint64_t left = 1 + random.below(4); left > 0; --left)
      text += pick({'a', 'a', 'b', 'b', '*', '\xC3'});
    return text;
  }
  AclResourceType type() {
    return pick({AclResourceType::kTopic, AclResourceType::kTopic, AclResourceType::kGroup});
  }
  AclOperation operation() {
    return pick(
        {kRead, kWrite, kWrite, kDelete, kAlter, kDescribe, kAlterConfigs, kDescribeConfigs, kCreate});
  }
  Caller caller() {
    return {{pick({"User:a", "User:ab", "User:b", "Group:a"})}, pick({"10.0.0.1", "10.0.0.11"})};
  }
  Rule rule() {
    const Caller who = caller();
    return {type(),
            name(),
            pick({AclPattern::kLiteral, AclPattern::kPrefixed}),
            pick<std::string>({who.principal.text, who.principal.text, "User:*", "Group:*"}),
            pick<std::string>(
                {who.host, who.host, "*", "*", "10.0.0.0/29", "10.9.9.9/8", "10.0.0.0/8", "::/0", "/4", ""}),
            pick({operation(), operation(), kAll}),
            pick({AclPermission::kAllow, AclPermission::kAllow, AclPermission::kDeny})};
  }

  Random random;
};

void compare_decisions(const Rules& rules, const Plain& plain, RuleMaker& make) {
  const bool by_default = make.pick({false, true});
  const Authorizer authorizer("", by_default);
  const Caller caller = make.caller();
  const std::string name = make.name();
  const AclResource resource{make.type(), name};
  const AclOperation operation = make.operation();
  const Decision decision = authorizer.decide(&rules, caller, operation, resource);
  ASSERT_EQ(decision.allowed, plainly_allowed(plain, by_default, caller, operation, resource));
  if (decision.rule != nullptr)
    ASSERT_TRUE(covers(*decision.rule, resource) && is_about(*decision.rule, caller));
  ASSERT_EQ(authorizer.decide_writing_some_topic(&rules, caller).allowed,
            plainly_writes_some_topic(plain, by_default, caller));
}

void compare_selections(const Rules& rules, const Plain& plain, RuleMaker& make) {
  const Rule sample = make.rule();
  RuleFilter filter{.pattern = make.pick({AclPattern::kAny, AclPattern::kMatch, sample.pattern})};
  if (make.pick({false, true})) filter.resource_type = sample.resource_type;
  if (make.pick({false, true, true})) filter.resource_name = sample.resource_name;
  if (make.pick({false, false, true})) filter.principal = sample.principal;
  if (make.pick({false, false, true})) filter.host = sample.host;
  std::multiset<Uuid> found, expected;
  rules.for_each_match(filter, [&](const Rules::Entry& entry) { found.insert(entry.id); });
  for (const auto& [id, rule] : plain) {
    if (filter.matches(rule)) expected.insert(id);
  }
  ASSERT_EQ(found, expected);
}

TEST(Rules, Index_AgreesWithAPlainLoop) {
  for (uint64_t seed = 0; seed < 200 && !HasFailure(); ++seed) {
    SCOPED_TRACE(seed);
    RuleMaker make(seed);
    Rules rules, earlier;
    Plain plain, earlier_plain;
    for (int step = 0; step < 200; ++step) {
      if (plain.size() > make.random.below(10 + seed)) {
        const auto gone = std::next(plain.begin(), static_cast<long>(make.random.below(plain.size())));
        rules.remove(gone->first);
        plain.erase(gone);
      } else {
        const auto added = plain.emplace(Uuid::generate(make.random), make.rule()).first;
        rules.add(added->first, added->second);
      }
      ASSERT_EQ(rules.size(), plain.size());
      for (int i = 0; i < 5; ++i) compare_decisions(rules, plain, make);
      compare_selections(rules, plain, make);
      compare_decisions(earlier, earlier_plain, make);  // a copy does not change
      if (step % 50 == 20) std::tie(earlier, earlier_plain) = std::tie(rules, plain);
    }
    for (const auto& [id, rule] : plain) rules.remove(id);
    EXPECT_TRUE(rules == Rules{});
    EXPECT_EQ(rules.fingerprint(), Rules{}.fingerprint());
  }
}

Rule on_topic(std::string name, AclPattern pattern, AclPermission permission = AclPermission::kAllow) {
  return {AclResourceType::kTopic, std::move(name), pattern, "User:anna", "*", kRead, permission};
}

TEST(Rules, Filters_FollowKafka) {
  const Rule every = on_topic("*", AclPattern::kLiteral), prefix = on_topic("or", AclPattern::kPrefixed),
             exact = on_topic("orders", AclPattern::kLiteral);
  const auto selected = [&](RuleFilter filter) {
    return std::vector<bool>{filter.matches(every), filter.matches(prefix), filter.matches(exact)};
  };
  using testing::ElementsAre;
  EXPECT_THAT(selected({}), ElementsAre(true, true, true));
  EXPECT_THAT(selected({.resource_name = "*"}), ElementsAre(true, false, false));
  EXPECT_THAT(selected({.resource_name = "orders"}), ElementsAre(false, false, true));
  EXPECT_THAT(selected({.resource_name = "orders", .pattern = AclPattern::kMatch}),
              ElementsAre(true, true, true));
  EXPECT_THAT(selected({.resource_name = "org", .pattern = AclPattern::kMatch}),
              ElementsAre(true, true, false));
  EXPECT_THAT(selected({.pattern = AclPattern::kPrefixed}), ElementsAre(false, true, false));
  EXPECT_THAT(selected({.principal = "User:*"}), ElementsAre(false, false, false));
  EXPECT_THAT(selected({.operation = kDescribe}), ElementsAre(false, false, false));
}

TEST(Rules, InvalidRules_HaveAFault) {
  const Rule good = on_topic("t", AclPattern::kLiteral);
  EXPECT_FALSE(fault_of(good));
  const auto with = [&](auto member, auto value) {
    Rule rule = good;
    rule.*member = value;
    return fault_of(rule);
  };
  EXPECT_TRUE(with(&Rule::resource_name, ""));
  EXPECT_TRUE(with(&Rule::resource_type, AclResourceType::kCluster));
  EXPECT_TRUE(with(&Rule::resource_type, AclResourceType{-3}));
  EXPECT_TRUE(with(&Rule::pattern, AclPattern::kMatch));
  EXPECT_TRUE(with(&Rule::operation, kAny));
  EXPECT_TRUE(with(&Rule::operation, AclOperation{99}));
  EXPECT_TRUE(with(&Rule::permission, AclPermission::kAny));
  EXPECT_TRUE(with(&Rule::principal, "anna"));
}

TEST(Authorizer, OnlySuperUsers_AreServedUntilTheRulesAreLoaded) {
  const Authorizer authorizer(" User:CN=a b,O=c ;;User:node;", true);
  EXPECT_THAT(authorizer.super_users(), testing::ElementsAre("User:CN=a b,O=c", "User:node"));
  const Caller node{{"User:node"}, "::1"}, anna{{"User:anna"}, "::1"};
  EXPECT_TRUE(authorizer.decide(nullptr, node, kAlter, AclResource::cluster()).allowed);
  EXPECT_FALSE(authorizer.decide(nullptr, anna, kAlter, AclResource::cluster()).allowed);
  EXPECT_FALSE(authorizer.decide_writing_some_topic(nullptr, anna).allowed);
  const Rules none;
  EXPECT_TRUE(authorizer.decide(&none, anna, kAlter, AclResource::cluster()).is_allowed_by_default());
}

}  // namespace
}  // namespace tributary::security
