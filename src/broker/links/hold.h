// Whether this cluster is held (link/hold.h), as far as this broker knows. The archive decides it. Any
// thread.
#pragma once
#include <mutex>
#include <string>
#include <utility>

namespace tributary::broker {

class Hold {
 public:
  // Empty: it is not held.
  std::string reason() const {
    const std::lock_guard lock(mutex_);
    return reason_;
  }
  // Returns whether that is news.
  bool set(const std::string& reason) {
    const std::lock_guard lock(mutex_);
    return std::exchange(reason_, reason) != reason;
  }

 private:
  mutable std::mutex mutex_;
  std::string reason_;
};

}  // namespace tributary::broker
