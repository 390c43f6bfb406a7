// The part of the shared context that this folder adds: the topic of committed offsets, and the view of
// groups.
#pragma once
#include "coordinators/coordinators_context.h"

namespace tributary::broker {

inline constexpr std::string_view kOffsetsTopic = "__consumer_offsets";

struct GroupsContext : CoordinatorsContext {
  Coordinators::Kind& groups;

  explicit GroupsContext(const ContextOptions& options);
};

}  // namespace tributary::broker
