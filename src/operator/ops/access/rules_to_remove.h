// Finds the ACLs that a command is to delete.
#pragma once
#include "tributary/ops/acls.h"

namespace tributary::ops {

// Like list_rules(), but returns what any broker has. One whose metadata lags would leave out an ACL that
// was just added, and the command would succeed without deleting it.
Result<AccessRules> list_rules_to_remove(Cluster& cluster, std::span<const security::RuleFilter> filters);

}  // namespace tributary::ops
