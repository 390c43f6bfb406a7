// Whose records a topic has. A mirror, a promoted mirror and a restored topic all begin with the records of
// another topic, at the same offsets. Links go by that, so they continue exactly when one of these takes the
// place of their source or their target.
//
// Example: `orders` had 120 records when its region was lost, and the archive had 100 of them. The restored
// topic has the ancestor `orders` with the end 100. A link that had read 120 records continues at 100, where
// the new ones begin; one that had read 80 continues at 80.
#pragma once
#include <optional>
#include <string>
#include <vector>

#include "tributary/base/ids.h"
#include "tributary/base/uuid.h"

namespace tributary::link {

inline constexpr Offset kAllOffsets = INT64_MAX;
inline constexpr size_t kMostAncestors = 8;  // a lineage forgets the earlier ones

struct Ancestor {
  std::string cluster_id;
  std::string topic;
  Uuid topic_id;
  // For each partition, the offset below which both topics have the same records. Empty: all of them.
  std::vector<Offset> ends = {};

  Offset end(size_t partition) const {
    return ends.empty() ? kAllOffsets : partition < ends.size() ? ends[partition] : 0;
  }
  bool operator==(const Ancestor&) const = default;
};

using Lineage = std::vector<Ancestor>;  // the nearest first

// An ancestor of one partition.
struct AncestorEnd {
  std::string cluster_id;
  std::string topic;
  Uuid topic_id;
  Offset end = 0;
  bool operator==(const AncestorEnd&) const = default;
};
std::vector<AncestorEnd> ancestors_of(const Lineage& lineage, size_t partition);

// Returns the lineage of an exact copy of `topic`.
Lineage descend(Ancestor topic, const Lineage& ancestors);
// Returns the lineage of a topic that has these records only below `ends`.
Lineage cut(Lineage lineage, const std::vector<Offset>& ends);
// Returns for each partition the offset below which two topics have the same records, or null if they have
// no ancestor in common. Each lineage begins with the topic itself.
std::optional<std::vector<Offset>> common_ends(const Lineage& one, const Lineage& other, size_t partitions);

}  // namespace tributary::link
