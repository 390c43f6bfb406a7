#include "groups/lag_history.h"

#include <algorithm>
#include <cmath>
#include <utility>

namespace tributary::broker {
namespace {

using LagPoints = std::vector<LagHistory::Point>;

// Returns the point that leaves the smallest hole for its age. The first one stays.
LagPoints::const_iterator least_missed(const LagPoints& points, uint32_t now) {
  constexpr double kYoungSeconds = 60;  // points of about this age are all worth the same
  const auto hole = [&](size_t i) {
    const uint32_t next = i + 1 < points.size() ? points[i + 1].time : now;
    return (next - points[i - 1].time) / (now - points[i].time + kYoungSeconds);
  };
  if (points.size() == 1) return points.begin();
  size_t least = 1;
  for (size_t i = 2; i < points.size(); ++i) {
    if (hole(i) < hole(least)) least = i;
  }
  return points.begin() + static_cast<std::ptrdiff_t>(least);
}

void add_lag_point(LagPoints& points, const LagHistory::Point& point, size_t most) {
  std::erase_if(points, [&](const LagHistory::Point& old) {
    return old.time >= point.time || point.time - old.time > LagHistory::kKeptSeconds;
  });
  while (points.size() >= most) points.erase(least_missed(points, point.time));
  // A vector that grows by itself may take twice the memory.
  if (points.capacity() > most) points.shrink_to_fit();
  points.reserve(points.size() + 1);
  points.push_back(point);
}

}  // namespace

reports::GroupLags::Point LagHistory::Point::told() const {
  return {int64_t{time} * 1000, records, seconds < 0 ? -1 : std::llround(seconds * 1e3)};
}

void LagHistory::add(const std::vector<Lag>& lags, TimestampMs now, bool is_complete) {
  constexpr int64_t kMissedSeconds = 300;
  const auto time = static_cast<uint32_t>(now / 1000);
  const size_t most = std::clamp(kMostPoints / std::max<size_t>(lags.size(), 1), kLeastOfGroup, kMostOfGroup);
  for (const Lag& lag : lags) {
    auto group = groups_.find(lag.group);
    if (group == groups_.end()) group = groups_.emplace(lag.group, Group{}).first;
    const float seconds = lag.ms < 0 ? -1 : static_cast<float>(lag.ms) / 1000;
    add_lag_point(group->second.points, {lag.records, time, seconds}, most);
    group->second.deleted = lag.deleted;
    group->second.is_in_round = true;
  }
  for (auto at = groups_.begin(); at != groups_.end();) {
    const bool is_recent = std::abs(int64_t{time} - at->second.points.back().time) <= kMissedSeconds;
    const bool stays = std::exchange(at->second.is_in_round, false) || (!is_complete && is_recent);
    at = stays ? std::next(at) : groups_.erase(at);
  }
}

std::vector<LagHistory::Point> LagHistory::of(std::string_view group, size_t most) const {
  const auto found = groups_.find(group);
  if (found == groups_.end()) return {};
  const LagPoints& points = found->second.points;
  if (points.size() <= most) return points;
  if (most <= 1) return {points.back()};
  LagPoints picked;
  for (size_t i = 0; i < most; ++i) picked.push_back(points[i * (points.size() - 1) / (most - 1)]);
  return picked;
}

int64_t LagHistory::deleted_of(std::string_view group) const {
  const auto found = groups_.find(group);
  return found == groups_.end() ? 0 : found->second.deleted;
}

}  // namespace tributary::broker
