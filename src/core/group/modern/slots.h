// What a coordinator assigns: a partition of a topic, or a task of a subtopology in one role. Plain values.
#pragma once
#include <algorithm>
#include <tuple>
#include <vector>

#include "tributary/base/uuid.h"

namespace tributary::group {

enum class Role : uint8_t { kActive, kStandby, kWarmup };

struct Slot {
  Uuid source;  // a topic's id, or what stands for a subtopology in its group
  int32_t partition = 0;
  Role role = Role::kActive;
  int32_t since = 0;  // the epoch in which its member got it; not compared

  auto key() const { return std::tie(role, source, partition); }
  bool operator==(const Slot& other) const { return key() == other.key(); }
  auto operator<=>(const Slot& other) const { return key() <=> other.key(); }
};
struct SlotHash {
  size_t operator()(const Slot& slot) const {
    return UuidHash()(slot.source) + 3 * static_cast<size_t>(slot.partition) + static_cast<size_t>(slot.role);
  }
};
using Slots = std::vector<Slot>;  // sorted, without duplicates

Slots normalized(Slots slots);
// Slots that both have are taken from `a`.
Slots both(const Slots& a, const Slots& b);
Slots either(const Slots& a, const Slots& b);
Slots without(const Slots& a, const Slots& b);

// Converts the slots of a role to the lists of a message. `name(list, source)` fills in whose list it is.
template <typename List, typename Name>
void to_lists(const Slots& slots, Role role, std::vector<List>& lists, const Name& name) {
  const Uuid* source = nullptr;
  for (const Slot& slot : slots) {
    if (slot.role != role) continue;
    if (source == nullptr || *source != slot.source) name(lists.emplace_back(), slot.source);
    source = &slot.source;
    lists.back().partitions.push_back(slot.partition);
    if constexpr (requires { lists.back().assignment_epochs; }) {
      if (role == Role::kActive) lists.back().assignment_epochs->push_back(slot.since);
    }
  }
}

// The reverse. `epoch` is for lists without epochs of their own.
template <typename List, typename Source>
Slots from_lists(const std::vector<List>& lists, Role role, int32_t epoch, const Source& source_of) {
  Slots slots;
  for (const List& list : lists) {
    const Uuid source = source_of(list);
    for (size_t i = 0; i < list.partitions.size(); ++i) {
      slots.push_back({source, list.partitions[i], role, std::max(epoch, 0)});
      if constexpr (requires { list.assignment_epochs; }) {
        const auto& epochs = list.assignment_epochs;
        if (epochs && epochs->size() == list.partitions.size()) slots.back().since = (*epochs)[i];
      }
    }
  }
  return normalized(std::move(slots));
}

}  // namespace tributary::group
