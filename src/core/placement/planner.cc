#include "tributary/placement/planner.h"

#include <fmt/format.h>

#include <optional>
#include <tuple>

#include "balancer.h"
#include "tributary/base/assert.h"

namespace tributary::placement {
namespace {

using Part = Layout::Part;

// Returns the broker with the lowest cost. A broker whose cost is null is out of the question.
template <typename Cost>
std::optional<Node> cheapest(const Layout& layout, Cost cost_of) {
  std::optional<Node> best;
  decltype(cost_of(Node{})) lowest;
  for (Node node = 0; node < layout.size(); ++node) {
    const auto cost = cost_of(node);
    if (!cost || (lowest && *lowest <= *cost)) continue;
    lowest = cost;
    best = node;
  }
  return best;
}

// The bytes of a small partition say little, so it goes to the broker with the fewest replicas.
auto load_for(Layout& layout, const Part& part, Node node) {
  const Load& load = layout.brokers[node].load;
  return std::tuple(layout.share(part.topic, node).replicas, part.bytes > kNegligibleBytes ? load.bytes : 0,
                    load.replicas);
}

// Returns the best broker to take the place of `leaving`, which may be no replica. It may lack the room: a
// worse rack is no remedy for that. Somebody wanted the replicas that are being removed to go, so they come
// last.
template <typename Accepts>
std::optional<Node> best_for(Layout& layout, const Part& part, Node leaving, Accepts accepts) {
  return cheapest(layout, [&](Node node) {
    const auto cost =
        std::tuple(has(part.removing, node), layout.neighbours(part, node, leaving),
                   !layout.has_room(part, node, kFullAfterRepairs), load_for(layout, part, node));
    return layout.may_take(part, node) && accepts(node) ? std::optional(cost) : std::nullopt;
  });
}

constexpr auto kAnyBroker = [](Node) { return true; };

Status check_room(const Layout& layout, const Part& part, Node node) {
  if (layout.has_room(part, node, kFullAfterRepairs)) return {};
  return fail(Errc::kTooLarge, fmt::format("it would make the disks of broker {} more than {}% full",
                                           layout.brokers[node].id, kFullAfterRepairs));
}

tl::unexpected<Error> lacks_brokers(size_t factor, size_t available) {
  return fail(Errc::kInvalidArgument, fmt::format("{} replicas need {} brokers, but only {} can take them",
                                                  factor, factor, available));
}

// Removes one that is drained or does not run, else one whose rack has another replica, else one from the
// fullest broker.
void remove_one(Layout& layout, Part& part) {
  const Node worst = std::ranges::max(part.replicas, {}, [&](Node node) {
    return std::tuple(!layout.takes_replicas(node), layout.neighbours(part, node, node),
                      load_for(layout, part, node), node);
  });
  layout.edit(part, [&] { part.replicas.erase(std::ranges::find(part.replicas, worst)); });
}

}  // namespace

Planner::Planner(std::vector<Broker> brokers, std::span<const Partition> partitions)
    : layout_(std::make_unique<Layout>(std::move(brokers), partitions)) {}
Planner::~Planner() = default;

Replicas Planner::replicas_of(size_t partition) const {
  return layout_->ids_of(layout_->parts[partition].replicas);
}

Load Planner::load_of(int32_t broker) const { return layout_->brokers.at(layout_->find(broker)).load; }

Replicas Planner::short_of_room() const {
  return layout_->ids_of({layout_->short_of_room.begin(), layout_->short_of_room.end()});
}

void Planner::note_existing(const Replicas& replicas) {
  for (const Node node : layout_->find(replicas)) {
    ++layout_->share(0, node).replicas;
    layout_->share(0, node).leaders += layout_->brokers[node].id == replicas.front() ? 1 : 0;
  }
}

Replicas Planner::place(size_t factor, Random& random) {
  Layout& layout = *layout_;
  Part part;
  while (part.replicas.size() < factor) {
    const bool leads = part.replicas.empty();
    const auto best = cheapest(layout, [&](Node node) {
      const Broker& broker = layout.brokers[node];
      const auto [of_topic, leads_of_topic] = layout.share(0, node);
      const auto [replicas, leaders, bytes] = broker.load;
      const auto counts = leads ? std::tuple(leads_of_topic, of_topic, leaders, replicas)
                                : std::tuple(of_topic, 0, replicas, leaders);
      const auto cost =
          std::tuple(layout.neighbours(part, node, layout.size()), !broker.is_running,
                     broker.space.is_fuller_than(kFullAfterRepairs), counts, bytes, random.next());
      return has(part.replicas, node) || broker.is_drained ? std::nullopt : std::optional(cost);
    });
    TRIBUTARY_ASSERT(best && (!leads || layout.brokers[*best].is_running), "there are too few brokers");
    part.replicas.push_back(*best);
  }
  layout.count(part, 1);
  return layout.ids_of(part.replicas);
}

Status Planner::resize(size_t partition, size_t factor) {
  Layout& layout = *layout_;
  Part& part = layout.parts[partition];
  while (part.replicas.size() > factor) remove_one(layout, part);
  while (part.replicas.size() < factor) {
    const auto best = best_for(layout, part, layout.size(), kAnyBroker);
    if (!best) return lacks_brokers(factor, part.replicas.size());
    TRIBUTARY_TRY(check_room(layout, part, *best));
    layout.edit(part, [&] { part.replicas.push_back(*best); });
  }
  return {};
}

Status Planner::vacate(size_t partition, int32_t broker, Reach reach) {
  Layout& layout = *layout_;
  Part& part = layout.parts[partition];
  const Node leaving = layout.find(broker);
  if (!has(part.replicas, leaving)) return {};
  const auto best = best_for(layout, part, leaving, [&](Node node) {
    return reach == Reach::kAnyRack || layout.zone_of(node) == layout.zone_of(leaving);
  });
  if (!best && reach == Reach::kSameRack)
    return fail(Errc::kInvalidArgument, "no other broker in its rack can take it");
  if (!best) return lacks_brokers(part.replicas.size(), part.replicas.size() - 1);
  TRIBUTARY_TRY(check_room(layout, part, *best));
  layout.replace(part, leaving, *best);
  return {};
}

void Planner::hand_over(size_t partition, int32_t broker, int32_t successor) {
  Layout& layout = *layout_;
  Part& part = layout.parts[partition];
  Node leaving = layout.find(broker);
  const Node taking = layout.find(successor);
  TRIBUTARY_ASSERT(taking < layout.size() && !has(part.replicas, taking));
  if (!has(part.replicas, leaving) && !part.adding.empty())
    leaving = std::ranges::min(part.adding, {}, [&](Node node) { return layout.brokers[node].is_running; });
  layout.replace(part, leaving, taking);
}

void Planner::redirect(size_t partition) {
  Layout& layout = *layout_;
  Part& part = layout.parts[partition];
  for (const Node stopped : part.adding) {
    if (layout.brokers[stopped].is_running || !has(part.replicas, stopped)) continue;
    const auto best = best_for(layout, part, stopped, [&](Node node) { return !has(part.removing, node); });
    if (best && check_room(layout, part, *best)) layout.replace(part, stopped, *best);
  }
}

// The last replica of a crowded rack leaves, so the preferred leader stays. Nothing says where a broker
// without a rack stands.
bool Planner::spread(size_t partition) {
  Layout& layout = *layout_;
  Part& part = layout.parts[partition];
  for (auto replica = part.replicas.rbegin(); replica != part.replicas.rend(); ++replica) {
    const int neighbours = layout.neighbours(part, *replica, *replica);
    if (neighbours == 0 || !layout.brokers[*replica].is_running) continue;
    const auto best = best_for(layout, part, *replica, [&](Node node) {
      return !layout.brokers[node].rack.empty() && !has(part.removing, node) &&
             layout.neighbours(part, node, *replica) < neighbours &&
             layout.has_room(part, node, kFullAfterRepairs);
    });
    if (!best) continue;
    layout.replace(part, *replica, *best);
    return true;
  }
  return false;
}

// A difference of one is not worth a change. A broker that does not run keeps its place: it will lead again
// when it is back.
bool Planner::choose_leader(size_t partition) {
  Layout& layout = *layout_;
  Part& part = layout.parts[partition];
  if (part.replicas.empty()) return false;
  const Node first = part.replicas.front();
  const auto rating = [&](Node node) {
    const Broker& broker = layout.brokers[node];
    const bool is_unable = node != first && has(part.adding, node);
    return std::tuple(broker.is_drained, !broker.is_running, is_unable,
                      layout.share(part.topic, node).leaders, broker.load.leaders);
  };
  layout.edit(part, [&] {
    const auto is_drained = [&](Node node) { return layout.brokers[node].is_drained; };
    Nodes drained;
    std::ranges::copy_if(part.replicas, std::back_inserter(drained), is_drained);
    std::ranges::copy(drained, std::ranges::remove_if(part.replicas, is_drained).begin());
    const auto best = std::ranges::min_element(part.replicas, {}, rating);
    const Broker& before = layout.brokers[first];
    if (before.is_drained || before.is_running) std::rotate(part.replicas.begin(), best, std::next(best));
  });
  return part.replicas.front() != first;
}

void Planner::balance(std::span<const size_t> partitions, Goal goal) {
  std::vector<Part*> resting;
  for (const size_t partition : partitions) {
    redirect(partition);
    if (!layout_->parts[partition].is_moving()) resting.push_back(&layout_->parts[partition]);
  }
  const auto spread_all = [&] {
    bool has_moved = false;
    for (const size_t partition : partitions)
      while (!layout_->parts[partition].is_moving() && spread(partition)) has_moved = true;
    return has_moved;
  };
  spread_all();
  do {
    even_out(*layout_, resting, goal);
  } while (spread_all());  // a replica that has gone to a broker without a rack leaves its rack to another
  for (bool has_changed = true; std::exchange(has_changed, false);) {
    for (const size_t partition : partitions)
      has_changed |= !layout_->parts[partition].is_moving() && choose_leader(partition);
  }
}

}  // namespace tributary::placement
