// The principal that somebody means who types a name.
#pragma once
#include <string>
#include <string_view>

namespace tributary::security {

// Puts User: before all but User:NAME and Group:NAME, because the names of workloads have colons themselves:
// system:serviceaccount:shop:reports. It leaves user:NAME alone, so that callers can refuse the slip.
inline std::string principal_meant(std::string_view typed) {
  for (const std::string_view type : {"User:", "Group:", "user:", "USER:"}) {
    if (typed.starts_with(type)) return std::string(typed);
  }
  return "User:" + std::string(typed);
}

}  // namespace tributary::security
