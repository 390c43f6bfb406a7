// Tells a log directory from a copy of its files. A copy that was taken while the broker ran is consistent
// with its own checkpoints, so nothing else shows that it may lack records. Any thread.
#pragma once
#include <string>

#include "tributary/storage/file_system.h"

namespace tributary::storage {

// Returns false for a directory that was never marked, or whose mark cannot be read.
bool is_copied_directory(FileSystem& fs, const std::string& log_dir);
// From now on the directory is the original. Writes nothing if it is already.
Status mark_as_original(FileSystem& fs, const std::string& log_dir);

}  // namespace tributary::storage
