// Copies from one broker of another cluster. Each object is a lane; a link can have several to the same
// broker. Runs on its shard.
#pragma once
#include <deque>
#include <functional>

#include "activity/traffic.h"
#include "links/gathering.h"
#include "links/schema_gate.h"
#include "links/topic_writer.h"
#include "replication/peer_fetch.h"
#include "tributary/link/backlog.h"
#include "tributary/link/caught_up.h"
#include "tributary/link/mirror.h"
#include "tributary/link/plan.h"
#include "tributary/link/read_route.h"
#include "tributary/link/source_lag.h"
#include "tributary/link/stall.h"

namespace tributary::broker {

class ShardLink;

// Which transactional records are fetched: mirrors need everything, including markers; gathering needs only
// committed records.
enum class SourceIsolation : int8_t { kAll = 0, kCommitted = 1 };

class SourceFetch final : public PeerFetch {
 public:
  // Partitions that differ in one of these are fetched in different lanes. An empty filter keeps all records.
  struct Way {
    NodeId broker;
    bool tells_rack;
    SourceIsolation isolation;
    std::string filter;
    bool reads_archive;
    bool is_behind;
    auto operator<=>(const Way&) const = default;
  };
  SourceFetch(Shard& shard, ShardLink& link, const Way& way);

  // Copies the partition until it is removed. All arguments must live until then.
  void add(const link::Feed& feed, replica::Partition& partition, link::MirrorPartition& mirror);
  void add(const link::Feed& feed, replica::Partition& partition, link::GatherSource& source,
           Gathering& gathering);
  void remove(const link::Feed& feed);
  // Moves a partition to another lane of the same link, in its present state.
  void hand_over(const link::Feed& feed, replica::Partition& partition, SourceFetch& to);
  // Returns whether this lane already copies from that partition of the source, whatever the destination.
  bool has_source_of(const link::Feed& feed) const;
  // Returns how long the copy has been behind: at least since the source's last response, apart from the time
  // that a fetch may wait.
  int64_t lag_ms(const link::Feed& feed) const;
  // See link::CaughtUp.
  std::optional<int64_t> complete_until(const link::Feed& feed, Offset written_end, Offset committed_end);
  // The fetched records could not be written.
  void set_back(const link::Feed& feed, const std::string& why);
  // Returns why there is no progress in spite of retries, or an empty text if there is.
  std::string stalled(const link::Feed& feed) const;

 private:
  // Has either a mirror or a source.
  struct Copy {
    link::Feed feed;
    link::SourceTarget* target = nullptr;
    link::MirrorPartition* mirror = nullptr;
    link::GatherSource* source = nullptr;
    Gathering* gathering = nullptr;
    std::string dead_letters = {};  // the topic for them
    link::SourceLag lag = {};
    link::CaughtUp caught_up = {};
    link::Backlog backlog{0};
    link::ReadRouter router = {};
    link::Stall stall = {};
    std::optional<Intake> intake = {};      // set by add(); a Gathering counts for itself
    std::unique_ptr<SchemaGate> gate = {};  // null if the records need not wait for schemas
    // The result of kInflate. Only the copy owns it, so that it frees the budget even if the shard has
    // stopped.
    std::shared_ptr<std::optional<Result<wire::Inflated>>> plain = {};
    uint64_t task = 0;  // counts the calls of act()

    void note_fault(const std::string& why, int64_t now_ms) {
      stall.note_fault(why, now_ms);
      caught_up.note_fault();
    }
    replica::FetchTarget& first_target() const {
      return gate ? *gate : static_cast<replica::FetchTarget&>(*target);
    }
  };

  Result<Endpoint> where() const override;
  std::function<void()> preparation_for(const wire::FetchResponse& answer) override;
  void fetched(const Key& key, replica::Partition& partition,
               const wire::FetchResponse::PartitionData& part) override;
  void act(const Key& key, replica::Partition& partition, const replica::FetchAction& action) override;
  void take_offsets(const Key& key, replica::Partition& partition, const Offsets& offsets) override;
  void say(const std::string& what) override;
  void say(const Key& key, const std::string& what) override;

  void add(Copy copy, replica::Partition& partition);
  int64_t lasting_copy(const link::Feed& feed) const;
  void hold_back(size_t bytes);
  void find_lane(const Key& key, Copy& copy, size_t bytes);
  void find_route(const Key& key, Copy& copy, const wire::FetchResponse::PartitionData& part);
  void change_lane(const Key& key, bool is_behind);
  void go_back_to_leader(const Key& key, Copy& copy);
  bool is_on_route(const Copy& copy) const {
    return copy.router.route() == link::ReadRoute{way_.broker, way_.tells_rack};
  }
  void resume(const Key& key, replica::Partition& partition, const replica::FetchAction& action);
  void start_at(const Key& key, replica::Partition& partition, const replica::FetchAction& action);
  void in_own_turn(std::function<void()> work);
  void take_turns();
  std::function<void()> continuation(const Key& key, replica::Partition& partition);
  void inflate(const Key& key, replica::Partition& partition);
  void read_own(const Key& key, replica::Partition& partition, Offset offset);
  void write_dead_letters(const Key& key, replica::Partition& partition);

  ShardLink& link_;
  const Way way_;
  std::map<Key, Copy> copies_;
  link::Stall stall_;  // for all partitions
  std::deque<std::function<void()>> turns_;
  net::TimerQueue::Handle turn_timer_;
  TopicWriter dead_letters_;
};

}  // namespace tributary::broker
