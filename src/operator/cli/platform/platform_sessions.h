// How the verbs of `tributary platform` reach the clusters of a description.
#pragma once
#include <string>
#include <vector>

#include "common/session.h"
#include "tributary/platform/description.h"

namespace tributary::cli {

// Returns a login for each cluster, in the description's order. `secrets` is their folder, or empty.
Result<std::vector<Login>> platform_logins(const Session& session, const platform::Description& description,
                                           const std::string& secrets);
// After this, Session::open() prepares `cluster`.
void aim_at(Session& session, const GlobalOptions& options, const platform::Cluster& cluster,
            const Login& login);

}  // namespace tributary::cli
