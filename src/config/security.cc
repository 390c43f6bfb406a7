#include "security.h"

#include <fmt/format.h>

#include "text.h"
#include "tributary/config/setting.h"

namespace tributary::config {
namespace {

constexpr std::string_view kPrefixes[] = {
    "sasl.", "ssl.", "delegation.token.", "admin.ssl.", "admin.user", "admin.anonymous.", "authorizer.cl"};

bool asks_for_security(std::string_view key) {
  if (const Setting* setting = find_setting(key)) return setting->standing == Standing::kSecurity;
  return std::ranges::any_of(kPrefixes, [&](std::string_view prefix) { return key.starts_with(prefix); }) ||
         key.find(".sasl.") != std::string_view::npos;
}

bool is_default(std::string_view key, std::string_view value) {
  if (trim(value).empty()) return true;
  const Setting* setting = find_setting(key);
  return setting && setting->default_value && value == *setting->default_value;
}

std::string refusal(std::string_view what) {
  return fmt::format("{} is not supported, so it would not protect anything", what);
}

}  // namespace

std::optional<std::string> security_refusal(std::string_view name, std::string_view value) {
  const auto base = listener_override_base(name);
  const std::string_view key = base.empty() ? name : base;
  if (!asks_for_security(key) || is_default(key, value)) return std::nullopt;
  return refusal(name) +
         (name.ends_with("_file")
              ? "; the suffix _file works only in YAML, so use ${file:PATH:KEY} in a properties file"
              : "");
}

}  // namespace tributary::config
