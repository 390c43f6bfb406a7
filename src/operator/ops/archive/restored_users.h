// Gives a cluster the users, quotas and access rules that a lost one has archived.
#pragma once
#include "tributary/declared/marks.h"
#include "tributary/ops/archive_verbs.h"

namespace tributary::ops {

// `items` are those of read_archived_settings(). Users and quotas that this cluster has stay as they are.
// But a recovery replaces quotas, and passwords that had been changed since their declaration.
// Access rules are added to its own, or go into a file if it enforces none.
Status restore_users(Session& session, const RestoreOptions& options, const std::string& cluster,
                     const Json& items);

Result<bool> enforces_rules(Session& session);

std::vector<Json> items_of_type(const Json& items, std::string_view type);
declared::Marks archived_marks(const Json& items);

}  // namespace tributary::ops
