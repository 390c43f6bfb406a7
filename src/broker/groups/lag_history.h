// The lag of groups in the last hour. The groups share a fixed number of points, and the older the points of
// a group are, the fewer are kept. It does no IO.
#pragma once
#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "tributary/base/ids.h"
#include "tributary/reports/activity.h"

namespace tributary::broker {

class LagHistory {
 public:
  static constexpr size_t kMostPoints = 160'000, kMostOfGroup = 240, kLeastOfGroup = 2;
  static constexpr uint32_t kKeptSeconds = 3600;

  struct Point {
    int64_t records = 0;  // -1: not known
    uint32_t time = 0;    // seconds since 1970
    float seconds = 0;    // -1: not known

    reports::GroupLags::Point told() const;
  };
  struct Lag {
    std::string_view group;
    int64_t records = 0, ms = 0;  // -1: not known
    int64_t deleted = 0;          // before the group has read them
  };

  // Takes the result of a round, and forgets the other groups. If the round was not complete, they stay for a
  // few minutes.
  void add(const std::vector<Lag>& lags, TimestampMs now, bool is_complete);
  // Returns the oldest first. Of more than `most` points it picks evenly, and always the last one.
  std::vector<Point> of(std::string_view group, size_t most) const;
  int64_t deleted_of(std::string_view group) const;  // as of its last point

 private:
  struct Group {
    std::vector<Point> points;
    int64_t deleted = 0;
    bool is_in_round = false;
  };

  std::map<std::string, Group, std::less<>> groups_;
};

}  // namespace tributary::broker
