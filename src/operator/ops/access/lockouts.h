// Finds out who loses which rights by a change of the access rules.
#pragma once
#include "cluster/broker_access.h"

namespace tributary::ops {

security::Rules index_rules(const AccessRules& rules);

// Decides for the principal and the host of `about`. A pattern is judged by a name that it covers, and that
// no narrower pattern has.
security::Decision decide_pattern(const security::Authorizer& authorizer, const security::Rules& rules,
                                  const security::Rule& about, security::AclOperation operation);

// Returns whether `wide` applies to the resource that `narrow` names.
bool covers_resource(const security::Rule& wide, const security::Rule& narrow);

struct RuleChange {
  AccessRules before;  // all rules
  AccessRules added = {}, removed = {};
  bool dry_run = false;
  bool force = false;
};

struct Lockouts {
  std::vector<std::string> sentences;
  bool is_harmless = false;  // the sentences only say that nobody is affected
};

// Returns sentences about who is locked out, and what is opened. Without `force` it fails if the nodes' own
// user would lose rights that it needs or was given.
Result<Lockouts> foresee_lockouts(Session& session, const std::vector<BrokerAccess>& brokers,
                                  const RuleChange& change);

}  // namespace tributary::ops
