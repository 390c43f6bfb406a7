#include "levels.h"

#include <cmath>

namespace tributary::placement {
namespace {

struct Zone {
  Nodes members;
  double least = 0, most = 0;  // the bytes that it can have
};

// Returns the level at which bytes_at(level), which rises, reaches `bytes`.
template <typename BytesAt>
double level_for(double bytes, BytesAt bytes_at) {
  constexpr int kHalvings = 50;
  double low = 0, high = std::max(bytes, 0.0);
  for (int i = 0; i < kHalvings; ++i) {
    const double middle = (low + high) / 2;
    (bytes_at(middle) < bytes ? low : high) = middle;
  }
  return high;
}

// Replaces the bytes that the partition has in each zone by the least and the most that it can have there.
// These do not depend on where it is, so neither do the levels. `room` is scratch space.
void count_movable(const Layout& layout, const Layout::Part& part, std::vector<Zone>& zones,
                   std::vector<int64_t>& room) {
  const auto bytes = static_cast<double>(part.bytes);
  int64_t in_one_rack = 1, movable = 0, all_room = 0;
  for (const Node replica : part.replicas) {
    in_one_rack = std::max<int64_t>(in_one_rack, 1 + layout.neighbours(part, replica, replica));
    if (!layout.takes_replicas(replica)) continue;
    ++movable;
    zones[layout.zone_of(replica)].least -= bytes;
    zones[layout.zone_of(replica)].most -= bytes;
  }
  for (uint32_t zone = 0; zone < layout.zones; ++zone) {
    const Nodes& members = zones[zone].members;
    const auto fixed = std::ranges::count_if(part.replicas, [&](Node node) {
      return layout.zone_of(node) == zone && !layout.takes_replicas(node);
    });
    const bool is_rack = !members.empty() && !layout.brokers[members.front()].rack.empty();
    room[zone] = std::min({std::ssize(members), movable, is_rack ? in_one_rack - fixed : movable});
    all_room += room[zone];
  }
  for (uint32_t zone = 0; zone < layout.zones; ++zone) {
    zones[zone].least += bytes * static_cast<double>(std::max<int64_t>(movable - (all_room - room[zone]), 0));
    zones[zone].most += bytes * static_cast<double>(room[zone]);
  }
}

}  // namespace

std::vector<double> find_levels(Layout& layout, const std::vector<Layout::Part*>& movable) {
  std::vector<Zone> zones(layout.zones);
  std::vector<double> levels(layout.size()), limits(layout.size(), INFINITY);
  double all = 0;
  for (Node node = 0; node < layout.size(); ++node) {
    levels[node] = static_cast<double>(layout.brokers[node].load.bytes);
    if (!layout.takes_replicas(node)) continue;
    zones[layout.zone_of(node)].members.push_back(node);
    zones[layout.zone_of(node)].least += levels[node];
    zones[layout.zone_of(node)].most += levels[node];
    all += levels[node];
    // No move helps a disk that other programs have filled.
    if (const int64_t limit = layout.bytes_at(node, layout.balancing_limit);
        layout.brokers[node].space.capacity > 0 && limit > 0)
      limits[node] = static_cast<double>(limit);
  }
  std::vector<int64_t> room(layout.zones);
  for (const Layout::Part* part : movable) count_movable(layout, *part, zones, room);
  const auto fill = [&](const Zone& zone, double level) {
    double bytes = 0;
    for (const Node node : zone.members) bytes += std::min(level, limits[node]);
    return bytes;
  };
  const auto share_of = [&](const Zone& zone, double level) {
    return std::min(std::max(fill(zone, level), zone.least), zone.most);
  };
  const double common = level_for(all, [&](double level) {
    double bytes = 0;
    for (const Zone& zone : zones) bytes += share_of(zone, level);
    return bytes;
  });
  for (const Zone& zone : zones) {
    const double own = level_for(share_of(zone, common), [&](double level) { return fill(zone, level); });
    for (const Node node : zone.members) {
      levels[node] = std::min(own, limits[node]);
      if (limits[node] < own) layout.short_of_room.insert(node);
    }
  }
  return levels;
}

}  // namespace tributary::placement
