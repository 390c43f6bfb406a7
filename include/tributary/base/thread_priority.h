// Background work must not delay the threads that serve clients.
#pragma once

namespace tributary {

// Adds `niceness` to that of the calling thread, and lets it give way at once to threads that wake up. If the
// kernel refuses, the thread keeps its priority.
void lower_thread_priority(int niceness);

}  // namespace tributary
