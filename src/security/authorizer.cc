#include "tributary/security/authorizer.h"

namespace tributary::security {

using Reason = Decision::Reason;

Authorizer::Authorizer(std::string_view super_users, bool allows_by_default)
    : allows_by_default_(allows_by_default) {
  constexpr std::string_view kBlanks = " \t\r\n";
  while (!super_users.empty()) {
    const std::string_view part = super_users.substr(0, super_users.find(';'));
    super_users.remove_prefix(std::min(part.size() + 1, super_users.size()));
    if (const size_t first = part.find_first_not_of(kBlanks); first != std::string_view::npos)
      super_users_.emplace(part.substr(first, part.find_last_not_of(kBlanks) - first + 1));
  }
}

Decision Authorizer::decide(const Rules* rules, const Caller& caller, AclOperation operation,
                            AclResource resource) const {
  if (is_super_user(caller.principal)) return {true, Reason::kSuperUser};
  return decide_by_rules(rules, caller, operation, resource);
}

Decision Authorizer::decide_by_rules(const Rules* rules, const Caller& caller, AclOperation operation,
                                     AclResource resource) const {
  if (rules == nullptr) return {false, Reason::kRulesNotLoaded};
  const Rules::Finding found = rules->find(caller, operation, resource);
  if (found.rule != nullptr)
    return {found.rule->permission == AclPermission::kAllow, Reason::kRule, found.rule};
  if (found.resource_has_rules) return {false, Reason::kNoRuleAllows};
  return {allows_by_default_, Reason::kResourceHasNoRules};
}

Decision Authorizer::decide_writing_some_topic(const Rules* rules, const Caller& caller) const {
  // Kafka asks for a topic of this name to cover super users and allow.everyone.if.no.acl.found.
  const Decision sample = decide(rules, caller, AclOperation::kWrite, AclResource::topic("hardcode"));
  if (rules != nullptr && rules->grant_writing_some_topic(caller)) return {true, Reason::kRule};
  return sample.allowed || rules == nullptr ? sample : Decision{false, Reason::kNoRuleAllows};
}

}  // namespace tributary::security
