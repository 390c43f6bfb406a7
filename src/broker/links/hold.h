// Whether this cluster is held (link/hold.h), as far as this broker knows. The archive decides it. Any
// thread.
#pragma once
#include <string>
#include <utility>

#include "tributary/base/mutex.h"

namespace tributary::broker {

class Hold {
 public:
  // Empty: it is not held.
  std::string reason() const {
    const Lock lock(mutex_);
    return reason_;
  }
  // Returns whether that is news.
  bool set(const std::string& reason) {
    const Lock lock(mutex_);
    return std::exchange(reason_, reason) != reason;
  }

 private:
  mutable Mutex mutex_;
  std::string reason_ GUARDED_BY(mutex_);
};

}  // namespace tributary::broker
