#include "balancer.h"

#include <optional>

#include "levels.h"

namespace tributary::placement {
namespace {

using Part = Layout::Part;

constexpr double kTolerance = 0.04;  // of a broker's level, in each direction

class Balancer {
 public:
  Balancer(Layout& layout, const std::vector<Part*>& movable, Planner::Goal goal)
      : layout_(layout),
        movable_(movable),
        members_(layout.zones + 1),
        sums_((size_t{layout.topics} + 1) * (layout.zones + 1)) {
    for (Node node = 0; node < layout.size(); ++node) {
      if (!layout.takes_replicas(node)) continue;
      takers_.push_back(node);
      ++members_[layout.zone_of(node)];
      ++members_[layout.zones];
      for (uint32_t row = 0; row <= layout.topics; ++row) add(row, node, count(row, node));
    }
    if (goal == Planner::Goal::kBytesAndCounts) levels_ = find_levels(layout, movable);
  }

  // Counts come first, although they matter less: their moves also bring most of the bytes, and from all
  // topics.
  bool improve() {
    bool has_moved =
        pass(movable_, [this](const Part& part, Node from) { return by_count(part, from, part.topic); });
    has_moved |=
        pass(movable_, [this](const Part& part, Node from) { return by_count(part, from, layout_.topics); });
    for (const Care care : {Care::kKeepTopicsEven, Care::kStayBelowLevel, Care::kNone}) {
      if (levels_.empty() || std::ranges::all_of(takers_, [this](Node node) { return harm(node, 0) == 0; }))
        break;
      has_moved |=
          pass(largest_first(), [&](const Part& part, Node from) { return by_bytes(part, from, care); });
    }
    return has_moved;
  }

 private:
  enum class Care { kKeepTopicsEven, kStayBelowLevel, kNone };

  template <typename Choose>
  bool pass(const std::vector<Part*>& parts, Choose choose) {
    bool has_moved = false;
    for (Part* part : parts) {
      for (const Node from : part->replicas) {
        const std::optional<Node> to = layout_.takes_replicas(from) ? choose(*part, from) : std::nullopt;
        if (!to) continue;
        for (const uint32_t row : {part->topic, layout_.topics}) {
          add(row, from, -1);
          add(row, *to, 1);
        }
        layout_.replace(*part, from, *to);
        has_moved = true;
      }
    }
    return has_moved;
  }

  bool may_move(const Part& part, Node from, Node to) const {
    if (!layout_.may_take(part, to) ||
        layout_.neighbours(part, to, from) > layout_.neighbours(part, from, from))
      return false;
    const bool has_room = layout_.has_room(part, to, layout_.balancing_limit);
    if (!has_room) layout_.short_of_room.insert(to);
    return has_room;
  }

  // ---- counts. A row is a topic, or the number of topics for all of them together.

  int64_t count(uint32_t row, Node node) const {
    return row == layout_.topics ? layout_.brokers[node].load.replicas : layout_.share(row, node).replicas;
  }
  int64_t& sum(uint32_t row, uint32_t zone) { return sums_[size_t{row} * (layout_.zones + 1) + zone]; }
  void add(uint32_t row, Node node, int64_t replicas) {
    sum(row, layout_.zone_of(node)) += replicas;
    sum(row, layout_.zones) += replicas;
  }
  // A replica that moves between two brokers on the same side of the average makes another one move later.
  bool crosses_average(uint32_t row, Node from, Node to) {
    const uint32_t zone =
        layout_.zone_of(from) == layout_.zone_of(to) ? layout_.zone_of(from) : layout_.zones;
    return count(row, from) * members_[zone] > sum(row, zone) &&
           count(row, to) * members_[zone] < sum(row, zone);
  }

  std::optional<Node> by_count(const Part& part, Node from, uint32_t row) {
    const auto cost = [&](Node node) {
      return std::tuple(!has(part.stored, node), count(row, node), count(layout_.topics, node));
    };
    const int64_t most = count(row, from) - 2;
    const auto is_above = [&](uint32_t zone) { return count(row, from) * members_[zone] > sum(row, zone); };
    if (most < 0 || (!is_above(layout_.zone_of(from)) && !is_above(layout_.zones))) return std::nullopt;
    std::optional<Node> best;
    for (const Node to : takers_) {
      if (count(row, to) > most || count(part.topic, to) >= count(part.topic, from) ||
          !crosses_average(row, from, to))
        continue;
      if (keeps_bytes_even(part, from, to) && may_move(part, from, to) && (!best || cost(to) < cost(*best)))
        best = to;
    }
    return best;
  }

  // ---- bytes

  const std::vector<Part*>& largest_first() {
    if (!largest_first_.empty()) return largest_first_;
    largest_first_ = movable_;
    std::ranges::sort(largest_first_, {}, [](const Part* part) { return std::pair(-part->bytes, part); });
    return largest_first_;
  }

  double surplus(Node node) const {
    return static_cast<double>(layout_.brokers[node].load.bytes) - levels_[node];
  }
  double tolerance(Node node) const { return std::max(levels_[node] * kTolerance, kNegligibleBytes / 2.0); }
  // Returns the square of the distance from what is tolerated, if the broker had `more` bytes.
  double harm(Node node, double more) const {
    const double distance = std::max(std::abs(surplus(node) + more) - tolerance(node), 0.0);
    return distance * distance;
  }

  bool keeps_bytes_even(const Part& part, Node from, Node to) const {
    const auto bytes = static_cast<double>(part.bytes);
    return levels_.empty() || (harm(from, -bytes) <= harm(from, 0) && harm(to, bytes) <= harm(to, 0));
  }

  // A replica that is almost as large as the difference would only turn it around.
  std::optional<Node> by_bytes(const Part& part, Node from, Care care) const {
    constexpr double kLargestShare = 0.9;
    const auto bytes = static_cast<double>(part.bytes);
    if (care != Care::kNone && surplus(from) - bytes < -tolerance(from)) return std::nullopt;
    std::optional<Node> best;
    for (const Node to : takers_) {
      const double gap = surplus(from) - surplus(to);
      if (gap <= tolerance(from) + tolerance(to) || bytes > gap * kLargestShare) continue;
      if (care != Care::kNone && surplus(to) + bytes > tolerance(to)) continue;
      if (care == Care::kKeepTopicsEven && count(part.topic, to) >= count(part.topic, from)) continue;
      const bool helps = harm(from, -bytes) + harm(to, bytes) < harm(from, 0) + harm(to, 0);
      if (helps && may_move(part, from, to) && (!best || surplus(to) < surplus(*best))) best = to;
    }
    return best;
  }

  Layout& layout_;
  const std::vector<Part*>& movable_;
  std::vector<Part*> largest_first_;  // sorted when it is needed
  std::vector<double> levels_;        // empty if bytes do not count
  Nodes takers_;
  // By zone, and last for all zones together.
  std::vector<int64_t> members_;
  std::vector<int64_t> sums_;  // for each row
};

}  // namespace

// Moves out of crowded racks can change the levels, so a new balancer has the last word.
void even_out(Layout& layout, const std::vector<Layout::Part*>& movable, Planner::Goal goal) {
  int rounds_left = 100;  // a few are usual
  for (bool has_moved = true; std::exchange(has_moved, false);) {
    Balancer balancer(layout, movable, goal);
    while (rounds_left-- > 0 && balancer.improve()) has_moved = true;
  }
}

}  // namespace tributary::placement
