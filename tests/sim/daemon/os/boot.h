// Turns the calling process into a simulated world.
#pragma once
#include "scheduler.h"

namespace tributary::sim::os {

// The caller becomes the first process on `machine`. From now on stdout and stderr are those of the calling
// thread's process, and a call that would wait in the real kernel ends the program with its name. The real
// descriptor 2 gets the cause of a crash.
void boot(Machine& machine, uint64_t seed);

}  // namespace tributary::sim::os
