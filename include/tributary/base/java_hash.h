// Which partition coordinates a group or a transactional id. Pure functions.
#pragma once
#include <cstdint>
#include <string_view>

namespace tributary {

// Computes Java's String.hashCode, as clients' tools do.
int32_t java_hash(std::string_view utf8);
int32_t partition_of_key(std::string_view key, int32_t partitions);

}  // namespace tributary
