// Decides whether a caller may do something, by the rules and a node's settings. Immutable; any thread.
#pragma once
#include <set>
#include <string>
#include <string_view>

#include "tributary/security/rules.h"

namespace tributary::security {

struct Decision {
  enum class Reason {
    kSuperUser,
    kRule,
    kResourceHasNoRules,  // allow.everyone.if.no.acl.found decides
    kNoRuleAllows,
    kRulesNotLoaded,
  };
  bool allowed = false;
  Reason reason = Reason::kNoRuleAllows;
  const Rule* rule = nullptr;  // the one rule that decides, if there is one; it points into the rules

  bool is_allowed_by_default() const { return allowed && reason == Reason::kResourceHasNoRules; }
};

class Authorizer {
 public:
  // The values of super.users and allow.everyone.if.no.acl.found.
  Authorizer(std::string_view super_users, bool allows_by_default);

  const std::set<std::string, std::less<>>& super_users() const { return super_users_; }
  bool allows_by_default() const { return allows_by_default_; }
  bool is_super_user(const Principal& principal) const { return super_users_.contains(principal.text); }

  // `rules` is null until they are loaded.
  Decision decide(const Rules* rules, const Caller& caller, AclOperation operation,
                  AclResource resource) const;
  // The same for a caller that is known to be no super user.
  Decision decide_by_rules(const Rules* rules, const Caller& caller, AclOperation operation,
                           AclResource resource) const;
  // Kafka's authorizeByResourceType for WRITE on topics.
  Decision decide_writing_some_topic(const Rules* rules, const Caller& caller) const;

 private:
  std::set<std::string, std::less<>> super_users_;
  bool allows_by_default_;
};

}  // namespace tributary::security
