// Clusters for the planner, and facts about them that are found without its code.
#pragma once
#include <algorithm>
#include <map>
#include <numeric>
#include <set>

#include "tributary/placement/planner.h"

namespace tributary::placement::test {

inline constexpr int64_t kMiB = 1 << 20;

struct Cluster {
  std::vector<Broker> brokers;  // with the ids 1, 2, ...
  std::vector<Partition> partitions;

  // A letter is a broker in that rack, and '-' one without.
  explicit Cluster(std::string_view racks) { grow(racks); }
  void grow(std::string_view racks) {
    for (const char rack : racks)
      brokers.push_back({static_cast<int32_t>(brokers.size()) + 1, rack == '-' ? "" : std::string(1, rack)});
  }
  Broker& broker(int32_t id) { return brokers.at(static_cast<size_t>(id - 1)); }

  void add(const std::vector<Replicas>& replicas, int64_t bytes = 0) {
    const uint32_t topic = partitions.empty() ? 0 : partitions.back().topic + 1;
    for (const Replicas& one : replicas) partitions.push_back({topic, one, bytes});
  }
  // The partitions of a topic differ in size by up to `skew` times.
  void create(size_t count, size_t factor, int64_t bytes, uint64_t skew, Random& random) {
    std::vector<Broker> loaded = brokers;
    for (Broker& one : loaded)
      one.load = {static_cast<int64_t>(random.below(4)), static_cast<int64_t>(random.below(4))};
    Planner planner(loaded, {});
    std::vector<Replicas> placed(count);
    for (Replicas& replicas : placed) replicas = planner.place(factor, random);
    add(placed);
    for (Partition& one : std::span(partitions).last(count))
      one.bytes = bytes + static_cast<int64_t>(random.below(static_cast<uint64_t>(bytes) * (skew - 1) + 1));
  }

  Planner planner() const { return {brokers, partitions}; }
  Cluster after(const Planner& planner) const {
    Cluster next = *this;
    for (size_t i = 0; i < partitions.size(); ++i) next.partitions[i].replicas = planner.replicas_of(i);
    return next;
  }
  Cluster balanced(Planner::Goal goal = Planner::Goal::kBytesAndCounts) const {
    Planner plan = planner();
    std::vector<size_t> all(partitions.size());
    std::iota(all.begin(), all.end(), 0);
    plan.balance(all, goal);
    return after(plan);
  }

  // `topic` -1: of all.
  Load load(int32_t broker, int64_t topic = -1) const {
    Load sum;
    for (const Partition& one : partitions) {
      if (std::ranges::count(one.replicas, broker) == 0 || (topic >= 0 && one.topic != topic)) continue;
      sum = {sum.replicas + 1, sum.leaders + (one.replicas.front() == broker), sum.bytes + one.bytes};
    }
    return sum;
  }
  size_t racks(size_t partition) const {
    std::set<std::string> names;
    for (const int32_t id : partitions[partition].replicas) {
      const std::string& rack = brokers.at(static_cast<size_t>(id - 1)).rack;
      names.insert(rack.empty() ? std::to_string(id) : rack);
    }
    return names.size();
  }
  // The replicas that `next` has on other brokers, by broker.
  std::map<int32_t, Load> copies_for(const Cluster& next) const {
    std::map<int32_t, Load> copies;
    for (size_t i = 0; i < partitions.size(); ++i) {
      for (const int32_t id : next.partitions[i].replicas) {
        if (std::ranges::count(partitions[i].replicas, id) > 0) continue;
        ++copies[id].replicas;
        copies[id].bytes += partitions[i].bytes;
      }
    }
    return copies;
  }
};

}  // namespace tributary::placement::test
