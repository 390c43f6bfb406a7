// Cleans up what interrupted deletions and cleanings left in a partition directory.
#pragma once
#include <string>
#include <vector>

#include "tributary/storage/file_system.h"

namespace tributary::storage {

struct Leftovers {
  std::vector<std::string> remaining;  // the names of the files that stay
  bool was_changing = false;           // retention or the cleaner was removing segments
  std::vector<Offset> orphans;         // base offsets of indexes without a log, ascending
  std::vector<uint64_t> deleted;       // file ids of the *.log.deleted files
  std::vector<Offset> deleted_bases;   // and their base offsets, ascending
};

// Removes *.deleted and *.cleaned files, finishes swaps that can be finished, and removes indexes without a
// log.
Result<Leftovers> clear_leftovers(FileSystem& fs, const std::string& directory);

}  // namespace tributary::storage
