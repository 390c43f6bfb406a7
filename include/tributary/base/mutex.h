// Locks that Clang checks (-Wthread-safety). Mark each member that a mutex protects with GUARDED_BY(mutex),
// and each function or lambda whose caller holds it with REQUIRES(mutex).
#pragma once
#include <condition_variable>
#include <mutex>

#ifdef __clang__
#define TRIBUTARY_LOCKING(...) __attribute__((__VA_ARGS__))
#else
#define TRIBUTARY_LOCKING(...)
#endif
#define GUARDED_BY(mutex) TRIBUTARY_LOCKING(guarded_by(mutex))
#define REQUIRES(...) TRIBUTARY_LOCKING(requires_capability(__VA_ARGS__))

namespace tributary {

class TRIBUTARY_LOCKING(capability("mutex")) Mutex {
 public:
  // If this returns true, hand the mutex to Lock(mutex, std::adopt_lock).
  bool try_lock() TRIBUTARY_LOCKING(try_acquire_capability(true)) { return mutex_.try_lock(); }

 private:
  friend class Lock;
  std::mutex mutex_;
};

class TRIBUTARY_LOCKING(scoped_lockable) Lock {
 public:
  explicit Lock(Mutex& mutex) TRIBUTARY_LOCKING(acquire_capability(mutex)) : lock_(mutex.mutex_) {}
  Lock(Mutex& mutex, std::adopt_lock_t held) REQUIRES(mutex) : lock_(mutex.mutex_, held) {}
  ~Lock() TRIBUTARY_LOCKING(release_capability()) = default;
  void unlock() TRIBUTARY_LOCKING(release_capability()) { lock_.unlock(); }
  void lock() TRIBUTARY_LOCKING(acquire_capability()) { lock_.lock(); }

 private:
  friend class ConditionVariable;
  std::unique_lock<std::mutex> lock_;
};

// Takes the arguments of std::condition_variable.
class ConditionVariable {
 public:
  void notify_one() { condition_.notify_one(); }
  void notify_all() { condition_.notify_all(); }
  void wait(Lock& lock, auto... rest) { condition_.wait(lock.lock_, rest...); }
  auto wait_for(Lock& lock, auto... rest) { return condition_.wait_for(lock.lock_, rest...); }
  auto wait_until(Lock& lock, auto... rest) { return condition_.wait_until(lock.lock_, rest...); }

 private:
  std::condition_variable condition_;
};

}  // namespace tributary
