// A machine of a QuorumRun: its disk and clock, and the process with the Raft node and the state machine that
// gets what is committed.
#pragma once
#include <memory>
#include <set>
#include <string>

#include "sim/sim_disk.h"
#include "sim/state_machine.h"
#include "tributary/quorum/raft_node.h"
#include "unit/quorum/raft_frames.h"

namespace tributary::sim {

class QuorumRun;

class QuorumNode final : public quorum::Listener {
 public:
  enum class End { kKilled, kPower };

  QuorumNode(QuorumRun& run, NodeId id, uint64_t seed);

  void start();
  void stop(End end);
  bool is_up() const { return raft_ != nullptr; }
  bool is_paused() const;
  void pause_until(int64_t time) { paused_until_ = time; }
  // The machine comes back with an empty disk, so it is another voter.
  void lose_disk();
  // The process is killed, and files of its metadata log are deleted or cut.
  void lose_files();
  void back_up();  // while the process runs
  void forget_backup() { backup_.reset(); }
  bool has_backup() const { return backup_.has_value(); }
  void restore_backup();                                 // while the process is down
  bool lacks_records() const { return lacks_records_; }  // since a loss of files, or a restore
  const std::vector<quorum::Voter>& last_voters() const { return voters_; }
  bool was_voter() const { return std::ranges::count(voters_, id_, &quorum::Voter::id) > 0; }
  void live();  // a millisecond
  // After each call to the node or its state machine: does what has become due, and sends.
  void pump();

  void receive(const quorum::Frame& request, const std::function<void(const quorum::Frame&)>& answer);
  void receive_response(uint64_t request, const quorum::Frame& response);
  void append(const std::vector<std::string>& values);
  void resign();
  void write_snapshot();

  NodeId id() const { return id_; }
  uint64_t incarnation() const { return incarnation_; }
  const Uuid& directory_id() const { return directory_id_; }
  const Uuid& first_directory_id() const { return first_directory_id_; }
  quorum::RaftNode& raft() const { return *raft_; }
  StateMachine& state() const { return *state_; }
  quorum::Moment moment() const;
  bool leads() const { return is_up() && raft_->leader().leader == id_; }
  // The node's address, which others may know under an older port.
  Endpoint endpoint() const;
  void move() { ++port_; }
  SimDisk& disk() { return *disk_; }
  Offset applied() const { return applied_.offset; }
  uint64_t digest() const { return state_->digest(); }

  Status on_snapshot(const quorum::SnapshotContent& snapshot) override;
  Status on_commit(const quorum::CommittedBatch& batch) override;
  Status on_leader(quorum::LeaderAndEpoch leader) override;

 private:
  void insert_disk();
  quorum::RaftOptions options();
  int64_t wake_time() const { return std::min(raft_->wake_time(), state_->wake_time()); }
  void send(const quorum::RaftNode::OutgoingRequest& request);
  bool survives(const Status& outcome);
  void check_process();
  void note_promise(LeaderEpoch epoch, Offset end);
  void check_promises();

  QuorumRun& run_;
  const NodeId id_;
  Uuid first_directory_id_;
  Uuid directory_id_;
  Random random_;
  std::unique_ptr<SimDisk> disk_;
  const int64_t clock_rate_;  // in thousandths
  int64_t clock_jump_ = 0;    // of the wall clock
  uint16_t port_ = 1;
  int64_t paused_until_ = 0;
  uint64_t incarnation_ = 0;
  std::unique_ptr<quorum::RaftNode> raft_;
  std::set<uint64_t> awaited_;  // requests without a response yet

  std::unique_ptr<StateMachine> state_;
  quorum::OffsetAndEpoch applied_;
  bool opening_ = false;
  bool lacks_records_ = false;
  std::optional<SimDisk::Backup> backup_;

  // What messages of this node said it has. A crash must not take it back.
  LeaderEpoch promised_epoch_{0};
  Offset promised_end_ = 0;
  Offset high_watermark_ = 0;   // of this process
  Offset known_committed_ = 0;  // by any process on this disk
  Offset end_ = 0;
  std::vector<quorum::Voter> voters_;
};

}  // namespace tributary::sim
