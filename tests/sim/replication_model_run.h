// A ReplicationRun under a model of the controllers, which is always there and never wrong.
#pragma once
#include "replication_run.h"

namespace tributary::sim {

class ModelRun final : public ReplicationRun {
 public:
  ModelRun(SimWorld& world, const Profile& profile, std::string name = {});

  bool run(int milliseconds);
  // For who plays more than one cluster: run() by its parts.
  void start();
  void end_faults();

 private:
  const std::vector<Revision>& revisions() const override { return controller_.log(); }
  size_t newest_known_to(NodeId) const override { return controller_.log().size() - 1; }
  int64_t epoch_of_new_process(NodeId id, bool clean) override {
    return controller_.register_broker(id, clean);
  }
  void on_metadata(Node& node) override;
  void propose(Node& node, size_t partition, const replica::IsrProposal& proposal) override;
  using Attempt = std::shared_ptr<bool>;  // whether it is given up
  void answer_proposal(Node& node, size_t partition, const replica::IsrProposal& proposal, int64_t delay,
                       const Attempt& given_up);
  int64_t controller_latency();
  void heal();

  // replication_model_faults.cc
  void play_faults() override;
  void on_crash(Node& node, bool power) override;
  void on_failed_start(Node& node) override { restart(node, 100); }
  bool is_cut(NodeId from, NodeId to) override { return cut_until_[{from, to}] > now_; }
  void kill(Node& node);
  void restart(Node& node, int64_t within);
  void lose_machine(Node& node);
  bool may_lose(const Node& node) const;
  void stop_cleanly(Node& node);
  void fence_alive(Node& node);
  void pause(Node& node);
  void cut_link();
  void move_replicas();

  SimController controller_;
  std::map<std::pair<NodeId, NodeId>, int64_t> cut_until_;  // messages from one to the other are lost
  std::map<NodeId, int64_t> heard_;  // when the controller hears the last of what a node asked it
};

}  // namespace tributary::sim
