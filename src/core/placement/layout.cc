#include "layout.h"

#include <map>
#include <set>

namespace tributary::placement {
namespace {

// If even the emptiest disk is almost at the usual limit, as when brokers share one with other programs, that
// would prevent all moves.
int64_t balancing_limit_for(const std::vector<Broker>& brokers) {
  constexpr int64_t kLeastRoom = 10;
  int64_t emptiest = 100;
  for (const Broker& broker : brokers)
    if (broker.is_running && !broker.is_drained) emptiest = std::min(emptiest, broker.space.percent_used());
  return std::clamp(emptiest + kLeastRoom, kFullAfterBalancing, kFullAfterRepairs);
}

}  // namespace

Layout::Layout(std::vector<Broker> given, std::span<const Partition> partitions) : brokers(std::move(given)) {
  std::ranges::sort(brokers, {}, &Broker::id);
  std::set<int32_t> unknown;
  for (const Partition& partition : partitions) {
    topics = std::max(topics, partition.topic + 1);
    for (const Replicas* ids : {&partition.replicas, &partition.adding, &partition.removing})
      for (const int32_t id : *ids)
        if (find(id) == size()) unknown.insert(id);
  }
  for (const int32_t id : unknown) brokers.push_back({.id = id, .is_running = false});
  std::ranges::sort(brokers, {}, &Broker::id);
  std::map<std::string_view, uint32_t> numbers;
  for (const Broker& broker : brokers) {
    zones_.push_back(numbers.emplace(broker.rack, numbers.size()).first->second);
    stored_.push_back(broker.load.bytes);
  }
  zones = static_cast<uint32_t>(numbers.size());
  balancing_limit = balancing_limit_for(brokers);
  shares_.resize(size_t{topics} * size());
  incoming_.resize(size());
  parts.reserve(partitions.size());
  for (const Partition& one : partitions) {
    Part part{one.topic,          one.bytes, find(one.replicas), find(one.adding),
              find(one.removing), {},        one.needs_archive};
    part.stored = part.removing;
    std::ranges::copy_if(part.replicas, std::back_inserter(part.stored),
                         [&](Node node) { return !has(part.adding, node); });
    for (const Node node : part.stored) stored_[node] += part.bytes;
    count(parts.emplace_back(std::move(part)), 1);
  }
}

Node Layout::find(int32_t id) const {
  const auto found = std::ranges::lower_bound(brokers, id, {}, &Broker::id);
  return found != brokers.end() && found->id == id ? static_cast<Node>(found - brokers.begin()) : size();
}

Nodes Layout::find(const Replicas& ids) const {
  Nodes nodes;
  nodes.reserve(ids.size());
  for (const int32_t id : ids)
    if (const Node node = find(id); node < size()) nodes.push_back(node);
  return nodes;
}

Replicas Layout::ids_of(const Nodes& nodes) const {
  Replicas ids;
  ids.reserve(nodes.size());
  for (const Node node : nodes) ids.push_back(brokers[node].id);
  return ids;
}

void Layout::count(const Part& part, int sign) {
  for (const Node node : part.replicas) {
    const int leads = node == part.replicas.front() ? sign : 0;
    Load& load = brokers[node].load;
    load.replicas += sign;
    load.leaders += leads;
    load.bytes += sign * part.bytes;
    share(part.topic, node).replicas += sign;
    share(part.topic, node).leaders += leads;
    if (!has(part.stored, node)) incoming_[node] += sign * part.bytes;
  }
}

// Replicas that leave the broker make no room, because they may stay until the others have arrived. A disk
// that other programs have filled still takes what is too little to matter.
bool Layout::has_room(const Part& part, Node node, int64_t percent) const {
  if (has(part.stored, node)) return true;
  const Space& space = brokers[node].space;
  const int64_t more = incoming_[node] + part.bytes;
  return !space.is_fuller_than(percent, more) ||
         (more <= space.capacity / 1000 && !space.is_fuller_than(99, more));
}

int64_t Layout::bytes_at(Node node, int64_t percent) const {
  const Space& space = brokers[node].space;
  return stored_[node] + space.capacity / 100 * percent - (space.capacity - space.free);
}

}  // namespace tributary::placement
