#include "tributary/link/lineage.h"

#include <algorithm>

namespace tributary::link {

std::vector<AncestorEnd> ancestors_of(const Lineage& lineage, size_t partition) {
  std::vector<AncestorEnd> all;
  for (const Ancestor& one : lineage)
    all.push_back({one.cluster_id, one.topic, one.topic_id, one.end(partition)});
  return all;
}

Lineage descend(Ancestor topic, const Lineage& ancestors) {
  Lineage lineage{std::move(topic)};
  for (const Ancestor& one : ancestors) {
    const bool is_new = std::ranges::count(lineage, one.topic_id, &Ancestor::topic_id) == 0;
    if (is_new && lineage.size() < kMostAncestors) lineage.push_back(one);
  }
  return lineage;
}

Lineage cut(Lineage lineage, const std::vector<Offset>& ends) {
  for (Ancestor& ancestor : lineage) {
    std::vector<Offset> lower = ends;
    for (size_t i = 0; i < lower.size(); ++i) lower[i] = std::min(lower[i], ancestor.end(i));
    if (!lower.empty()) ancestor.ends = std::move(lower);
  }
  return lineage;
}

std::optional<std::vector<Offset>> common_ends(const Lineage& one, const Lineage& other, size_t partitions) {
  std::optional<std::vector<Offset>> common;
  for (const Ancestor& ours : one) {
    const auto theirs = std::ranges::find(other, ours.topic_id, &Ancestor::topic_id);
    if (ours.topic_id.is_zero() || theirs == other.end()) continue;
    if (!common) common.emplace(partitions, 0);
    for (size_t i = 0; i < partitions; ++i)
      (*common)[i] = std::max((*common)[i], std::min(ours.end(i), theirs->end(i)));
  }
  return common;
}

}  // namespace tributary::link
