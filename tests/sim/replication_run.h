// A few nodes that replicate a few partitions: their replicas, fetchers and fetch sessions as they are in the
// broker, their logs on disks that lose what was not synced, fail and fill up, messages that come late, out
// of order or not at all, a metadata log that each reads at its own pace, replicas that are moved; in one
// thread, from one seed. After every event it is checked that nothing below a high watermark ever changes, on
// any replica, and that whoever comes to lead has all that was acknowledged; at each start, that what was
// synced, or written by a process that was killed, is there; at the end, all faults healed, that the replicas
// become alike and take records again.
//
// A subclass supplies the controllers, and starts and ends the processes.
#pragma once
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "replication_controller.h"
#include "replication_history.h"
#include "replication_profile.h"
#include "sim_world.h"
#include "tributary/replica/partition.h"

namespace tributary::sim {

class ReplicationRun : public SimPart {
 public:
  // `name` stands before what is told of it.
  ReplicationRun(SimWorld& world, const Profile& profile, std::string name = {});
  ~ReplicationRun() override;

  const ReplicationCounts& counts() const { return counts_; }

  void live() override;
  void check() override;
  bool alike();
  void describe();
  void check_takes_records(size_t at);

  class Node;
  // Who writes to partitions here beside the clients, as a link does.
  class Guest {
   public:
    virtual ~Guest() = default;
    virtual void on_role(Node& node, size_t partition) = 0;  // another one, or in another epoch
    virtual void forget(Node& node, size_t partition) = 0;   // it is about to go
    virtual bool is_alone(size_t partition) const = 0;       // no client may write to it
  };
  void invite(Guest& guest) { guest_ = &guest; }
  // Each record that is written from now on has a number, the next one each time.
  void number_records_from(uint64_t first) { written_ = first - 1; }
  Node& node(NodeId id) { return *nodes_[static_cast<size_t>(raw(id)) - 1]; }
  Node& any_node() { return *nodes_[random_.below(nodes_.size())]; }
  const Revision& newest() const { return revisions().back(); }
  const Profile& profile() const { return profile_; }
  ReplicationHistory& history(size_t partition) { return history_[partition]; }
  const ReplicationHistory& history(size_t partition) const { return history_[partition]; }

 protected:
  friend class Node;
  using Event = SimWorld::Event;

  // All that the controllers have committed, and how much of it has come to a node's machine.
  virtual const std::vector<Revision>& revisions() const = 0;
  virtual size_t newest_known_to(NodeId id) const = 0;
  virtual int64_t epoch_of_new_process(NodeId id, bool clean) = 0;
  virtual void on_metadata(Node& node) = 0;  // it has applied a revision
  virtual void propose(Node& node, size_t partition, const replica::IsrProposal& proposal) = 0;
  virtual void play_faults() = 0;
  virtual void on_crash(Node& node, bool power) = 0;
  virtual void on_failed_start(Node& node) = 0;
  virtual bool is_cut(NodeId from, NodeId to) = 0;

  void after(int64_t delay, Event event) { world_.after(delay, std::move(event)); }
  void to_node(Node& node, int64_t delay, Event event);  // when it runs
  int64_t latency() { return 1 + static_cast<int64_t>(random_.below(random_.one_in(20) ? 60 : 4)); }
  int64_t message_latency();
  bool lost(NodeId from, NodeId to);
  size_t any_partition() { return random_.below(profile_.partitions); }

  void produce();

  // Faults: replication_faults.cc.
  void play_local_faults();  // of a node's disk and clock
  void end(Node& node, bool power);
  void cut_power_within_a_call(Node& node);
  void fill_disk(Node& node);
  void run_out_of_descriptors(Node& node);
  void slow_disk(Node& node);
  void delete_records();

  // What must hold: replication_checks.cc.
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
  const std::string name_;
  const Profile profile_;
  ReplicationCounts counts_;
  std::vector<std::unique_ptr<Node>> nodes_;

 private:
  std::vector<ReplicationHistory> history_;  // by partition
  size_t traced_ = 0;                        // revisions of the metadata
  Guest* guest_ = nullptr;
  uint64_t written_ = 0;
};

}  // namespace tributary::sim
