// What the configs of groups say about share groups. These functions report nothing, and return no finding
// where they may not read the configs.
#pragma once
#include <map>

#include "tributary/ops/session.h"

namespace tributary::ops {

// Returns whether the group has a config of its own that only share groups use.
bool has_share_configs(Session& session, const std::string& group);
// Returns why share groups cannot write dead letters to this topic, and what to do about it. Empty if they
// can.
std::string find_dead_letter_fault(Session& session, const std::string& topic);
// Null unless this topic for dead letters is known to be compacted.
std::optional<std::string> compacted_letters_warning(Session& session, const std::string& topic);
// Returns, by group, why its dead letters cannot be written, and what to do about it.
std::map<std::string, std::string> find_dead_letter_faults(Session& session,
                                                           const std::vector<std::string>& groups);

}  // namespace tributary::ops
