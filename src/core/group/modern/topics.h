// What consumer groups and share groups have in common: their members name topics, and get partitions.
#pragma once
#include "modern/modern_member.h"
#include "tributary/group/environment.h"

namespace tributary::group {

using Counts = std::map<std::string, int64_t, std::less<>>;

// Returns true if the name has appeared or disappeared.
inline bool add_to_count(Counts& counts, const std::string& name, int change) {
  const auto [at, is_new] = counts.try_emplace(name);
  if ((at->second += change) != 0) return is_new;
  counts.erase(at);
  return true;
}

inline Names names_of(const std::vector<std::string_view>& names) {
  Names sorted(names.begin(), names.end());
  std::sort(sorted.begin(), sorted.end());
  sorted.erase(std::unique(sorted.begin(), sorted.end()), sorted.end());
  return sorted;
}

template <typename List>
Slots partitions_in(const std::vector<List>& lists, int32_t epoch = 0) {
  return from_lists(lists, Role::kActive, epoch, [](const List& list) { return list.topic_id; });
}
template <typename List>
void list_partitions(const Slots& slots, std::vector<List>& lists) {
  to_lists(slots, Role::kActive, lists, [](List& list, const Uuid& id) { list.topic_id = id; });
}
// The same with the names of the topics. Leaves out those that do not exist.
template <typename List>
void list_named_partitions(const Slots& slots, const Environment& environment, std::vector<List>& lists) {
  list_partitions(slots, lists);
  for (List& topic : lists) topic.topic_name = environment.topic_name(topic.topic_id);
  std::erase_if(lists, [](const List& topic) { return topic.topic_name.empty(); });
}

}  // namespace tributary::group
