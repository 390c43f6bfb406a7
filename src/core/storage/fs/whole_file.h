// Small files that are written at once.
#pragma once
#include <memory>
#include <string>

#include "tributary/storage/file_system.h"

namespace tributary::storage {

// Does not sync. A file that exists is emptied first, because a power cut could otherwise leave old bytes
// among the new ones. A new file is not truncated: ext4 would write it to the disk when it is closed, which
// takes minutes with many partitions.
Result<std::shared_ptr<File>> write_whole(FileSystem& fs, const std::string& path, ByteView content);

}  // namespace tributary::storage
