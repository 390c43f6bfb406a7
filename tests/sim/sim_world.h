// What everything in a simulation shares: one seed, one clock, what is on its way, and whether all is well.
// One thread.
#pragma once
#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <vector>

#include "tributary/base/random.h"

namespace tributary::sim {

// What lives in it: a cluster or a quorum.
class SimPart {
 public:
  virtual ~SimPart() = default;
  virtual void live() = 0;   // a millisecond
  virtual void check() = 0;  // after each event: what must always hold
};

class SimWorld {
 public:
  using Event = std::function<void()>;

  SimWorld(uint64_t seed, int trace) : trace_level(trace), random(seed), seed_(seed) {}

  // It outlives the last turn; those added first are asked first.
  void add(SimPart& part) { parts_.push_back(&part); }
  void after(int64_t delay, Event event);
  void turn();  // a millisecond: what is due, then what comes by chance
  void check();
  void fail(const std::string& why);
  void trace(const std::string& what) const;

  const int trace_level;  // 2: fetches, too
  Random random;
  int64_t now = 1000;
  bool healing = false;  // no faults any more
  bool failed = false;
  uint64_t events = 0;

 private:
  const uint64_t seed_;
  std::vector<SimPart*> parts_;
  std::multimap<int64_t, Event> events_;
};

}  // namespace tributary::sim
