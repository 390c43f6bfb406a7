#include "sim/sim_world.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdio>

namespace tributary::sim {

void SimWorld::after(int64_t delay, Event event) {
  events_.emplace(now + std::max<int64_t>(delay, 0), std::move(event));
}

void SimWorld::check() {
  for (SimPart* part : parts_) part->check();
}

void SimWorld::turn() {
  ++now;
  while (!failed && !events_.empty() && events_.begin()->first <= now) {
    auto event = events_.extract(events_.begin());
    event.mapped()();
    ++events;
    check();
  }
  for (SimPart* part : parts_) part->live();
  check();
}

void SimWorld::fail(const std::string& why) {
  if (!failed) fmt::print(stderr, "seed {}: {}\n", seed_, why);
  failed = true;
}

void SimWorld::trace(const std::string& what) const {
  if (trace_level > 0) fmt::print(stderr, "{:6}  {}\n", now, what);
}

}  // namespace tributary::sim
