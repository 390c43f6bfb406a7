// Finds out whether this node would come back after a restart: its files must pass a start, the other nodes
// must admit what is in them, and it must admit the others. Control thread.
#pragma once
#include "health/next_start.h"
#include "health/visitor.h"

namespace tributary::broker {

class StartCheck {
 public:
  // `running` has the probes with the credentials in use. `on_progress` is called after each result.
  StartCheck(ClusterService& cluster, NextStartReader::Files files, const PeerProbes& running,
             std::function<void()> on_progress);
  ~StartCheck() { reader_thread_.drop_handlers(); }

  // Loads the files if they have changed, or if the last load is older than this.
  void read_files(std::chrono::milliseconds most_age);
  // Null while the files are as at the start.
  PeerProbes* rehearsal() { return rehearsal_.get(); }
  void note_visitor(PeerId id, Visitor visitor);
  bool is_settled() const { return reads_ == 0 && (!rehearsal_ || rehearsal_->is_settled()); }
  std::string lockout_by(const config::Values& reloaded) const;  // see NodeChecks
  bool has_fault() const { return has_fault_; }
  // Raises or clears the problems.
  void publish();
  void note_delay();  // somebody has waited in vain

 private:
  struct JudgedVisitor : Visitor {
    StartFault why_shut_out = {};  // by the next start
  };

  void judge(JudgedVisitor& visitor) const;
  void take(NextStart next);
  StartFault find_fault() const;
  std::string identity_fault(const config::Values& next) const;
  std::string role_fault(const config::Values& next) const;
  StartFault rehearsal_fault() const;
  bool is_member(NodeId node) const;
  StartFault visitor_fault(const config::Values& next) const;

  ClusterService& cluster_;
  Node& node_ = cluster_.node;
  const PeerProbes& running_;
  const std::function<void()> on_progress_;
  const bool has_files_;
  NextStartReader reader_;  // for the reader's thread
  NextStart next_;
  std::shared_ptr<PeerProbes> rehearsal_;
  std::map<PeerId, JudgedVisitor> visitors_;  // by the role of this node that they have come to
  uint64_t rules_ = 0;                        // by which they were judged
  int64_t loaded_ns_ = 0;
  int reads_ = 0;  // under way
  bool has_fault_ = false;
  net::WorkerPool reader_thread_{1};
};

}  // namespace tributary::broker
