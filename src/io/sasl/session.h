// The state of one connection to a listener with SASL, as in Kafka's SaslServerAuthenticator.
#pragma once
#include <deque>

#include "mechanism.h"
#include "tributary/base/mutex.h"

namespace tributary::sasl {

// A mechanism that a listener offers. Any thread.
class Offer {
 public:
  Offer(std::string mechanism_name, int64_t longest_session_ms)
      : name(std::move(mechanism_name)), session_ms(longest_session_ms) {}

  MechanismPtr mechanism() const {
    const Lock lock(mutex_);
    return mechanism_;
  }
  void set_mechanism(MechanismPtr mechanism) {
    const Lock lock(mutex_);
    mechanism_.swap(mechanism);
  }

  const std::string name;
  const int64_t session_ms;  // connections.max.reauth.ms
  Counter logins, failed_logins, renewals, failed_renewals, expired_sessions;

 private:
  mutable Mutex mutex_;
  MechanismPtr mechanism_ GUARDED_BY(mutex_);
};

// What the sessions of a listener share.
struct Offers {
  const Clock& clock;
  std::string listener;
  size_t max_frame_bytes;
  int64_t failure_delay_ms;
  std::deque<Offer> all = {};
};

std::unique_ptr<ServerSession> begin_session(std::shared_ptr<Offers> offers);

}  // namespace tributary::sasl
