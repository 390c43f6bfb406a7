// Tries what the cluster will need at the next restart, and reports what fails as problems of this node.
// A TLS handshake costs milliseconds, so an idle node tries one peer at a time. It tries all when its
// credentials change, and then they try it. A question of `tributary cluster health` begins a round at once.
#pragma once
#include <list>

#include "health/start_check.h"
#include "tributary/base/mutex.h"
#include "tributary/config/resolve.h"
#include "tributary/net/timer.h"

namespace tributary::broker {

class NodeChecks {
 public:
  using Done = std::function<void(std::vector<std::string>)>;

  explicit NodeChecks(ClusterService& cluster) : cluster_(cluster) {}
  // When the cluster is open, and before the control thread runs.
  void start(const config::Listeners& listeners, NextStartReader::Files files);
  void release();  // destroys what may hold requests

  // `done` gets a reports::Cut for each peer that cannot be reached, on the control thread. The node's
  // problems are up to date then. Any thread.
  void check_now(Done done);
  // Answers the probe of another node. Empty if it is none. Control thread.
  std::string answer(std::string_view question, const security::Caller& caller,
                     const net::BoundListener& listener);

  // Says which node would be locked out if the logins in these settings were taken over. Control thread.
  std::string lockout_by(const config::Values& reloaded) const { return start_check_->lockout_by(reloaded); }

  // Those of the controllers, which the tool may not be able to ask. Any thread.
  std::set<UserLogin> controller_logins() const;

 private:
  struct Round {
    Done done;
    net::Timer deadline;
    std::map<PeerId, Endpoint> cuts = {};
    size_t open_connections = 0;
    bool is_overdue = false;
  };

  void tick();
  void say_delays();
  bool is_starting() const;
  bool have_credentials_changed();
  void each_probes(const std::function<void(PeerProbes&)>& work);
  void begin_round(Done done);
  std::vector<std::string> cuts_of(const Round& round) const;
  void on_progress();
  void publish_peers();
  void note_controller_logins();

  ClusterService& cluster_;
  Node& node_ = cluster_.node;
  std::shared_ptr<PeerProbes> probes_;
  std::optional<StartCheck> start_check_;
  uint64_t ticks_ = 0;
  bool has_said_delays_ = false;
  std::list<std::shared_ptr<Round>> rounds_;
  mutable Mutex mutex_;
  std::map<NodeId, std::vector<UserLogin>> controller_logins_
      GUARDED_BY(mutex_);  // also of those that are down
  // When they were last looked at:
  uint64_t tls_changes_ = 0, rules_ = 0;
  std::shared_ptr<const config::Values> values_;
  SharedSettings settings_;
};

}  // namespace tributary::broker
