// Checks whether this node can work with the controllers in its configuration.
#pragma once
#include <string_view>
#include <vector>

#include "tributary/config/load.h"
#include "tributary/config/resolve.h"

namespace tributary::config {

// If a controller's configuration names only one controller, that must be this node. Otherwise the node would
// silently start a second cluster.
std::vector<Complaint> check_quorum(const Values& values, const Surroundings& surroundings);

// What lets a cluster start, but is hardly meant so.
std::vector<Complaint> doubts_about_quorum(const Values& values);

// Returns true if the server ("host:port" or "id@host:port") has a loopback address.
bool is_on_loopback(std::string_view server);

}  // namespace tributary::config
