// The state machine under test. What is planted changes what goes in and comes out of it, as if it were wrong
// itself.
#pragma once
#include "sim/broker_life/planted.h"
#include "tributary/control/broker_lifecycle.h"

namespace tributary::sim {

class LifeMachine {
 public:
  using OutgoingRequest = control::BrokerLifecycle::OutgoingRequest;

  LifeMachine(control::BrokerLifecycleOptions options, Planted planted);

  control::BrokerLife state() const;
  int64_t epoch() const;
  std::optional<OutgoingRequest> next(int64_t now_ms);
  // What next() would say, without its being asked.
  bool would_ask(int64_t now_ms) const;
  int64_t wake_time() const;
  Status on_answer(wire::BrokerRegistrationResponse response, int64_t now_ms);
  Status on_answer(wire::BrokerHeartbeatResponse response, int64_t now_ms);
  Status on_failure(int64_t now_ms) { return life_.on_failure(now_ms); }

  void set_applied(Offset offset, int64_t now_ms) { life_.set_applied(offset, now_ms); }
  void set_ready(int64_t now_ms) { life_.set_ready(now_ms); }
  void set_offline_directories(std::vector<Uuid> ids, int64_t now_ms);
  void set_cordoned_directories(std::vector<Uuid> ids, int64_t now_ms);
  void begin_shutdown(int64_t now_ms) { life_.begin_shutdown(now_ms); }

 private:
  bool is(Planted what) const { return planted_ == what; }
  void spoil(wire::BrokerHeartbeatRequest& request) const;

  const Planted planted_;
  control::BrokerLifecycle life_;
  int64_t sleeps_until_ = 0;
};

}  // namespace tributary::sim
