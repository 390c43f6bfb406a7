// Finds out, when `tributary cluster health` asks, which other nodes this one cannot connect to. Nothing else
// shows a cut between two controllers that both follow the active one, until they have to elect the next.
#pragma once
#include <functional>
#include <string>
#include <vector>

#include "cluster/cluster_context.h"

namespace tributary::broker {

// Clients get the report by asking a broker or a controller for its configuration with this name.
inline constexpr std::string_view kCutsKey = "tributary.cuts";

// Tries the voters, and on a broker also the brokers that are not fenced. `done` gets a JSON object for each
// that cannot be reached, on the control thread. Any thread.
void ask_cuts(ClusterContext& context, std::function<void(std::vector<std::string>)> done);

}  // namespace tributary::broker
