// Reads and writes small files. One that is written appears whole or not at all.
#pragma once
#include <sys/types.h>

#include <filesystem>
#include <string_view>

#include "tributary/base/descriptor.h"
#include "tributary/base/result.h"

namespace tributary {

inline constexpr mode_t kPrivateMode = 0600, kPublicMode = 0644;

Result<std::string> read_whole(const std::string& path);

// Creates the directory if it is missing, and waits until no other process has its lock.
Result<Descriptor> lock_directory(const std::filesystem::path& directory);

// Needs a lock that covers the file's directory. A replaced file keeps its owner, who can thus still read it.
Status write_whole(const std::filesystem::path& path, std::string_view text, mode_t mode);

}  // namespace tributary
