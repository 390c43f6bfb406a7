// The limits of connections for individual addresses, max.connections.per.ip.overrides. They can be changed
// while the broker runs.
#pragma once
#include "shard/node.h"
#include "tributary/control/image.h"

namespace tributary::broker {

// Applies the present setting where connections are accepted. Looks up host names, so it may block. Control
// thread.
void apply_connection_overrides(Node& node, const control::Image& image);

}  // namespace tributary::broker
