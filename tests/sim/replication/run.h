// A few nodes that replicate a few partitions: their replicas, fetchers and fetch sessions as they are in the
// broker, their logs on disks that lose what was not synced, fail and fill up, messages that come late, out
// of order or not at all, a metadata log that each reads at its own pace, replicas that are moved; in one
// thread, from one seed. After every event it is checked that nothing below a high watermark ever changes, on
// any replica, and that whoever comes to lead has all that was acknowledged; at each start, that what was
// synced, or written by a process that was killed, is there; at the end, all faults healed, that the replicas
// become alike and take records again.
//
// The controllers are a model, which is always there and never wrong.
#pragma once
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "sim/replication/controller.h"
#include "sim/replication/history.h"
#include "sim/replication/profile.h"
#include "sim/sim_world.h"
#include "tributary/replica/partition.h"

namespace tributary::sim {

class ReplicationRun final : public SimPart {
 public:
  ReplicationRun(SimWorld& world, const Profile& profile);
  ~ReplicationRun() override;

  const ReplicationCounts& counts() const { return counts_; }

  bool run(int milliseconds);
  void live() override;
  void check() override;

  class Node;

 private:
  friend class Node;
  using Event = SimWorld::Event;

  Node& node(NodeId id) { return *nodes_[static_cast<size_t>(raw(id)) - 1]; }
  Node& any_node() { return *nodes_[random_.below(nodes_.size())]; }
  const Revision& newest() const { return revisions().back(); }
  const std::vector<Revision>& revisions() const { return controller_.log(); }

  // model_run.cc
  void start();
  void end_faults();
  void heal();
  void on_metadata(Node& node);  // it has applied a revision
  void propose(Node& node, size_t partition, const replica::IsrProposal& proposal);
  using Attempt = std::shared_ptr<bool>;  // whether it is given up
  void answer_proposal(Node& node, size_t partition, const replica::IsrProposal& proposal, int64_t delay,
                       const Attempt& given_up);
  int64_t controller_latency();

  // model_faults.cc
  void play_faults();
  void on_crash(Node& node, bool power);
  void kill(Node& node);
  void restart(Node& node, int64_t within);
  void lose_machine(Node& node);
  bool may_lose(const Node& node) const;
  void stop_cleanly(Node& node);
  void fence_alive(Node& node);
  void pause(Node& node);
  void cut_link();
  void move_replicas();

  void after(int64_t delay, Event event) { world_.after(delay, std::move(event)); }
  void to_node(Node& node, int64_t delay, Event event);  // when it runs
  int64_t latency() { return 1 + static_cast<int64_t>(random_.below(random_.one_in(20) ? 60 : 4)); }
  int64_t message_latency();
  bool lost(NodeId from, NodeId to);
  size_t any_partition() { return random_.below(profile_.partitions); }

  void produce();

  // Faults: faults.cc.
  void play_local_faults();  // of a node's disk and clock
  void end(Node& node, bool power);
  void cut_power_within_a_call(Node& node);
  void fill_disk(Node& node);
  void run_out_of_descriptors(Node& node);
  void slow_disk(Node& node);
  void delete_records();

  // What must hold: checks.cc.
  bool alike();
  void describe();
  void check_takes_records(size_t at);
  void observe_all();
  void observe(Node& node, size_t partition);
  void check_in_sync(size_t partition);
  void check_leader(Node& node, size_t partition);
  bool alike(size_t partition);
  void describe(size_t partition);
  void trace_metadata();
  void fail(const std::string& why);
  void trace(const std::string& what) const;
  void seen(Seen what, uint64_t times = 1) { counts_.hit(what, times); }

  SimWorld& world_;
  Random& random_;
  const int64_t& now_;
  const bool& healing_;
  const bool& failed_;
  const int trace_;
  const Profile profile_;
  ReplicationCounts counts_;
  std::vector<std::unique_ptr<Node>> nodes_;
  SimController controller_;
  std::map<std::pair<NodeId, NodeId>, int64_t> cut_until_;  // messages from one to the other are lost
  std::map<NodeId, int64_t> heard_;          // when the controller hears the last of what a node asked it
  std::vector<ReplicationHistory> history_;  // by partition
  size_t traced_ = 0;                        // revisions of the metadata
  uint64_t written_ = 0;
};

}  // namespace tributary::sim
