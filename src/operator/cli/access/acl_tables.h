// Prints the results of `tributary acl` for people.
#pragma once
#include "common/session.h"
#include "tributary/ops/acl_verbs.h"

namespace tributary::cli {

void print_rules(Output& out, const std::vector<ListedRule>& rules, const AclOptions&);
void print_acl_verdicts(Output& out, const std::vector<AclVerdict>& verdicts, const AclOptions&);

}  // namespace tributary::cli
