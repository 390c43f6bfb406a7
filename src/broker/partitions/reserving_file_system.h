// A file system that keeps a reserve in each of the node's directories (disk_reserve.h). It refuses records
// with kNoSpace before a disk is full. If another call finds no space, it gives up a part of the reserve and
// tries again. Any thread.
#pragma once
#include <deque>

#include "partitions/disk_reserve.h"
#include "tributary/config/values.h"

namespace tributary::broker {

class DiskReserves {
 public:
  // For log.dirs and metadata.log.dir, which need not exist yet.
  DiskReserves(std::unique_ptr<storage::FileSystem> below, const config::Values& values);

  // This object must outlive the result and its files.
  std::unique_ptr<storage::FileSystem> make_file_system();
  DiskReserve& of(std::string_view directory);  // one of those
  DiskReserve* find(std::string_view path);     // null if it is in none of the directories

 private:
  const std::unique_ptr<storage::FileSystem> below_;
  std::deque<DiskReserve> reserves_;
};

}  // namespace tributary::broker
