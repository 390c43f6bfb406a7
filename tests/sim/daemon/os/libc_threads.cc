// Threads, locks and clocks of the C library. The shared libraries bind to these definitions, too.
#include <linux/futex.h>
#include <pthread.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <threads.h>
#include <unistd.h>

#include <cerrno>
#include <cstdarg>
#include <cstring>

#include "real.h"
#include "scheduler.h"
#include "tributary/base/assert.h"

using namespace tributary::sim::os;

namespace {

// ---- clocks

Nanos offset_of(clockid_t clock) {
  const Machine& machine = current_process().machine;
  return clock == CLOCK_REALTIME || clock == CLOCK_REALTIME_COARSE ? machine.wall_offset
                                                                   : machine.monotonic_offset;
}

Nanos length_of(const timespec& time) {
  return time.tv_sec >= kNever / kSecond - 1 ? kNever : time.tv_sec * kSecond + time.tv_nsec;
}

Nanos deadline_of(clockid_t clock, const timespec* time) {
  return time == nullptr || length_of(*time) == kNever ? kNever : length_of(*time) - offset_of(clock);
}

// ---- locks. They keep their state in the C library's structs, which begin as zeros.

void count_lock(int change) {
  if (Thread* thread = current_thread()) thread->locks += change;
}

int own_number() { return current_thread() == nullptr ? 1 : static_cast<int>(current_thread()->id); }

bool try_lock(pthread_mutex_t* mutex) {
  auto& state = mutex->__data;
  const bool is_own = state.__owner == own_number() && state.__kind == PTHREAD_MUTEX_RECURSIVE;
  if (state.__count > 0 && !is_own) return false;
  state.__owner = own_number();
  ++state.__count;
  count_lock(1);
  return true;
}

int lock(pthread_mutex_t* mutex) {
  while (!try_lock(mutex)) {
    mutex->__data.__lock = 1;  // somebody waits
    wait(mutex);
  }
  return 0;
}

int unlock(pthread_mutex_t* mutex) {
  auto& state = mutex->__data;
  TRIBUTARY_ASSERT(state.__count > 0, "a mutex that is not locked is unlocked");
  count_lock(-1);
  if (--state.__count == 0 && std::exchange(state.__lock, 0) != 0) wake(mutex);
  return 0;
}

int init(pthread_mutex_t* mutex, int kind) {
  *mutex = {};
  mutex->__data.__kind = kind;
  return 0;
}

clockid_t& clock_of(pthread_cond_t* condition) { return *reinterpret_cast<clockid_t*>(condition); }

bool wait_for(const void* condition, pthread_mutex_t* mutex, Nanos deadline) {
  unlock(mutex);
  const bool woken = wait(condition, deadline);
  lock(mutex);
  return woken;
}

int signal_some(const void* condition, int at_most) {
  wake(condition, at_most);
  return 0;
}

// `state` is 0 at first, 1 while one thread does the work, and 2 afterwards. Returns true for that thread.
template <typename State>
bool begin_once(State& state) {
  while (state == 1) wait(&state);
  if (state == 2) return false;
  state = 1;
  count_lock(1);
  return true;
}

template <typename State>
void end_once(State& state, bool is_done) {
  state = is_done ? 2 : 0;
  count_lock(-1);
  wake(&state);
}

pthread_mutex_t* posix(mtx_t* mutex) { return reinterpret_cast<pthread_mutex_t*>(mutex); }

long futex(int* word, int operation, int value, const timespec* time) {
  const int command = operation & FUTEX_CMD_MASK;
  if (command == FUTEX_WAKE || command == FUTEX_WAKE_BITSET) return wake(word, value);
  TRIBUTARY_ASSERT(command == FUTEX_WAIT || command == FUTEX_WAIT_BITSET,
                   "this use of futex is not modelled");
  Nanos deadline =
      deadline_of((operation & FUTEX_CLOCK_REALTIME) != 0 ? CLOCK_REALTIME : CLOCK_MONOTONIC, time);
  if (command == FUTEX_WAIT && time != nullptr) deadline = after(length_of(*time));
  const bool has_changed = *word != value;
  if (!has_changed && wait(word, deadline)) return 0;
  errno = has_changed ? EAGAIN : ETIMEDOUT;
  return -1;
}

}  // namespace

extern "C" {

UNINSTRUMENTED int clock_gettime(clockid_t clock, timespec* time) {
  if (current_thread() == nullptr)
    return static_cast<int>(real_syscall(SYS_clock_gettime, clock, reinterpret_cast<long>(time)));
  const Nanos nanos = read_clock() + offset_of(clock);
  *time = {nanos / kSecond, nanos % kSecond};
  return 0;
}
int gettimeofday(timeval* time, void*) {
  timespec exact{};
  clock_gettime(CLOCK_REALTIME, &exact);
  *time = {exact.tv_sec, exact.tv_nsec / kMicrosecond};
  return 0;
}
time_t time(time_t* seconds) {
  timespec exact{};
  clock_gettime(CLOCK_REALTIME, &exact);
  if (seconds != nullptr) *seconds = exact.tv_sec;
  return exact.tv_sec;
}
int timespec_get(timespec* time, int base) { return clock_gettime(CLOCK_REALTIME, time) + base; }
int nanosleep(const timespec* time, timespec*) {
  tributary::sim::os::sleep(length_of(*time));
  return 0;
}
int usleep(useconds_t time) {
  tributary::sim::os::sleep(time * kMicrosecond);
  return 0;
}

// A handle is a number and no address: librdkafka seeds its jitter with it.
UNINSTRUMENTED pthread_t pthread_self() {
  const Thread* thread = current_thread();
  return thread != nullptr ? thread->id : reinterpret_cast<pthread_t>(__builtin_thread_pointer());
}
int pthread_create(pthread_t* handle, const pthread_attr_t*, void* (*work)(void*), void* argument) {
  *handle = start_thread(current_process(), [=] { work(argument); }).id;
  return 0;
}
int pthread_join(pthread_t handle, void** result) {
  join(thread_with_id(handle));
  if (result != nullptr) *result = nullptr;
  return 0;
}
int pthread_detach(pthread_t) { return 0; }
int pthread_setname_np(pthread_t, const char*) { return 0; }
int sched_yield() {
  read_clock();
  yield();
  return 0;
}

int pthread_mutex_init(pthread_mutex_t* mutex, const pthread_mutexattr_t* attributes) {
  int kind = PTHREAD_MUTEX_NORMAL;
  if (attributes != nullptr) pthread_mutexattr_gettype(attributes, &kind);
  return init(mutex, kind);
}
int pthread_mutex_destroy(pthread_mutex_t*) { return 0; }
int pthread_mutex_lock(pthread_mutex_t* mutex) {
  may_yield();
  return lock(mutex);
}
int pthread_mutex_trylock(pthread_mutex_t* mutex) { return try_lock(mutex) ? 0 : EBUSY; }
int pthread_mutex_unlock(pthread_mutex_t* mutex) { return unlock(mutex); }

int pthread_cond_init(pthread_cond_t* condition, const pthread_condattr_t* attributes) {
  *condition = {};
  return attributes == nullptr ? 0 : pthread_condattr_getclock(attributes, &clock_of(condition));
}
int pthread_cond_destroy(pthread_cond_t*) { return 0; }
int pthread_cond_signal(pthread_cond_t* condition) { return signal_some(condition, 1); }
int pthread_cond_broadcast(pthread_cond_t* condition) { return signal_some(condition, INT32_MAX); }
int pthread_cond_clockwait(pthread_cond_t* condition, pthread_mutex_t* mutex, clockid_t clock,
                           const timespec* time) {
  return wait_for(condition, mutex, deadline_of(clock, time)) ? 0 : ETIMEDOUT;
}
int pthread_cond_timedwait(pthread_cond_t* condition, pthread_mutex_t* mutex, const timespec* time) {
  return pthread_cond_clockwait(condition, mutex, clock_of(condition), time);
}
int pthread_cond_wait(pthread_cond_t* condition, pthread_mutex_t* mutex) {
  return wait_for(condition, mutex, kNever) ? 0 : EINVAL;
}

// Nobody yields here, because how often OpenSSL locks depends on addresses.
int pthread_rwlock_init(pthread_rwlock_t* lock, const pthread_rwlockattr_t*) {
  *lock = {};
  return 0;
}
int pthread_rwlock_destroy(pthread_rwlock_t*) { return 0; }
int pthread_rwlock_rdlock(pthread_rwlock_t* lock) {
  for (; lock->__data.__writers > 0; wait(lock)) lock->__data.__flags = 1;
  ++lock->__data.__readers;
  count_lock(1);
  return 0;
}
int pthread_rwlock_wrlock(pthread_rwlock_t* lock) {
  for (; lock->__data.__writers + lock->__data.__readers > 0; wait(lock)) lock->__data.__flags = 1;
  ++lock->__data.__writers;
  count_lock(1);
  return 0;
}
int pthread_rwlock_unlock(pthread_rwlock_t* lock) {
  --(lock->__data.__writers > 0 ? lock->__data.__writers : lock->__data.__readers);
  count_lock(-1);
  if (std::exchange(lock->__data.__flags, 0) != 0) wake(lock);
  return 0;
}

int pthread_once(pthread_once_t* state, void (*work)()) {
  if (!begin_once(*state)) return 0;
  work();
  end_once(*state, true);
  return 0;
}

// For static variables in functions. The compiler's own code reads the first byte.
int __cxa_guard_acquire(uint8_t* guard) { return guard[0] == 0 && begin_once(guard[1]) ? 1 : 0; }
void __cxa_guard_abort(uint8_t* guard) { end_once(guard[1], false); }
void __cxa_guard_release(uint8_t* guard) {
  guard[0] = 1;
  end_once(guard[1], true);
}

// ---- the same in the words of C11, for librdkafka

int thrd_create(thrd_t* handle, thrd_start_t work, void* argument) {
  *handle = start_thread(current_process(), [=] { work(argument); }).id;
  return thrd_success;
}
int thrd_join(thrd_t handle, int* result) {
  if (result != nullptr) *result = 0;
  return pthread_join(handle, nullptr);
}
thrd_t thrd_current() { return pthread_self(); }
void call_once(once_flag* state, void (*work)()) { pthread_once(&state->__data, work); }
int mtx_init(mtx_t* mutex, int type) {
  return init(posix(mutex), (type & mtx_recursive) != 0 ? PTHREAD_MUTEX_RECURSIVE : PTHREAD_MUTEX_NORMAL);
}
void mtx_destroy(mtx_t*) {}
// Nobody yields here, or seeds would find the races of librdkafka: after a change of leader, a batch can
// overtake one that is just being queued for a retry.
int mtx_lock(mtx_t* mutex) { return lock(posix(mutex)); }
int mtx_unlock(mtx_t* mutex) { return unlock(posix(mutex)); }
int cnd_init(cnd_t*) { return thrd_success; }
void cnd_destroy(cnd_t*) {}
int cnd_signal(cnd_t* condition) { return signal_some(condition, 1); }
int cnd_broadcast(cnd_t* condition) { return signal_some(condition, INT32_MAX); }
int cnd_timedwait(cnd_t* condition, mtx_t* mutex, const timespec* time) {
  return wait_for(condition, posix(mutex), deadline_of(CLOCK_REALTIME, time)) ? thrd_success : thrd_timedout;
}
int cnd_wait(cnd_t* condition, mtx_t* mutex) {
  return wait_for(condition, posix(mutex), kNever) ? thrd_success : thrd_error;
}

// Futures wait through it.
long syscall(long number, ...) {
  if (number == SYS_gettid) return own_number();
  if (number == SYS_ioprio_set) return 0;
  if (number != SYS_futex && number != SYS_sched_setattr) {
    errno = ENOSYS;
    return -1;
  }
  va_list arguments;
  va_start(arguments, number);
  if (number == SYS_sched_setattr) {
    constexpr size_t kNiceness = 4;  // in struct sched_attr
    static_cast<void>(va_arg(arguments, int));
    current_thread()->has_low_priority = va_arg(arguments, const int32_t*)[kNiceness] > 0;
    va_end(arguments);
    return 0;
  }
  int* word = va_arg(arguments, int*);
  const int operation = va_arg(arguments, int), value = va_arg(arguments, int);
  const auto* time = va_arg(arguments, const timespec*);
  va_end(arguments);
  return futex(word, operation, value, time);
}

}  // extern "C"
