// The verbs of `tributary acl`.
#pragma once
#include <optional>
#include <string>
#include <vector>

#include "tributary/ops/acls.h"

namespace tributary::ops {

// Names rules, or rights, by all combinations of its parts.
struct AclOptions {
  std::vector<std::string> principals;  // anna stands for User:anna, and a:b for User:a:b
  std::vector<std::string> hosts;
  std::vector<std::string> operations;
  std::vector<std::string> topics, groups, transactional_ids, tokens, token_owners;
  bool cluster = false;
  bool prefix = false;  // the names are prefixes
  bool producer = false, consumer = false;
  bool allow = false, deny = false;
  bool all = false;      // remove: without any other part
  bool as_used = false;  // add: also what the principals do with these resources without a rule
  bool dry_run = false;
  bool force = false;
};

// A type of this namespace, so that templates find its to_json().
struct ListedRule : security::Rule {};

// All of these fail with Errc::kUnsupported if the cluster has no authorizer.
Result<std::vector<ListedRule>> acl_list(Session& session, const AclOptions& options);
Result<std::vector<ListedRule>> acl_add(Session& session, const AclOptions& options);
Result<std::vector<ListedRule>> acl_remove(Session& session, const AclOptions& options);

struct AclVerdict {
  security::Rule right;  // what was asked about; its permission means nothing
  bool allowed = false;
  std::string reason;
  std::optional<security::Rule> rule;  // the one that decides
  bool brokers_disagree = false;       // then it is allowed, because one of them lets it through
};
Json to_json(const AclVerdict& verdict);
// These tell what the brokers would decide, and by which rule.
Result<std::vector<AclVerdict>> acl_check(Session& session, const AclOptions& options);
Result<std::vector<AclVerdict>> acl_show(Session& session, const AclOptions& options);

}  // namespace tributary::ops
