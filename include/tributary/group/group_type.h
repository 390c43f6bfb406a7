// The kinds of groups and the states of the newer ones, with Kafka's names.
#pragma once
#include <array>
#include <cstdint>
#include <string_view>

namespace tributary::group {

enum class GroupType : uint8_t { kClassic, kConsumer, kStreams, kShare };
inline constexpr std::array<std::string_view, 4> kTypeNames{"classic", "consumer", "streams", "share"};
constexpr std::string_view type_name(GroupType type) { return kTypeNames[static_cast<size_t>(type)]; }

// Of all but classic groups. Only streams groups can be NotReady, and share groups are Empty or Stable.
enum class ModernState : uint8_t { kEmpty, kAssigning, kReconciling, kStable, kNotReady };
inline constexpr std::array<std::string_view, 5> kModernStateNames{"Empty", "Assigning", "Reconciling",
                                                                   "Stable", "NotReady"};
constexpr std::string_view state_name(ModernState state) {
  return kModernStateNames[static_cast<size_t>(state)];
}

}  // namespace tributary::group
