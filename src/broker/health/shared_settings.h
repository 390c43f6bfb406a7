// The settings that nodes should have in common, because it depends on chance which node a client meets.
#pragma once
#include "health/probe_messages.h"
#include "shard/health_problems.h"
#include "tributary/config/values.h"

namespace tributary::broker {

inline constexpr std::string_view kSettingsDiffer = "settings_differ";

// Equal meanings have equal texts. Of a secret there is only a short checksum.
SharedSettings shared_settings(const config::Values& values);
// Returns a warning for each setting that this node and another one both have, with different values.
std::vector<HealthProblem> compare_settings(const SharedSettings& own,
                                            const std::map<NodeId, const SharedSettings*>& others);

}  // namespace tributary::broker
