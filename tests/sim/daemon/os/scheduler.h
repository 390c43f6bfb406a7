// Machines, their processes and their threads, in virtual time. One thread runs at a time, and the seed
// chooses the next. When all of them wait, the time jumps to the next deadline.
#pragma once
#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "stack.h"
#include "tributary/base/random.h"

namespace tributary::sim::os {

using Nanos = int64_t;
inline constexpr Nanos kMicrosecond = 1000, kMillisecond = 1000 * kMicrosecond, kSecond = 1000 * kMillisecond;
inline constexpr Nanos kMinute = 60 * kSecond, kHour = 60 * kMinute, kNever = INT64_MAX;

class Resource;
struct Process;

struct Machine {
  std::string name;
  uint32_t address = 0;
  int site = 0;
  bool has_power = true;
  Nanos wall_offset = 0, monotonic_offset = 0;  // its clocks at the start of the run
  Nanos turn_cost = 0;  // of a slow machine: the mean time between two turns of its threads
  Nanos busy_until = 0;
  Nanos wake_delay = 0;       // of a machine with other work: the longest wait of a thread that wakes up
  bool is_throttled = false;  // its threads run only in the first 10 of every 100 ms
  Nanos network_delay = 0;    // beyond the usual
};

struct Thread {
  Process& process;
  Stack stack;
  uint64_t id = 0;
  std::function<void()> work = {};
  bool is_waiting = false, has_ended = false;
  bool has_slept = false, has_low_priority = false;
  int locks = 0;
  uint64_t readings = 0;  // of clocks, since it last waited
};

struct Process {
  Machine& machine;
  std::string name;
  int id = 0;
  std::optional<int> exit_code = {};  // negated signal if it was killed
  bool is_paused = false;
  std::vector<Thread*> paused_threads = {};
  std::deque<int> signals = {};
  std::vector<std::shared_ptr<Resource>> descriptors = {};
  std::string input = {}, output = {}, errors = {};

  bool runs() const { return !exit_code; }
};

// Makes the caller the first thread.
void begin(Machine& machine, uint64_t seed);
Thread* current_thread();  // null before begin()
inline Process& current_process() { return current_thread()->process; }
Thread& thread_with_id(uint64_t id);

// The source of all chance below the scenario.
Random& chance();
inline Nanos between(Nanos least, Nanos most) {
  return least + static_cast<Nanos>(chance().below(static_cast<uint64_t>(most - least) + 1));
}

// ---- time

Nanos now();
inline Nanos after(Nanos time) { return time >= kNever - now() ? kNever : now() + time; }
// As now(), for the programs. It takes a little time, and more in a thread that spins.
Nanos read_clock();
// `action` must not wait.
void at(Nanos time, std::function<void()> action);
void sleep(Nanos time);

// ---- threads

Thread& start_thread(Process& process, std::function<void()> work);
void join(Thread& thread);
// Others may run now, unless the caller holds a lock. So a killed thread keeps no lock that machines share.
void may_yield();
void yield();
// Waits for wake() on this object. Returns false at the deadline.
bool wait(const void* object, Nanos deadline = kNever);
// Returns how many threads it has woken.
int wake(const void* object, int at_most = INT32_MAX);

// ---- processes

Process& start_process(Machine& machine, std::string name, std::function<int()> main);
// Returns false if it still runs at the deadline.
bool wait_for_end(Process& process, Nanos deadline = kNever);
// Its threads never run again. Does not return if the caller is one of them.
void kill(Process& process);
void send_signal(Process& process, int number);
void pause(Process& process);
void resume(Process& process);

// ---- the trace: a hash of all that has happened

void trace(uint64_t value);
inline void trace(std::string_view bytes) { trace(std::hash<std::string_view>()(bytes)); }
uint64_t trace_hash();
uint64_t turns();

}  // namespace tributary::sim::os
