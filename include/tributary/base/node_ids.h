// Node ids as the numbers in messages and records.
#pragma once
#include <span>
#include <vector>

#include "tributary/base/ids.h"

namespace tributary {

inline std::vector<int32_t> raw_ids(std::span<const NodeId> nodes) {
  std::vector<int32_t> ids;
  ids.reserve(nodes.size());
  for (const NodeId node : nodes) ids.push_back(raw(node));
  return ids;
}

}  // namespace tributary
