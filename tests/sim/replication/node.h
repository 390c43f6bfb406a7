// One node of a ReplicationRun: what the broker's shell does, with time, disk and network played.
#pragma once
#include "broker/api/fetch_session.h"
#include "sim/replication/run.h"
#include "sim/sim_disk.h"
#include "tributary/replica/fetcher.h"

namespace tributary::sim {

Uuid topic_of(size_t partition);
std::string log_directory_of(size_t partition);
inline size_t index_of(const Uuid& topic) { return topic.bytes[0] - size_t{1}; }

class ReplicationRun::Node final : public replica::ReplicaEnvironment {
 public:
  Node(ReplicationRun& run, NodeId id);
  ~Node() override;

  NodeId self() const override { return id_; }
  int64_t now_ms() const override { return clock_base_ + clock_; }
  int64_t max_lag_ms() const override { return run_.profile_.max_lag_ms; }
  std::optional<int64_t> active_epoch(NodeId broker) const override;
  void propose_isr(replica::Partition& partition, const replica::IsrProposal& proposal) override;

  // Life: node.cc.
  enum class End { kKilled, kPower, kClean };
  void start();
  void stop(End end);
  struct Checkpoint {
    Offset recovery_point = 0, high_watermark = 0, log_start = 0;
  };
  void begin_stop() { stopping_ = true; }
  bool is_stopping() const { return stopping_; }
  bool up() const { return up_; }
  bool is_down_in_call() { return disk_.memory().is_down(); }
  bool is_paused() const { return run_.now_ < paused_until_; }
  int64_t wakes_in() const { return paused_until_ - run_.now_; }
  uint64_t incarnation() const { return incarnation_; }
  int64_t broker_epoch() const { return broker_epoch_; }
  replica::Partition* find(size_t at) { return partitions_[at].get(); }
  const replica::Partition* find(size_t at) const { return partitions_[at].get(); }
  SimDisk& disk() { return disk_; }
  void tick();  // a millisecond of a process that runs
  void pause_for(int64_t ms) { paused_until_ = run_.now_ + ms; }
  void slow_disk_for(int64_t ms) { slow_until_ = run_.now_ + ms; }
  void stall_metadata_for(int64_t ms) { stalled_until_ = run_.now_ + ms; }
  void jump_clock(int64_t ms) { wall_skew_ = ms; }
  void heal();
  bool is_current() const { return seen_ + 1 == run_.revisions().size(); }
  Content content(size_t at, Offset from, Offset to);
  // Whole batches from the one that holds `from` on, at least one.
  Result<std::vector<uint8_t>> read(size_t at, Offset from, size_t max_bytes) const;
  const Revision& metadata() const { return run_.revisions()[seen_]; }  // as it has heard of it
  size_t revision() const { return seen_; }
  // Runs later, if this is the same process still.
  void later(int64_t delay, Event event);
  int64_t disk_latency();
  int64_t wall_ms() const { return clock_ + wall_skew_; }

  // Leading: leader.cc.
  void append(size_t at, replica::Acks acks);
  void delete_records(size_t at);
  void apply_retention();
  void sync_if_due(size_t at);
  // An answer, which holds what it points into.
  using Answer = std::shared_ptr<const wire::FetchResponse>;
  using Reply = std::function<void(Answer)>;
  void serve(const wire::FetchRequest& request, Reply reply);

  // By partition: below it all was seen to be committed, by whom it was shown, and how far.
  struct Shown {
    Offset checked = 0;
    LeaderEpoch epoch{kNoLeaderEpoch};
    Offset high_watermark = 0;
    bool empty = false;  // there was no record
  };
  std::vector<Shown> shown;

 private:
  using Key = replica::Fetcher::Key;
  struct Look;
  struct Serving;
  using Written = std::function<void(bool)>;

  // Life.
  bool open_all();
  bool open(size_t at, const Checkpoint& from, bool clean);
  storage::LogOptions options_of(size_t at, const Checkpoint& from, bool clean);
  void check_kept(size_t at);
  void keep(End end);
  bool close_all();
  void drop(size_t at);
  void forget(size_t at);
  void follow_metadata();
  void apply(const Revision& revision);
  void set_role(size_t at, const PartitionRevision& role);
  void leave(replica::Partition& partition);
  void check_isrs();
  void checkpoint(Written then);
  void next_checkpoint();
  std::map<size_t, Checkpoint> take_checkpoints() const;

  // Leading.
  void acknowledged(size_t at, replica::Acks acks, const storage::AppendInfo& info,
                    const std::vector<uint8_t>& batch);
  void refused(wire::ErrorCode error);
  void flush(size_t at);
  void sync_dirty();
  void sync_ran(size_t at, const std::shared_ptr<storage::SyncTicket>& ticket, const Status& status,
                uint64_t cuts, const replica::Partition* of);
  bool resolve_session(Serving& serving);
  bool read(Serving& serving, bool again);
  void begin_fetch(Serving& serving);
  bool read_one(Serving& serving, Look& look, bool again);
  bool read_records(Serving& serving, Look& look, const replica::Partition& partition);
  void await_cut(const std::shared_ptr<Serving>& serving, int tries, const Event& then);
  void read_cold(Serving& serving);
  void respond(Serving& serving);
  void count_verdict(wire::ErrorCode error);

  // Following: follower.cc.
  replica::Fetcher& fetcher_of(NodeId leader);
  void pump(NodeId leader);
  void pump_later(NodeId leader);
  void ask(NodeId leader, const wire::FetchRequest& request);
  void take(NodeId leader, uint64_t question, const wire::FetchResponse* response);
  void trace_request(NodeId leader, const wire::FetchRequest& request) const;
  void note_answer(NodeId leader, size_t at, const wire::FetchResponse::PartitionData& answer);
  void act(NodeId leader, const replica::Fetcher::Task& task);
  void resume_if(NodeId leader, size_t at, LeaderEpoch epoch, bool done);
  void announce_truncation(NodeId leader, size_t at, const replica::FetchAction& action);
  void truncate(NodeId leader, size_t at, const replica::FetchAction& action);
  void ask_offsets(NodeId leader, size_t at, LeaderEpoch epoch, Offset start);
  void take_offset(NodeId leader, size_t at, LeaderEpoch epoch, Offset start, Offset answer);

  ReplicationRun& run_;
  const NodeId id_;
  SimDisk disk_;
  storage::LogProbe probe_;
  bool up_ = false;
  bool stopping_ = false;
  bool ending_ = false;
  uint64_t incarnation_ = 0;
  int64_t broker_epoch_ = -1;
  size_t seen_ = 0;  // of the metadata log
  int64_t clock_ = 0, clock_base_ = 0, wall_skew_ = 0;
  int64_t paused_until_ = 0, slow_until_ = 0, stalled_until_ = 0;
  std::vector<std::unique_ptr<replica::Partition>> partitions_;
  std::vector<uint64_t> cuts_;                             // of the logs, by partition
  std::vector<std::vector<std::vector<uint8_t>>> staged_;  // by partition
  std::map<NodeId, std::unique_ptr<replica::Fetcher>> fetchers_;
  std::map<NodeId, uint64_t> asked_;  // number of the fetch under way
  uint64_t lookups_ = 0;
  std::shared_ptr<broker::FetchSessionCache> sessions_;
  std::vector<Written> awaiting_checkpoint_;
  bool checkpointing_ = false;
  // On the disk beside the logs.
  std::map<size_t, Checkpoint> checkpoints_;
  bool clean_ = false;
  std::set<size_t> going_;          // replicas that are gone but in the checkpoint still
  std::map<size_t, Content> kept_;  // by partition: what has to be there at the next start
};

}  // namespace tributary::sim
