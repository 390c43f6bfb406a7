// Chooses brokers for the replicas of existing partitions: in as many racks as possible, then balanced over
// brokers. Replicas move only if that improves something, because each move copies a log. Does no IO.
#pragma once
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "tributary/base/result.h"
#include "tributary/ops/client_names.h"
#include "tributary/ops/move_verbs.h"

namespace tributary::ops {

ReplicaMove move_of(const TopicInfo& topic, const PartitionInfo& partition, std::vector<int32_t> to);

tl::unexpected<Error> lacks_brokers(const TopicInfo& topic, const PartitionInfo& partition, int32_t broker,
                                    const Error& cause);

// Returns a move for each partition of a broker, to what plan(partition) returns.
template <typename Plan>
Result<std::vector<ReplicaMove>> moves_of(const Metadata& metadata, int32_t broker, Plan plan) {
  std::vector<ReplicaMove> moves;
  for (const TopicInfo& topic : metadata.topics) {
    for (const PartitionInfo& partition : topic.partitions) {
      if (!partition.involves(broker)) continue;
      auto target = plan(partition);
      if (!target) return lacks_brokers(topic, partition, broker, target.error());
      moves.push_back(move_of(topic, partition, std::move(*target)));
    }
  }
  return moves;
}

// Takes the metadata of read_targets(). If a move is under way to a broker that does not run, the plans
// choose another one.
class ReplicaPlanner {
 public:
  explicit ReplicaPlanner(const Metadata& metadata);

  // Puts no new replicas on this broker and lets others lead. Its replicas may stay.
  void avoid(int32_t broker) { avoided_.insert(broker); }
  // Moves all replicas away from this broker.
  void clear(int32_t broker);

  // Returns the new replicas of a partition. Each call takes the ones before into account. Fails if there are
  // too few brokers.
  Result<std::vector<int32_t>> plan(const PartitionInfo& partition, size_t factor);
  // Plans all partitions of these topics, until another plan would change nothing. A factor of 0 keeps the
  // number of replicas.
  Result<std::vector<ReplicaMove>> plan_all(const Metadata& topics, size_t factor);
  // For a broker that is cleared. A move that is taking its replica away already stays as it is.
  Result<std::vector<int32_t>> plan_without(const PartitionInfo& partition, int32_t broker);
  // The same, but `successor` gets the replica, unless it has one. A move that is under way is redirected.
  Result<std::vector<int32_t>> plan_successor(const PartitionInfo& partition, int32_t broker,
                                              int32_t successor);
  // Changes only which replica is the preferred leader.
  std::vector<int32_t> plan_leader(const PartitionInfo& partition);

 private:
  using Replicas = std::vector<int32_t>;
  struct Candidate {
    size_t in_rack;    // other replicas in the same rack
    int64_t replicas;  // on the broker
    int32_t broker;
    auto operator<=>(const Candidate&) const = default;
  };

  std::string rack_of(int32_t broker) const;
  Candidate rate(int32_t broker, const Replicas& others) const;
  std::optional<Candidate> best_for(const Replicas& others, const Replicas& excluded) const;
  void replace(int32_t& replica, int32_t by);
  void redirect(const PartitionInfo& partition, Replicas& replicas);
  bool improve(Replicas& replicas, const Replicas& excluded);
  void remove_one(Replicas& replicas);
  void choose_leader(Replicas& replicas, const Replicas& unable) const;

  std::map<int32_t, BrokerInfo> brokers_;  // that run
  std::map<int32_t, int64_t> replicas_;    // on each broker
  std::map<int32_t, int64_t> leaders_;     // preferred ones
  std::set<int32_t> avoided_, cleared_;
};

}  // namespace tributary::ops
