#include "tributary/placement/racks.h"

#include <algorithm>

namespace tributary::placement {

void Racks::add(int32_t broker, std::string_view rack) {
  if (!rack.empty()) names_.insert(racks_[broker] = rack);
}

std::string_view Racks::rack_of(int32_t broker) const {
  const auto found = racks_.find(broker);
  return found == racks_.end() ? std::string_view() : found->second;
}

std::vector<size_t> Racks::count(std::span<const int32_t> brokers) const {
  std::vector<std::string_view> racks;
  std::vector<size_t> counts;
  for (const int32_t broker : brokers) {
    const std::string_view rack = rack_of(broker);
    const auto known =
        std::ranges::find_if(racks, [&](std::string_view one) { return is_same_rack(one, rack); });
    if (known != racks.end()) {
      ++counts[static_cast<size_t>(known - racks.begin())];
    } else {
      racks.push_back(rack);
      counts.push_back(1);
    }
  }
  std::ranges::sort(counts, std::greater());
  return counts;
}

bool Racks::can_spread(std::span<const int32_t> replicas) const {
  const size_t racks = count(replicas).size();
  if (racks == replicas.size()) return false;
  const auto unnamed = std::ranges::count_if(replicas, [this](int32_t id) { return rack_of(id).empty(); });
  return racks - static_cast<size_t>(unnamed) < names_.size();
}

}  // namespace tributary::placement
