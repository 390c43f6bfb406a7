// When the allocator returns freed memory to the kernel.
#pragma once

namespace tributary {

// Lets each thread keep up to 16 MiB. Responses take some megabytes. By default free() returns that much at
// once, and large fetches spend half of their CPU time on getting new pages and clearing them.
void keep_freed_memory();

// Returns what the calling thread has kept because of keep_freed_memory(). A background thread calls it
// before it waits, because otherwise the process grows until each of these threads has had a large job.
void release_freed_memory();

// Returns the freed memory between live blocks, if release_freed_memory() was called since the last time.
// This locks the heaps of all threads in turn. So it must be rare, and the caller must not have a low
// priority: all threads would wait while it has no CPU.
void release_gaps_in_heaps();

}  // namespace tributary
