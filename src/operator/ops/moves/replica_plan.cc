#include "moves/replica_plan.h"

#include <fmt/format.h>

#include <algorithm>
#include <tuple>

namespace tributary::ops {

ReplicaMove move_of(const TopicInfo& topic, const PartitionInfo& partition, std::vector<int32_t> to) {
  return {topic.name, partition.index, partition.replicas, std::move(to), partition.is_moving()};
}

tl::unexpected<Error> lacks_brokers(const TopicInfo& topic, const PartitionInfo& partition, int32_t broker,
                                    const Error& cause) {
  return fail(
      Errc::kUnsupported,
      fmt::format("{}-{} cannot do without broker {}: {}. Brokers that are drained or do not run take "
                  "none: start or undrain one; see: tributary broker list",
                  topic.name, partition.index, broker, cause.message));
}

ReplicaPlanner::ReplicaPlanner(const Metadata& metadata) {
  for (const BrokerInfo& broker : metadata.brokers) brokers_.emplace(broker.id, broker);
  for (const TopicInfo& topic : metadata.topics) {
    for (const PartitionInfo& partition : topic.partitions) {
      for (const int32_t id : partition.replicas) ++replicas_[id];
      if (!partition.replicas.empty()) ++leaders_[partition.replicas.front()];
    }
  }
}

void ReplicaPlanner::clear(int32_t broker) {
  avoid(broker);
  cleared_.insert(broker);
}

Result<std::vector<int32_t>> ReplicaPlanner::plan(const PartitionInfo& partition, size_t factor) {
  Replicas replicas = partition.replicas;
  if (!replicas.empty()) --leaders_[replicas.front()];
  std::erase_if(replicas, [this](int32_t replica) {
    const bool gone = cleared_.contains(replica);
    if (gone) --replicas_[replica];
    return gone;
  });
  while (replicas.size() > factor) remove_one(replicas);
  while (replicas.size() < factor) {
    // Somebody wanted the replicas that are leaving to go.
    auto best = best_for(replicas, partition.removing);
    if (!best) best = best_for(replicas, {});
    if (!best) {
      return fail(Errc::kInvalidArgument,
                  fmt::format("{} replicas need {} brokers, but only {} can take them", factor, factor,
                              replicas.size()));
    }
    replicas.push_back(best->broker);
    ++replicas_[best->broker];
  }
  redirect(partition, replicas);
  for (size_t i = 0; i < factor && improve(replicas, partition.removing); ++i) {
  }
  choose_leader(replicas, {});
  if (!replicas.empty()) ++leaders_[replicas.front()];
  return replicas;
}

// What is best for one partition depends on the plans for those after it. Each round improves the balance, so
// there are only a few.
Result<std::vector<ReplicaMove>> ReplicaPlanner::plan_all(const Metadata& topics, size_t factor) {
  constexpr int kMostRounds = 50;
  std::vector<ReplicaMove> moves;
  std::vector<PartitionInfo> planned;
  for (const TopicInfo& topic : topics.topics) {
    for (const PartitionInfo& partition : topic.partitions) {
      moves.push_back(move_of(topic, partition, partition.replicas));
      planned.push_back(partition);
    }
  }
  bool changed = true;
  for (int round = 0; changed && round < kMostRounds; ++round) {
    changed = false;
    for (size_t i = 0; i < moves.size(); ++i) {
      TRIBUTARY_ASSIGN(moves[i].to, plan(planned[i], factor > 0 ? factor : planned[i].replicas.size()));
      changed |= std::exchange(planned[i].replicas, moves[i].to) != moves[i].to;
    }
  }
  return moves;
}

Result<std::vector<int32_t>> ReplicaPlanner::plan_without(const PartitionInfo& partition, int32_t broker) {
  if (std::ranges::count(partition.replicas, broker) > 0) return plan(partition, partition.replicas.size());
  Replicas replicas = partition.replicas;
  redirect(partition, replicas);
  return replicas;
}

Result<std::vector<int32_t>> ReplicaPlanner::plan_successor(const PartitionInfo& partition, int32_t broker,
                                                            int32_t successor) {
  Replicas replicas = partition.replicas;
  if (std::ranges::count(replicas, successor) > 0) return plan_without(partition, broker);
  auto place = std::ranges::find(replicas, broker);
  if (place == replicas.end() && !partition.adding.empty()) {
    // Its replica is on the way to one of these. The one that has got least far gives way.
    const int32_t slowest = std::ranges::min(partition.adding, {}, [&](int32_t added) {
      return std::pair(brokers_.contains(added), std::ranges::count(partition.isr, added));
    });
    place = std::ranges::find(replicas, slowest);
  }
  if (place != replicas.end()) replace(*place, successor);
  return replicas;
}

std::vector<int32_t> ReplicaPlanner::plan_leader(const PartitionInfo& partition) {
  Replicas replicas = partition.replicas;
  if (replicas.empty()) return replicas;
  --leaders_[replicas.front()];
  choose_leader(replicas, partition.adding);
  ++leaders_[replicas.front()];
  return replicas;
}

// A broker without a rack is a rack of its own.
std::string ReplicaPlanner::rack_of(int32_t broker) const {
  const auto found = brokers_.find(broker);
  if (found == brokers_.end() || !found->second.rack) return fmt::format("\n{}", broker);
  return *found->second.rack;
}

ReplicaPlanner::Candidate ReplicaPlanner::rate(int32_t broker, const Replicas& others) const {
  const std::string rack = rack_of(broker);
  const auto in_rack = std::ranges::count_if(others, [&](int32_t other) { return rack_of(other) == rack; });
  const auto load = replicas_.find(broker);
  return {static_cast<size_t>(in_rack), load == replicas_.end() ? 0 : load->second, broker};
}

std::optional<ReplicaPlanner::Candidate> ReplicaPlanner::best_for(const Replicas& others,
                                                                  const Replicas& excluded) const {
  std::optional<Candidate> best;
  for (const auto& [id, broker] : brokers_) {
    if (avoided_.contains(id) || std::ranges::count(others, id) + std::ranges::count(excluded, id) > 0)
      continue;
    const Candidate candidate = rate(id, others);
    if (!best || candidate < *best) best = candidate;
  }
  return best;
}

void ReplicaPlanner::replace(int32_t& replica, int32_t by) {
  --replicas_[replica];
  ++replicas_[by];
  replica = by;
}

// Finds other brokers for new replicas whose brokers do not run.
void ReplicaPlanner::redirect(const PartitionInfo& partition, Replicas& replicas) {
  for (int32_t& replica : replicas) {
    if (brokers_.contains(replica) || std::ranges::count(partition.adding, replica) == 0) continue;
    Replicas others = replicas;
    std::erase(others, replica);
    if (const auto best = best_for(others, partition.removing)) replace(replica, best->broker);
  }
}

// Moves one replica to a better rack, or to a broker that has fewer replicas even afterwards. Replicas on
// brokers that do not run stay: they usually come back.
bool ReplicaPlanner::improve(Replicas& replicas, const Replicas& excluded) {
  for (int32_t& replica : replicas) {
    if (!brokers_.contains(replica)) continue;
    Replicas others = replicas;
    std::erase(others, replica);
    const Candidate now = rate(replica, others);
    const auto best = best_for(others, excluded);
    if (!best || best->in_rack > now.in_rack) continue;
    if (best->in_rack == now.in_rack && best->replicas + 1 >= now.replicas) continue;
    replace(replica, best->broker);
    return true;
  }
  return false;
}

// Removes one that is drained or does not run, else one whose rack has another replica, else one from the
// broker with the most replicas.
void ReplicaPlanner::remove_one(Replicas& replicas) {
  const auto worst = std::ranges::max_element(replicas, {}, [&](int32_t replica) {
    Replicas others = replicas;
    std::erase(others, replica);
    return std::tuple(avoided_.contains(replica) || !brokers_.contains(replica), rate(replica, others));
  });
  --replicas_[*worst];
  replicas.erase(worst);
}

// Puts the replica first that leads the fewest partitions. A difference of one is not worth a change. A
// broker that does not run keeps its place: it will lead again when it is back. Those in `unable` cannot lead
// yet.
void ReplicaPlanner::choose_leader(Replicas& replicas, const Replicas& unable) const {
  if (replicas.empty()) return;
  const int32_t first = replicas.front();
  for (const int32_t avoided : avoided_) {
    const auto at = std::ranges::find(replicas, avoided);
    if (at != replicas.end()) std::rotate(at, std::next(at), replicas.end());
  }
  const auto rating = [&](int32_t replica) {
    const auto leads = leaders_.find(replica);
    return std::tuple(avoided_.contains(replica), !brokers_.contains(replica),
                      std::ranges::count(unable, replica), leads == leaders_.end() ? 0 : leads->second);
  };
  const auto best = std::ranges::min_element(replicas, {}, rating);
  const bool stays =
      !avoided_.contains(first) && (!brokers_.contains(first) || rating(*best) == rating(first));
  if (!stays) std::rotate(replicas.begin(), best, std::next(best));
}

}  // namespace tributary::ops
