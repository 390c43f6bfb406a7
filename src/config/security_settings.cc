#include "tributary/config/security_settings.h"

#include "secret_files.h"
#include "text.h"
#include "tributary/config/setting.h"

namespace tributary::config {

// If a store's KEY was read from a file, KEY_file has its path.
SecuritySettings::SecuritySettings(const Values& values, std::vector<std::string> prefixes)
    : first_prefix_(prefixes.front()) {
  const auto& all = values.explicit_values();
  for (const std::string& prefix : prefixes) {
    for (auto at = all.lower_bound(prefix); at != all.end() && at->first.starts_with(prefix); ++at) {
      const std::string key = at->first.substr(prefix.size()), suffix(kFileSuffix);
      if (!entries_.try_emplace(key, Entry{at->first, at->second.value}).second) continue;
      if (std::string file = store_file_of(at->first, at->second.origin); !file.empty())
        entries_.try_emplace(key + suffix, Entry{at->first + suffix, std::move(file)});
    }
  }
}

SecuritySettings SecuritySettings::of_listener(const Values& values, std::string_view listener,
                                               std::string_view mechanism) {
  const std::string prefix = fmt::format("listener.name.{}.", to_lower(listener));
  if (mechanism.empty()) return {values, {prefix, ""}};
  return {values, {fmt::format("{}{}.", prefix, to_lower(mechanism)), prefix, ""}};
}

std::optional<std::string> SecuritySettings::find(std::string_view key) const {
  if (const auto found = entries_.find(key); found != entries_.end()) return found->second.value;
  const Setting* setting = find_setting(key);
  if (setting == nullptr || !setting->default_value) return std::nullopt;
  return std::string(*setting->default_value);
}

std::vector<std::string> SecuritySettings::get_list(std::string_view key) const {
  return split_list(get(key));
}

std::string SecuritySettings::name_of(std::string_view key) const {
  const auto found = entries_.find(key);
  return found != entries_.end() ? found->second.name : first_prefix_ + std::string(key);
}

void SecuritySettings::set(std::string_view key, std::string value) {
  entries_.erase(fmt::format("{}{}", key, kFileSuffix));
  entries_.insert_or_assign(std::string(key), Entry{first_prefix_ + std::string(key), std::move(value)});
}

}  // namespace tributary::config
