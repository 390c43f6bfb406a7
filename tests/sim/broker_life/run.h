// A few brokers and their controllers, as far as a broker's life goes: processes start, crash, stop and start
// again as the state machine, its caller and the disk's clean marker have it; the network loses, delays,
// doubles and reorders; controllers change, are slow, forget. One thread, one seed. After every event it is
// checked that no broker serves that was not let, and none is let that did not ask; at the end, all faults
// healed, that every broker comes to serve in its time, goes on without losing its session, and stops and
// starts again as fast as the controllers' rules allow.
#pragma once
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <variant>
#include <vector>

#include "sim/broker_life/controller.h"
#include "sim/broker_life/machine.h"
#include "sim/broker_life/profile.h"

namespace tributary::sim {

class LifeRun {
 public:
  enum class Trace { kNone, kKept, kPrinted };
  LifeRun(uint64_t seed, Planted planted, Trace trace);
  ~LifeRun();

  bool run(int milliseconds);
  const LifeCounts& counts() const { return counts_; }
  const std::string& failure() const { return failure_; }
  const std::deque<std::string>& lines() const { return lines_; }  // the last ones, if kept

 private:
  class Process;
  using ProcessPtr = std::shared_ptr<Process>;
  using Event = std::function<void()>;
  using Asked = std::variant<SentRegistration, wire::BrokerHeartbeatRequest>;
  using Answer = std::variant<wire::BrokerRegistrationResponse, wire::BrokerHeartbeatResponse>;
  struct Letter {
    ProcessPtr from;
    uint64_t number;  // of the question
    int controller;   // it is sent to
    Asked asked;
    int64_t received_ms = 0;
    uint64_t term = 0;  // when it was received
  };
  // A broker's machine: what outlives a process.
  struct Broker {
    NodeId id;
    std::vector<Uuid> directories;
    int64_t marker = -1;  // the clean marker's epoch; -1: there is none
    int starting = 0;     // processes that will start
    bool stopped_cleanly = false;
    std::set<int64_t> honest_markers;
  };

  void after(int64_t delay_ms, Event event);
  void play_until(int64_t end_ms);
  // False if it does not come to that in so long.
  bool comes_to(int64_t within_ms, const std::function<bool()>& reached);
  int64_t some(int64_t below) { return static_cast<int64_t>(random_.below(static_cast<uint64_t>(below))); }

  // Network and controllers: network.cc.
  int64_t latency();
  bool cut_off(const Process& process) const;
  bool lost(const Process& process);
  void send(Letter letter);
  void receive(Letter letter);
  void process(const Letter& letter);
  void note_ghost(const Letter& letter);
  Answer decide(const Letter& letter);
  Answer decide_registration(const SentRegistration& request, bool expired);
  Answer decide_beat(const wire::BrokerHeartbeatRequest& request, bool expired);
  void reply(const Letter& letter, const Answer& answer);
  void fail_over();
  void elect();
  void tell_controller(int controller, int64_t within_ms);
  void spread_metadata();
  void propose(const ProcessPtr& from, size_t partition, const replica::IsrProposal& proposal);
  void answer_proposal(const ProcessPtr& from, size_t partition, const replica::IsrProposal& proposal);
  void replicate();

  // Processes and faults: faults.cc.
  void play_faults();
  void play_controller_faults();
  void start(Broker& broker);
  void start_later(Broker& broker, int64_t within_ms);
  void start_twin();
  control::BrokerLifecycleOptions options_of(Broker& broker);
  void crash(const ProcessPtr& process);
  void stop(const ProcessPtr& process);
  void ended(Process& process, bool clean);
  void cut(const Process& process);
  void every(int64_t interval_ms, const Event& event);
  void fail_directory(Process& process);
  void set_cordons(Process& process);
  Broker& broker(NodeId id) { return brokers_[static_cast<size_t>(raw(id)) - 1]; }
  Broker& any_broker() { return brokers_[random_.below(brokers_.size())]; }
  ProcessPtr any_process();
  ProcessPtr process_of(NodeId id) const;
  size_t processes_of(NodeId id) const;

  // What must hold: checks.cc.
  void check_all();
  void check_revision(const LifeRevision& before, const LifeRevision& after);
  void check_unfenced(NodeId id, const RegisteredBroker& broker);
  void note_fenced(NodeId id, int64_t epoch);
  void check_partitions(const LifeRevision& at);
  void check_marker(const SentRegistration& request);
  void heal();
  void check_rests();
  void check_rolling_restart();
  bool settled();
  bool settled(NodeId id);
  std::string describe();
  void fail(const std::string& why);
  bool failed() const { return !failure_.empty(); }
  bool tracing() const { return trace_ != Trace::kNone; }
  void trace(const std::string& what);
  void seen(Life what, uint64_t times = 1) { counts_.hit(what, times); }

  const uint64_t seed_;
  const Planted planted_;
  const Trace trace_;
  Random random_;
  const LifeProfile profile_;
  LifeCounts counts_;
  int64_t now_ = 1000;
  bool healing_ = false;  // no faults any more
  bool resting_ = false;  // nor what came of them
  std::string failure_;
  std::deque<std::string> lines_;
  std::multimap<int64_t, Event> events_;
  LifeController controller_;
  int active_ = 0;  // the controller that leads; -1: none
  uint64_t term_ = 1;
  bool old_is_silent_ = false;
  int64_t overloaded_until_ = 0;
  int64_t queue_free_at_ = 0;
  std::vector<Broker> brokers_;
  std::vector<ProcessPtr> processes_;
  std::map<Uuid, ProcessPtr> by_incarnation_;  // all that ever were
  std::map<Uuid, int64_t> cut_until_;          // of processes
  std::map<Uuid, int64_t> stalled_until_;
  size_t spread_ = 1;   // revisions that are under way to the brokers
  size_t checked_ = 1;  // revisions that were checked
};

}  // namespace tributary::sim
