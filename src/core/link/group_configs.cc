#include "tributary/link/group_configs.h"

#include <utility>

namespace tributary::link {
namespace {

std::optional<std::string> config_in(const control::ConfigMap& configs, const std::string& name) {
  const auto found = configs.find(name);
  return found == configs.end() ? std::nullopt : std::optional(found->second);
}

}  // namespace

std::string GroupConfigs::follow(const std::string& group, const control::ConfigMap& there,
                                 const control::ConfigMap& here, std::vector<Change>& changes) {
  std::map<std::string, Copied>& known = copied_[group];
  for (const auto& [name, value] : there) known.try_emplace(name);
  for (const auto& [name, value] : here) known.try_emplace(name);
  std::string differing;
  for (const auto& [name, copied] : std::exchange(known, {})) {
    const auto theirs = config_in(there, name), ours = config_in(here, name);
    if (ours == theirs) {
      if (ours) known[name] = {ours, ours};
    } else if (!ours || ours == copied.seen || ours == copied.sent) {
      changes.push_back({group, name, theirs});
      known[name] = {ours, theirs};
    } else {
      differing = name;
    }
  }
  if (known.empty()) copied_.erase(group);
  return differing;
}

std::set<std::string> GroupConfigs::groups() const {
  std::set<std::string> names;
  for (const auto& [group, configs] : copied_) names.insert(group);
  return names;
}

}  // namespace tributary::link
