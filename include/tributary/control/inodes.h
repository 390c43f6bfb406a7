// Counts the inodes and the bytes that a broker has for partitions.
#pragma once
#include <cstdint>
#include <span>
#include <string>

#include "tributary/storage/file_system.h"

namespace tributary::control {

inline constexpr uint64_t kInodesOfPartition = 6;  // the directory and the files of an empty log

// Returns the free inodes and those of `partitions` logs. New partitions do not change the sum, so it can be
// used for a while. The directory with the most free inodes counts, because full ones may be cordoned.
uint64_t count_inodes(storage::FileSystem& fs, std::span<const std::string> directories, uint64_t partitions);

// Returns the sums of the bytes of these directories.
storage::SpaceInfo count_space(storage::FileSystem& fs, std::span<const std::string> directories);

}  // namespace tributary::control
