// Splits the value of a setting such as tributary.archive.topics.
#pragma once
#include <algorithm>
#include <string>
#include <string_view>
#include <vector>

namespace tributary::broker {

inline std::vector<std::string> patterns_in(std::string_view list) {
  std::vector<std::string> patterns;
  while (!list.empty()) {
    const std::string_view one = list.substr(0, list.find(','));
    if (!one.empty()) patterns.emplace_back(one);
    list.remove_prefix(std::min(list.size(), one.size() + 1));
  }
  return patterns;
}

}  // namespace tributary::broker
