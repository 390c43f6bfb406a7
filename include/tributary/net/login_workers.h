// The threads that compute the handshakes and logins of one listener, so that these delay neither requests
// nor the clients of other listeners. Any thread.
//
// On a busy machine a thread of low priority waits seconds for each of its turns. So only a crowd of clients
// gets such threads; other nodes never do.
#pragma once
#include "tributary/base/mutex.h"
#include "tributary/net/executors.h"

namespace tributary::net {

class LoginWorkers {
 public:
  explicit LoginWorkers(size_t threads_for_crowds) : for_crowds_(threads_for_crowds) {}

  // Counts a client's login. Returns true if many have begun within a second.
  bool is_of_crowd(int64_t now_ns) {
    constexpr int kCrowd = 20;
    const Lock lock(mutex_);
    if (now_ns >= second_ends_ns_) {
      second_ends_ns_ = now_ns + 1'000'000'000;
      logins_ = 0;
    }
    return ++logins_ > kCrowd;
  }

  void post(bool of_crowd, Work step) {
    of_crowd ? post_at_low_priority(for_crowds_, std::move(step)) : net::post(prompt_, std::move(step));
  }

  void drop_handlers() {
    prompt_.drop_handlers();
    for_crowds_.drop_handlers();
  }

 private:
  WorkerPool prompt_{1};
  WorkerPool for_crowds_;
  Mutex mutex_;
  int64_t second_ends_ns_ GUARDED_BY(mutex_) = 0;
  int logins_ GUARDED_BY(mutex_) = 0;
};

}  // namespace tributary::net
