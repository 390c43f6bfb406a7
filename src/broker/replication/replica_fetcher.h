// Fetches from one leader for the partitions that follow it, of all shards of one thread. Appends the
// records, and handles the other needs of a replica: truncations, syncs and the leader's offsets. Runs on the
// thread's first shard. The others remove their partitions before they move.
#pragma once
#include <set>

#include "replication/peer_fetch.h"
#include "replication/truncation_queue.h"
#include "shard/replication_throttle.h"
#include "tributary/control/image.h"

namespace tributary::broker {

class Shard;

class ReplicaFetcher final : public PeerFetch {
 public:
  ReplicaFetcher(Shard& shard, const control::Image& image, NodeId leader, int32_t old_session);

  // Fetches for a partition that follows this leader, until it is removed.
  void add(replica::Partition& partition);
  void remove(replica::Partition& partition);
  int64_t max_lag() const;  // in records
  // Returns since when this broker knows that the leader has newer metadata than `image`, or null.
  std::optional<int64_t> behind_since_ms(const control::Image& image) const;

 private:
  Result<Endpoint> where() const override;
  void on_lost_peer() override;
  void fetched(const Key& key, replica::Partition& partition,
               const wire::FetchResponse::PartitionData& part) override;
  int64_t held_back_ms(const Key& key, const replica::Partition& partition) override;
  void act(const Key& key, replica::Partition& partition, const replica::FetchAction& action) override;
  void take_offsets(const Key& key, replica::Partition& partition, const Offsets& offsets) override;

  Shard& owner_of(const Key& key) const;
  using Producers = std::vector<uint8_t>;  // a snapshot of those that the log has to know afterwards
  void start_at(const Key& key, replica::Partition& partition, const replica::FetchAction& action);
  void announce_truncation(const Key& key, replica::Partition& partition, const replica::FetchAction& action,
                           const Producers& producers = {});
  void call_off_truncation(const Key& key, replica::Partition& partition, const Status& why);
  void truncate(const Key& key, replica::Partition& partition, const replica::FetchAction& action,
                const Producers& producers);
  std::function<void(const Status&)> on_own_shard(const Key& key, std::function<void(const Status&)> then);
  void checkpoint(const Key& key, const replica::Partition& partition,
                  std::function<void(const Status&)> then);

  struct FencedFetch {
    Key key;
    LeaderEpoch epoch;
    int64_t time_ms;
  };

  const NodeId leader_;
  std::optional<FencedFetch> last_fenced_;
  std::map<Key, TruncationQueue::Beginning> beginnings_;  // of logs that the leader has not answered for
  std::map<Key, CatchUpProgress> behind_;                 // those that had not caught up at the last fetch
  std::set<Key> throttled_;                               // those of them whose rate was used up
  std::set<Key> announced_;                               // those whose truncation has not begun yet
};

}  // namespace tributary::broker
