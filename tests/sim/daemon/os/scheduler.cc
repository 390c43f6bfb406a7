#include "scheduler.h"

#include <cerrno>
#include <csignal>
#include <map>
#include <unordered_map>

#include "descriptors.h"
#include "real.h"
#include "tributary/base/assert.h"

namespace tributary::sim::os {
namespace {

constexpr Nanos kReadingCost = 200, kTurnCost = 2 * kMicrosecond;
constexpr uint64_t kReadingsOfASpin = 2000;
constexpr Nanos kSpinCost = 500 * kMicrosecond;
constexpr Nanos kLongestPreemption = 20 * kMillisecond;
constexpr Nanos kThrottlePeriod = 100 * kMillisecond;
constexpr int kWaitsOfLowPriority = 10;

using Timers = std::map<std::pair<Nanos, uint64_t>, std::function<void()>>;

struct Scheduler {
  explicit Scheduler(uint64_t seed) : random(seed) {}

  Random random;
  // Each run has its own idea of how often threads lose the CPU.
  const uint64_t yields_one_in = uint64_t{4} << random.below(6);
  const uint64_t preempts_one_in = uint64_t{64} << random.below(8);
  Nanos now = 0;
  uint64_t hash = 0, turns = 0, timers_set = 0;
  Timers timers;
  std::deque<Process> processes;
  std::deque<Thread> threads;
  std::vector<Thread*> ready;
  std::unordered_map<const void*, std::vector<Thread*>>
      waiters;  // never iterated: addresses differ between runs
};

Scheduler* scheduler = nullptr;
thread_local Thread* self = nullptr;
Thread* arriving = nullptr;  // tells a new thread who it is

void make_ready(Thread& thread) {
  thread.is_waiting = false;
  scheduler->ready.push_back(&thread);
}

void run_due_timers() {
  Timers& timers = scheduler->timers;
  while (!timers.empty() && timers.begin()->first.first <= scheduler->now)
    timers.extract(timers.begin()).mapped()();
}

Nanos next_turn_of(Thread& thread) {
  const Machine& machine = thread.process.machine;
  if (std::exchange(thread.has_slept, false) && machine.wake_delay > 0 && chance().one_in(2))
    return after(between(0, machine.wake_delay) * (thread.has_low_priority ? kWaitsOfLowPriority : 1));
  const Nanos phase = (now() + machine.monotonic_offset) % kThrottlePeriod;
  const bool is_held = machine.is_throttled && phase >= kThrottlePeriod / 10;
  return std::max(machine.busy_until, is_held ? after(kThrottlePeriod - phase) : 0);
}

// Returns false if the thread has to wait for its machine.
bool gets_cpu(Thread& thread) {
  Process& process = thread.process;
  Machine& machine = process.machine;
  if (!process.runs()) return false;
  if (process.is_paused) {
    process.paused_threads.push_back(&thread);
    return false;
  }
  if (const Nanos turn = next_turn_of(thread); turn > now()) {
    at(turn, [&thread] { make_ready(thread); });
    return false;
  }
  if (machine.turn_cost > 0) machine.busy_until = after(between(0, 2 * machine.turn_cost));
  return true;
}

Thread& choose_next() {
  std::vector<Thread*>& ready = scheduler->ready;
  for (;;) {
    run_due_timers();
    if (ready.empty()) {
      TRIBUTARY_ASSERT(!scheduler->timers.empty(), "all threads wait for each other");
      scheduler->now = scheduler->timers.begin()->first.first;
      continue;
    }
    if (ready.size() > 1) std::swap(ready[chance().next() % ready.size()], ready.back());
    Thread& next = *ready.back();
    ready.pop_back();
    if (gets_cpu(next)) return next;
  }
}

void run_others() {
  const int error = errno;
  Thread& next = choose_next();
  scheduler->now += kTurnCost;
  ++scheduler->turns;
  trace(next.id + static_cast<uint64_t>(now()));
  arriving = &next;
  if (&next != self) self->stack.switch_to(next.stack);
  errno = error;
}

// A thread's thread_local variables are not destroyed.
void run_thread() {
  self = arriving;
  std::exchange(self->work, nullptr)();
  self->has_ended = true;
  wake(self);
  run_others();
}

void end(Process& process, int code) {
  if (!process.runs()) return;
  process.exit_code = code;
  close_all(process);
  wake(&process);
  if (&process == &current_process()) run_others();
}

Process& new_process(Machine& machine, std::string name) {
  const int id = 100 + static_cast<int>(scheduler->processes.size());
  return scheduler->processes.emplace_back(Process{machine, std::move(name), id});
}

}  // namespace

void begin(Machine& machine, uint64_t seed) {
  scheduler = new Scheduler(seed);
  self = &scheduler->threads.emplace_back(Thread{new_process(machine, machine.name), Stack(), 1});
}

UNINSTRUMENTED Thread* current_thread() { return self; }
Thread& thread_with_id(uint64_t id) { return scheduler->threads.at(id - 1); }
Random& chance() { return scheduler->random; }
Nanos now() { return scheduler->now; }

Nanos read_clock() {
  scheduler->now += kReadingCost;
  if (++self->readings < kReadingsOfASpin) return now();
  if (self->locks > 0) return scheduler->now += kSpinCost / 100;
  const uint64_t readings = self->readings;
  sleep(kSpinCost);
  self->readings = readings;
  return now();
}

void at(Nanos time, std::function<void()> action) {
  scheduler->timers.emplace(std::pair(time, ++scheduler->timers_set), std::move(action));
}

void sleep(Nanos time) {
  const char nothing = 0;
  wait(&nothing, after(time));
}

Thread& start_thread(Process& process, std::function<void()> work) {
  const uint64_t id = scheduler->threads.size() + 1;
  Thread& thread = scheduler->threads.emplace_back(Thread{process, Stack(run_thread), id, std::move(work)});
  make_ready(thread);
  return thread;
}

void join(Thread& thread) {
  while (!thread.has_ended) wait(&thread);
}

void may_yield() {
  if (self == nullptr || self->locks > 0 || chance().next() % scheduler->yields_one_in != 0) return;
  chance().one_in(scheduler->preempts_one_in) ? sleep(between(0, kLongestPreemption)) : yield();
}

void yield() {
  make_ready(*self);
  run_others();
}

bool wait(const void* object, Nanos deadline) {
  if (deadline <= now()) {
    yield();
    return false;
  }
  Thread& thread = *self;
  bool is_late = false;
  scheduler->waiters[object].push_back(&thread);
  const auto give_up = [&thread, &is_late] {
    if (!thread.is_waiting) return;
    is_late = true;
    make_ready(thread);
  };
  const std::pair timer(deadline, ++scheduler->timers_set);
  if (deadline != kNever) scheduler->timers.emplace(timer, give_up);
  if (deadline - now() > kSpinCost / 10) thread.readings = 0;
  thread.is_waiting = thread.has_slept = true;
  run_others();
  if (!is_late) {
    if (deadline != kNever) scheduler->timers.erase(timer);
    return true;
  }
  const auto found = scheduler->waiters.find(object);
  if (found != scheduler->waiters.end() && std::erase(found->second, &thread) > 0 && found->second.empty())
    scheduler->waiters.erase(found);
  return false;
}

int wake(const void* object, int at_most) {
  if (scheduler == nullptr) return 0;
  const auto found = scheduler->waiters.find(object);
  if (found == scheduler->waiters.end()) return 0;
  std::vector<Thread*>& threads = found->second;
  int woken = 0;
  auto next = threads.begin();
  for (; next != threads.end() && woken < at_most; ++next) {
    if (!(*next)->is_waiting || !(*next)->process.runs()) continue;
    make_ready(**next);
    ++woken;
  }
  threads.erase(threads.begin(), next);
  if (threads.empty()) scheduler->waiters.erase(found);
  return woken;
}

Process& start_process(Machine& machine, std::string name, std::function<int()> main) {
  Process& process = new_process(machine, std::move(name));
  start_thread(process, [&process, main = std::move(main)] { end(process, main()); });
  return process;
}

bool wait_for_end(Process& process, Nanos deadline) {
  while (process.runs() && wait(&process, deadline)) {
  }
  return !process.runs();
}

void kill(Process& process) { end(process, -SIGKILL); }

void send_signal(Process& process, int number) {
  process.signals.push_back(number);
  wake(&process.signals);
}

void pause(Process& process) { process.is_paused = true; }

void resume(Process& process) {
  process.is_paused = false;
  for (Thread* thread : std::exchange(process.paused_threads, {})) make_ready(*thread);
}

void trace(uint64_t value) {
  scheduler->hash = (scheduler->hash ^ value) * 0x9e3779b97f4a7c15 + (scheduler->hash >> 29);
}
uint64_t trace_hash() { return scheduler->hash; }
uint64_t turns() { return scheduler->turns; }

}  // namespace tributary::sim::os
