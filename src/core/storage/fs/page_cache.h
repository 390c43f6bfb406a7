// Asks the kernel which parts of a file are in the page cache.
#pragma once
#include "tributary/storage/file_system.h"

namespace tributary::storage {

// Finds out how to ask. Call it once before other threads run; it starts child processes.
void probe_page_cache();
Residency residency_of(int descriptor, uint64_t position, uint64_t size);
// Includes the whole first page, but not the last one if the range ends inside it.
void drop_pages(int descriptor, uint64_t position, uint64_t size);

}  // namespace tributary::storage
