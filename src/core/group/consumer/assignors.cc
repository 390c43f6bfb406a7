#include "consumer/assignors.h"

#include <numeric>
#include <queue>
#include <set>
#include <unordered_map>

namespace tributary::group {

namespace {

std::vector<size_t> indexes_below(size_t count) {
  std::vector<size_t> indexes(count);
  std::iota(indexes.begin(), indexes.end(), 0);
  return indexes;
}

class UniformAssignor {
 public:
  explicit UniformAssignor(const Subscriptions& group)
      : group_(group), held_(group.members.size()), loads_(group.audiences) {}

  std::vector<Slots> run() {
    // One pass is enough for one audience. With several, a move may make room for another.
    constexpr int kMostPasses = 16;
    keep_previous();
    hand_out_rest();
    for (int pass = 0; pass < kMostPasses; ++pass) {
      if (!even_out() || group_.audiences == 1) break;
    }
    std::vector<Slots> targets;
    targets.reserve(held_.size());
    for (const auto& partitions : held_) {
      Slots slots;
      slots.reserve(partitions.size());
      for (const auto& [index, topic] : partitions) slots.push_back({group_.topics[topic].id, index});
      targets.push_back(normalized(std::move(slots)));
    }
    return targets;
  }

 private:
  using Partition =
      std::pair<int32_t, size_t>;          // index and topic, so that a member gives up some of each topic
  using Load = std::pair<size_t, size_t>;  // number of partitions, and member

  Load load_of(size_t member) const { return {held_[member].size(), member}; }
  std::set<Load>& peers_of(size_t member) { return loads_[group_.members[member].audience]; }

  Load least_loaded(size_t topic) const {
    Load least{SIZE_MAX, 0};
    for (const size_t audience : group_.topics[topic].audiences)
      least = std::min(least, *loads_[audience].begin());
    return least;
  }

  void give(size_t member, Partition partition) {
    peers_of(member).erase(load_of(member));
    held_[member].push_back(partition);
    peers_of(member).insert(load_of(member));
  }

  void take(size_t member, size_t place) {
    peers_of(member).erase(load_of(member));
    held_[member][place] = held_[member].back();
    held_[member].pop_back();
    peers_of(member).insert(load_of(member));
  }

  void keep_previous() {
    std::unordered_map<Uuid, size_t, UuidHash> topics;
    for (const auto& topic : group_.topics) {
      topics.emplace(topic.id, kept_.size());
      kept_.emplace_back(topic.partitions);
    }
    for (size_t i = 0; i < held_.size(); ++i) {
      for (const Slot& slot : group_.members[i].member->target) {
        const auto found = topics.find(slot.source);
        if (found == topics.end()) continue;
        const size_t topic = found->second;
        const auto index = static_cast<size_t>(slot.partition);
        if (index >= kept_[topic].size() || kept_[topic][index]) continue;
        if (!std::ranges::binary_search(group_.topics[topic].audiences, group_.members[i].audience)) continue;
        kept_[topic][index] = true;
        held_[i].emplace_back(slot.partition, topic);
      }
      std::ranges::sort(held_[i]);
      peers_of(i).insert(load_of(i));
    }
  }

  // Begins with the topics that leave the least choice.
  void hand_out_rest() {
    std::vector<size_t> order = indexes_below(group_.topics.size());
    std::ranges::sort(order, {},
                      [&](size_t topic) { return std::pair(group_.topics[topic].audiences.size(), topic); });
    for (const size_t topic : order) {
      for (int32_t index = 0; index < group_.topics[topic].partitions; ++index) {
        if (!kept_[topic][static_cast<size_t>(index)]) give(least_loaded(topic).second, {index, topic});
      }
    }
  }

  // Offers each partition once, always one of the fullest member. Returns true if any has moved.
  bool even_out() {
    std::priority_queue<Load> givers;
    std::vector<size_t> unoffered(held_.size());
    for (size_t i = 0; i < held_.size(); ++i) {
      unoffered[i] = held_[i].size();
      if (unoffered[i] > 1) givers.push(load_of(i));
    }
    bool moved = false;
    while (!givers.empty()) {
      const size_t giver = givers.top().second;
      givers.pop();
      while (unoffered[giver] > 0) {
        const Partition partition = held_[giver][--unoffered[giver]];
        const auto [load, taker] = least_loaded(partition.second);
        if (load + 1 >= held_[giver].size()) continue;
        take(giver, unoffered[giver]);
        give(taker, partition);
        givers.push(load_of(giver));
        moved = true;
        break;
      }
    }
    return moved;
  }

  const Subscriptions& group_;
  std::vector<std::vector<Partition>> held_;  // by member
  std::vector<std::set<Load>> loads_;         // by audience
  std::vector<std::vector<bool>> kept_;       // by topic and partition
};

}  // namespace

std::vector<Slots> assign_uniform(const Subscriptions& group) { return UniformAssignor(group).run(); }

std::vector<Slots> assign_ranges(const Subscriptions& group) {
  // Static members come first, by instance id, so that they keep their ranges through restarts.
  std::vector<size_t> order = indexes_below(group.members.size());
  std::ranges::sort(order, {}, [&](size_t i) {
    const ModernMember& member = *group.members[i].member;
    const auto& instance_id = member.profile.instance_id;
    return std::pair<bool, std::string_view>(!instance_id, instance_id ? *instance_id : member.id);
  });
  std::vector<std::vector<size_t>> ranks(group.audiences);
  for (size_t rank = 0; rank < order.size(); ++rank)
    ranks[group.members[order[rank]].audience].push_back(rank);
  std::vector<Slots> targets(order.size());
  for (const auto& topic : group.topics) {
    std::vector<size_t> readers;
    for (const size_t audience : topic.audiences)
      readers.insert(readers.end(), ranks[audience].begin(), ranks[audience].end());
    if (topic.audiences.size() > 1) std::ranges::sort(readers);
    const auto total = static_cast<size_t>(topic.partitions);
    for (size_t i = 0, next = 0; next < total; ++i) {
      const size_t end = next + total / readers.size() + (i < total % readers.size() ? 1 : 0);
      for (; next < end; ++next) targets[order[readers[i]]].push_back({topic.id, static_cast<int32_t>(next)});
    }
  }
  for (Slots& target : targets) target = normalized(std::move(target));
  return targets;
}

}  // namespace tributary::group
