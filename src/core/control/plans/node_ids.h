// The node ids of a cluster. An empty node gets one that no other node has had, so that it does not inherit
// what the metadata says of that node.
#pragma once
#include "image/record_codec.h"
#include "tributary/control/image.h"

namespace tributary::control {

// The cluster-wide setting with the highest id that was given to a node or belonged to a removed one.
inline constexpr std::string_view kLastNodeId = "tributary.last.node.id";

// Returns the highest id that the image knows, 0 if there is none.
int32_t last_node_id(const Image& image);
// Adds the record that stores this id as the highest one.
void keep_node_id(int32_t id, RecordList& records);

}  // namespace tributary::control
