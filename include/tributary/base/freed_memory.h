// When the allocator returns freed memory to the kernel.
#pragma once

namespace tributary {

// Lets each thread keep up to 16 MiB. Responses take some megabytes. By default free() returns that much at
// once, and large fetches spend half of their CPU time on getting new pages and clearing them.
void keep_freed_memory();

// Returns what the calling thread has kept because of keep_freed_memory(). A background thread calls it
// before it waits, because otherwise the process grows until each of these threads has had a large job.
void release_freed_memory();

}  // namespace tributary
