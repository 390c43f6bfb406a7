// Whether this cluster is held (link/hold.h), as far as this broker knows. The archive decides it. Any
// thread.
#pragma once
#include <string>
#include <utility>

#include "tributary/base/mutex.h"
#include "tributary/link/hold.h"

namespace tributary::broker {

class Hold {
 public:
  link::HoldState state() const {
    const Lock lock(mutex_);
    return state_;
  }
  // Empty: it is not held.
  std::string reason() const { return state().reason; }
  // Returns whether that is news.
  bool set(const link::HoldState& state) {
    const Lock lock(mutex_);
    return std::exchange(state_, state) != state;
  }

 private:
  mutable Mutex mutex_;
  link::HoldState state_ GUARDED_BY(mutex_);
};

}  // namespace tributary::broker
