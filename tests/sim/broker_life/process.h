// A process of a broker: the state machine and its caller, by the rules of cluster/cluster_member.h and
// net/peer_channel.h. One question at a time, which fails when its time is over; answers that come later
// are dropped. The metadata log comes at its own pace, and nothing is asked before it was there once.
#pragma once
#include <deque>

#include "sim/broker_life/run.h"
#include "tributary/replica/in_sync_replicas.h"

namespace tributary::sim {

class LifeRun::Process : public std::enable_shared_from_this<Process> {
 public:
  static constexpr int64_t kRequestTimeoutMs = 4500;
  static constexpr int64_t kHeartbeatMs = 2000;

  Process(LifeRun& run, control::BrokerLifecycleOptions options, bool after_clean_stop);
  void begin();

  NodeId id() const { return id_; }
  const Uuid& incarnation() const { return incarnation_; }
  bool alive() const { return alive_; }
  bool ready() const { return ready_; }
  bool serves() const { return machine_.state() == control::BrokerLife::kRunning; }
  bool stopping() const { return stopping_since_.has_value(); }
  bool served() const { return served_; }
  int64_t epoch() const { return machine_.epoch(); }
  Offset applied() const { return applied_; }
  const LifeRevision* image() const { return image_; }
  const std::vector<Uuid>& offline() const { return offline_; }
  const std::optional<std::vector<Uuid>>& cordoned() const { return cordoned_; }
  bool has_said_cordons(const std::vector<Uuid>& cordons) const { return said_cordons_.contains(cordons); }
  std::string describe() const;

  void stop();   // in order; it may be told again
  void crash();  // at once
  void set_offline(std::vector<Uuid> ids);
  void set_cordoned(std::vector<Uuid> ids);
  void apply(size_t revision);
  void learn_controller(int controller) { controller_ = controller; }
  void deliver(uint64_t number, const Answer& answer);
  void note_given(int64_t epoch) { given_.insert(epoch); }
  bool note_unfenced(int64_t epoch) {
    return unfenced_.insert(epoch).second;
  }  // false: not for the first time

  // As a leader.
  void take_fetches();
  replica::InSyncReplicas* leads(size_t partition);
  bool follows(size_t partition, NodeId leader, LeaderEpoch epoch) const;

  void check();

 private:
  void show();
  void become_ready();
  void live();
  void ask(const LifeMachine::OutgoingRequest& question);
  void check_question(const wire::BrokerHeartbeatRequest& beat);
  void check_question(const wire::BrokerRegistrationRequest& registration);
  void time_out(uint64_t number);
  void take(const Answer* answer);
  void note_answer(const wire::BrokerRegistrationResponse& answer);
  void note_answer(const wire::BrokerHeartbeatResponse& answer);
  void note_state();
  void tell();
  void check_haste(bool answered);
  void check_end(const Status& taken, bool answered);
  void check_final(const Status& taken);
  void wait();
  void end(bool clean);
  void count_question();
  void take_roles();
  void ask_for_isr(size_t partition, const std::optional<replica::IsrProposal>& proposal);
  std::optional<int64_t> active_epoch(NodeId id) const;
  void trace(const std::string& what);

  LifeRun& run_;
  const NodeId id_;
  const Uuid incarnation_;
  const int64_t registration_timeout_ms_, shutdown_timeout_ms_;
  const std::string cluster_;
  const std::vector<Uuid> directories_;
  LifeMachine machine_;
  bool alive_ = true;
  bool shown_ = false;
  bool ready_ = false;
  bool served_ = false;
  std::optional<uint64_t> asked_;  // the question that is open
  bool asked_registration_ = false;
  uint64_t questions_ = 0;
  uint64_t wakes_ = 0;   // times that its timer was set
  int controller_ = -1;  // that it knows of
  std::deque<int64_t> asked_at_;
  Offset applied_ = -1;
  const LifeRevision* image_ = nullptr;
  size_t image_at_ = 0;
  std::optional<int64_t> stopping_since_;
  std::vector<Uuid> offline_;
  std::optional<std::vector<Uuid>> cordoned_;  // null until it is known
  std::set<std::vector<Uuid>> said_cordons_;
  std::map<size_t, replica::InSyncReplicas> led_;

  // What the checks know of it.
  std::set<int64_t> given_, unfenced_;
  std::set<int64_t> caught_up_;  // epochs in which it was told that it has
  bool may_go_ = false;
  bool has_news_ = false;  // to be told with the next question, which is to come at once
  int failures_ = 0;       // without a good answer since
  std::optional<int64_t> registering_since_;
  wire::ErrorCode last_code_ = wire::ErrorCode::kNone;
  bool told_registered_ = false;
  bool waited_for_session_ = false;
  bool was_stale_ = false;
  const bool after_clean_stop_;
  control::BrokerLife told_ = control::BrokerLife::kStarting;
};

}  // namespace tributary::sim
