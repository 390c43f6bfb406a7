// Gives a cluster the users, quotas and access rules that a lost one has archived.
#pragma once
#include "tributary/ops/archive_verbs.h"

namespace tributary::ops {

// `items` are those of read_archived_settings(). Users and quotas that this cluster has stay as they are.
// Access rules are added to its own, or go into a file if it enforces none.
Status restore_users(Session& session, const RestoreOptions& options, const std::string& cluster,
                     const Json& items);

Result<bool> enforces_rules(Session& session);

}  // namespace tributary::ops
