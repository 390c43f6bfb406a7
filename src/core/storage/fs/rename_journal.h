// Renames files and can take all the renames back. Single-threaded.
#pragma once
#include <string>
#include <utility>
#include <vector>

#include "tributary/storage/file_system.h"

namespace tributary::storage {

class RenameJournal {
 public:
  explicit RenameJournal(FileSystem& fs) : fs_(fs) {}

  Status rename(std::string from, std::string to) {
    TRIBUTARY_TRY(fs_.rename(from, to));
    done_.emplace_back(std::move(from), std::move(to));
    return {};
  }
  // Takes the renames back, the last one first. Stops at the first one that fails.
  Status undo() {
    for (; !done_.empty(); done_.pop_back())
      TRIBUTARY_TRY(fs_.rename(done_.back().second, done_.back().first));
    return {};
  }

 private:
  FileSystem& fs_;
  std::vector<std::pair<std::string, std::string>> done_;
};

}  // namespace tributary::storage
