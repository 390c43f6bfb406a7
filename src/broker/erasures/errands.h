// Runs calls that take time, and keeps their replies until the callers poll for them. Any thread.
#pragma once
#include "erasures/erasure_service.h"
#include "tributary/reports/erasures.h"

namespace tributary::broker {

using GoesOn = std::function<bool()>;  // false if nobody has polled for a minute, or if the broker stops

class Errands {
 public:
  explicit Errands(ErasureService& service) : service_(service), queue_(service.pool, 3) {}

  using Work = std::function<Result<reports::ErasureReply>(const GoesOn&)>;
  // Does nothing if the token is known: its caller has repeated the call.
  Result<reports::ErasureReply> begin(int64_t token, Work work);
  // Returns null if the token is not known.
  std::optional<Result<reports::ErasureReply>> poll(int64_t token);

 private:
  struct Errand {
    int64_t polled_ns = 0;
    std::optional<Result<reports::ErasureReply>> reply = {};
  };

  bool is_awaited(int64_t token);
  void forget_abandoned() REQUIRES(mutex_);

  ErasureService& service_;
  Mutex mutex_;
  std::map<int64_t, Errand> errands_ GUARDED_BY(mutex_);
  size_t unfinished_ GUARDED_BY(mutex_) = 0;
  TaskQueue queue_;
};

}  // namespace tributary::broker
