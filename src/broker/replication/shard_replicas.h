// The replicas of one shard: those that lead, the leaders that the others follow, and what both need. Runs on
// the shard's thread. Any thread may read the probe.
#pragma once
#include <poll.h>

#include <spdlog/common.h>
#include <functional>
#include <map>
#include <memory>
#include <unordered_map>

#include "controller/controller_service.h"
#include "partitions/partition_service.h"
#include "replication/follower_watch.h"
#include "replication/log_repairs.h"
#include "replication/replica_fetcher.h"
#include "replication/truncation_queue.h"
#include "shard/replication_throttle.h"
#include "shard/shard_part.h"
#include "tributary/net/io_throttle.h"
#include "tributary/net/rate_limit.h"
#include "tributary/replica/partition.h"

namespace tributary::broker {

struct ReplicaProbe {
  FetchProbe fetches;
  Counter isr_shrinks;
  Counter isr_expands;
  Counter bytes_to_followers;
  Counter refused_followers;  // partitions whose fetch was refused

  void merge_into(ReplicaProbe& sum) const;
};

class ShardReplicas final : public ReplicaRoles {
 public:
  // Looks for the producers that a log has to know if it starts at an offset. The answer comes on the shard,
  // as a snapshot for Log::take_producers() or without bytes.
  using FoundProducers = std::function<void(const std::vector<uint8_t>&)>;
  using FindProducers = void (*)(Shard&, const replica::Partition&, Offset, const FoundProducers&);

  ShardReplicas(Shard& shard, ControllerService& controller, PartitionService& partitions,
                FindProducers find_producers);
  ~ShardReplicas() override;
  ClusterService& cluster() const { return partitions_.cluster; }
  ControllerService& controller() const { return controller_; }
  PartitionService& partitions() const { return partitions_; }

  void start() override;
  void set_role(replica::Partition& partition, const ReplicaRole& role) override;
  void on_image(const control::ImagePtr& before, const control::ImagePtr& now) override;
  void on_added(replica::Partition& partition) override { repairs_.on_added(partition); }
  void on_removing(replica::Partition& partition) override;
  void before_move() override;
  void after_move() override;
  void stop() override;  // ends all fetching

  void set_throttles(const Uuid& topic, TopicThrottles throttles) override;
  // Returns true if `follower` gets no records now, because it is behind and the throttled rate is used up.
  bool holds_back(const replica::Partition& partition, NodeId follower) const;
  // Returns for how many ms this replica, which is behind, must fetch nothing. Its fetcher has `waiting` such
  // replicas.
  int64_t pause_before_fetch(const replica::Partition& partition, CatchUpProgress& progress,
                             size_t waiting) const;
  void note_sent(const replica::Partition& partition, size_t bytes);
  void note_refused(const storage::TopicPartition& name, NodeId follower, wire::ErrorCode error);
  // `gained_bytes` of them have brought the replica closer to its leader.
  void note_fetched(const replica::Partition& partition, size_t bytes, size_t gained_bytes) const;

  void set_standing(replica::Standing standing) override;
  // True if other brokers know that this one is fenced, and its own metadata does not say so yet.
  bool is_replaced() const override;
  // True if this broker has no controller, and others have not answered for seconds.
  bool is_cut_off() const;
  // True if those brokers may have taken over the partition. Its clients should ask them.
  bool may_be_replaced(const replica::Partition& partition) const;
  // True if the last survey has shown that no other broker leads the partition.
  bool is_confirmed(const replica::Partition& partition) const;

  NodeId self() const override;
  int64_t now_ms() const override;
  int64_t max_lag_ms() const override { return max_lag_ms_; }
  std::optional<int64_t> active_epoch(NodeId broker) const override;
  void propose_isr(replica::Partition& partition, const replica::IsrProposal& proposal) override;

  // Runs `then` when this broker knows the leaders: at once if it follows no broker, otherwise a moment
  // later. If the connection to a leader has just broken, or a leader has fenced a fetch, waits for new
  // metadata, but only for a short time.
  void when_leaders_are_known(std::function<void()> then);

  void find_producers(const replica::Partition& partition, Offset start, const FoundProducers& done) {
    find_producers_(shard_, partition, start, done);
  }
  FollowerWatch& followers() { return followers_; }
  DamageWatch& damage() { return damage_; }
  LogRepairs& repairs() { return repairs_; }
  TruncationQueue& truncations() { return truncations_; }
  FetchProbe& fetches() { return probe_.fetches; }
  const ReplicaProbe& probe() const { return probe_; }
  // Returns the number of records that the partition furthest behind its leader still has to fetch.
  int64_t max_lag() const;

 private:
  ShardReplicas& fetching();
  void follow(replica::Partition& partition);
  void leave(replica::Partition& partition);
  const TopicThrottles* throttles(const replica::Partition& partition) const;
  net::IoThrottle* follower_throttle(const replica::Partition& partition) const;  // null: it has none
  spdlog::level::level_enum level_of_change();
  void say_role(const replica::Partition& partition);
  void check_isrs();
  void check_invariants() const;
  bool expects_new_leaders(const control::Image& image);
  void look_at_leaders();
  void end_wait();

  Shard& shard_;
  ControllerService& controller_;
  PartitionService& partitions_;
  const FindProducers find_producers_;
  const int64_t max_lag_ms_;
  ReplicaProbe probe_;
  net::RateLimit refusals_log_;
  // By leader. Only the first shard of a thread has them.
  std::map<NodeId, std::unique_ptr<ReplicaFetcher>> links_;
  std::map<NodeId, int32_t> old_sessions_;  // of links that have ended; the leader keeps them until told
  std::unordered_map<Uuid, TopicThrottles, UuidHash> throttles_;  // topics that have any
  net::TimerQueue::Handle isr_check_;
  TruncationQueue truncations_{shard_};
  FollowerWatch followers_{shard_};
  LogRepairs repairs_{shard_};
  DamageWatch damage_{shard_, std::bind_front(&LogRepairs::note_damage, &repairs_)};
  replica::Standing standing_;
  std::vector<pollfd> sockets_;
  std::vector<std::function<void()>> asking_for_leaders_, awaiting_leaders_;
  net::TimerQueue::Handle next_look_, end_of_wait_;
  int changes_said_ = 0;  // in this second
  net::TimerQueue::Handle summary_;
};

}  // namespace tributary::broker
