// Guards the users of SCRAM that nodes log in as: at each other, and for the console.
#pragma once
#include "cluster/broker_access.h"

namespace tributary::ops {

// Returns null if no broker that has answered logs in as this user, but another one may.
std::optional<bool> is_used_by_nodes(const std::vector<BrokerAccess>& brokers, const std::string& user);

// Fails if deleting the user, or giving it `new_password`, would lock nodes out or may do so. With `force` it
// says that in a note. An empty password stands for one that will be generated.
Status guard_own_user(Session& session, const std::vector<BrokerAccess>& brokers, const std::string& user,
                      const std::optional<std::string>& new_password, bool force);

}  // namespace tributary::ops
