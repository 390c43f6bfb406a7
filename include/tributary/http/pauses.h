// The pauses between the attempts of one call: exponential back-off with full jitter, so that clients do not
// return all at once.
#pragma once
#include <atomic>
#include <chrono>

#include "tributary/base/random.h"
#include "tributary/http/connection.h"

namespace tributary::http {

class Pauses {
 public:
  // `cancelled` may be null.
  Pauses(Deadline deadline, const std::atomic<bool>* cancelled)
      : deadline_(deadline), cancelled_(cancelled) {}

  // Returns false at once if the next attempt would begin too late. Ends early if the client is cancelled.
  bool wait_after(const Error& failure, std::chrono::milliseconds at_least = {});
  // Why the attempts failed. One that the deadline has cut short tells less than the one before it.
  const Error& cause() const { return cause_; }

 private:
  const Deadline deadline_;
  const std::atomic<bool>* const cancelled_;
  Error cause_{Errc::kIo, ""};
  Random random_ = Random::from_system();
  std::chrono::milliseconds longest_{0};
};

}  // namespace tributary::http
