// `tributary apply`: compares the declarations with the cluster, and takes the safe steps.
#pragma once
#include <string>
#include <vector>

#include "tributary/config/declarations.h"
#include "tributary/ops/session.h"

namespace tributary::ops {

struct ApplyOptions {
  bool dry_run = false;
  bool passwords = false;
  bool force = false;  // also if that locks the nodes' own user out
  bool hints = true;   // notes on what is as declared, or cannot be compared
};
// Texts that do not apply are empty.
struct AppliedDifference {
  std::string type, name, field, actual, declared;
  bool was_deleted = false;
  std::string status, reason;
  std::string where;  // the place of the declaration
};
Json to_json(const AppliedDifference& difference);
// If a request fails, the report ends early.
Result<std::vector<AppliedDifference>> apply_declarations(Session& session,
                                                          const config::Declarations& declarations,
                                                          const ApplyOptions& options);

}  // namespace tributary::ops
