// Background work must not delay the threads that serve clients, and clients must not delay heartbeats.
#pragma once

namespace tributary {

// Makes the calling thread nicer than the main thread, and lets it give way at once to threads that wake up.
// If the kernel refuses, the thread keeps its priority.
void lower_thread_priority(int niceness);
// The calling thread gets a CPU sooner when it wakes up, but no greater share of it. This needs no privilege.
void shorten_thread_wait();

}  // namespace tributary
