// The node ids of a cluster. An empty node gets one that no other node has had, so that it does not inherit
// what the metadata says of that node.
#pragma once
#include "tributary/control/image.h"

namespace tributary::control {

// The cluster-wide setting with the highest id that was given to a node or belonged to a removed broker.
inline constexpr std::string_view kLastNodeId = "tributary.last.node.id";

// Returns the highest id that the image knows, 0 if there is none.
int32_t last_node_id(const Image& image);

}  // namespace tributary::control
