// The rack rule. Two brokers can fail together if both name the same rack. A broker without a rack, or one
// that is not known, shares a rack with no other. Brokers that are stopped or drained count like all others.
#pragma once
#include <cstdint>
#include <map>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace tributary::placement {

// Whether brokers with these racks can fail together. An empty name is no rack.
inline bool is_same_rack(std::string_view one, std::string_view other) {
  return !one.empty() && one == other;
}

class Racks {
 public:
  void add(int32_t broker, std::string_view rack);

  // Returns how many of the brokers each of their racks has, the largest number first.
  std::vector<size_t> count(std::span<const int32_t> brokers) const;
  bool is_crowded(std::span<const int32_t> replicas) const {
    return count(replicas).size() < replicas.size();
  }
  // Returns true if two replicas share a rack, while another rack has none.
  bool can_spread(std::span<const int32_t> replicas) const;

 private:
  std::string_view rack_of(int32_t broker) const;

  std::map<int32_t, std::string> racks_;  // of the brokers that have one
  std::set<std::string> names_;
};

}  // namespace tributary::placement
