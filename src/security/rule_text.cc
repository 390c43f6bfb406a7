#include "tributary/security/rule_text.h"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>

namespace tributary::security {
namespace {

constexpr size_t kLongestShown = 300;

bool is_plain(std::string_view name) {
  return !name.empty() && name.size() <= kLongestShown && std::ranges::all_of(name, [](unsigned char c) {
    return std::isalnum(c) != 0 ||
           std::string_view("._-:@/=,+").find(static_cast<char>(c)) != std::string_view::npos;
  });
}

std::string lower_name(std::string_view name, char separator) {
  std::string text(name);
  for (char& c : text)
    c = c == '_' ? separator : static_cast<char>(std::tolower(static_cast<unsigned char>(c)));
  return text;
}

// Returns an empty text for a name that quotes do not make safe, or that would be taken for an option or a
// wildcard.
std::string shell_word(std::string_view name) {
  const auto is_safe = [](char c) { return c >= ' ' && c <= '~' && c != '\''; };
  if (name.empty() || name.size() > kLongestShown || name.starts_with('-') || name == kWildcard ||
      name == kEveryUser || !std::ranges::all_of(name, is_safe))
    return "";
  return is_plain(name) ? std::string(name) : fmt::format("'{}'", name);
}

}  // namespace

std::string shown(std::string_view name) {
  if (is_plain(name) || name == kWildcard || name == kEveryUser) return std::string(name);
  return fmt::format("{:?}{}", name.substr(0, kLongestShown), name.size() > kLongestShown ? "..." : "");
}

std::string to_text(AclResource resource) {
  if (resource.type == AclResourceType::kCluster) return "the cluster";
  return fmt::format("{} {}", lower_name(name_of(resource.type), ' '), shown(resource.name));
}

std::string to_text(const Rule& rule) {
  const std::string resources =
      rule.pattern == AclPattern::kPrefixed
          ? fmt::format("{}s that begin with {}", lower_name(name_of(rule.resource_type), ' '),
                        shown(rule.resource_name))
          : to_text(AclResource{rule.resource_type, rule.resource_name});
  return fmt::format("{} {} {} on {}{}", name_of(rule.permission), shown(rule.principal),
                     name_of(rule.operation), resources,
                     rule.host == kWildcard ? "" : " from " + shown(rule.host));
}

std::string granting_command(std::string_view principal, AclOperation operation, AclResource resource) {
  const std::string who = shell_word(principal), name = shell_word(resource.name);
  if (who.empty() || name.empty()) return "";
  const std::string_view option =
      resource.type == AclResourceType::kUser ? "TOKENS_OF" : name_of(resource.type);
  return fmt::format("tributary acl add {} --operation {} --{}{}", who, lower_name(name_of(operation), '-'),
                     lower_name(option, '-'), resource.type == AclResourceType::kCluster ? "" : " " + name);
}

}  // namespace tributary::security
