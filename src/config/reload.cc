#include "tributary/config/reload.h"

#include <set>

#include "collect.h"
#include "secret_files.h"

namespace tributary::config {
namespace {

bool is_reloadable(std::string_view name) {
  const Setting* setting = setting_of(name);
  return name.starts_with(kCredentialsPrefix) || (setting != nullptr && setting->reloadable);
}

}  // namespace

Changes changes_between(const Values& before, const Values& after) {
  std::set<std::string_view> names;
  for (const Values* values : {&before, &after})
    for (const auto& [name, entry] : values->explicit_values()) names.insert(name);
  Changes changes;
  for (const std::string_view name : names) {
    const Setting* setting = setting_of(name);
    if (!setting || before.find(name) == after.find(name)) continue;
    if (before.origin(name).source == Source::kMachine && !after.is_set(name))
      continue;  // a reload does not ask the machine again
    const std::string file = store_file_of(name, before.origin(name));
    const bool is_watched = !file.empty() && file == store_file_of(name, after.origin(name));
    (is_reloadable(name) || is_watched ? changes.reloadable : changes.need_restart).emplace_back(name);
  }
  return changes;
}

Values take_over(const Values& before, const Values& after) {
  Values merged;
  const auto take = [&](const Values& from, bool reloadable) {
    for (const auto& [name, entry] : from.explicit_values()) {
      if (is_reloadable(name) == reloadable) merged.set(name, entry.value, entry.origin);
    }
  };
  take(before, false);
  take(after, true);
  return merged;
}

}  // namespace tributary::config
