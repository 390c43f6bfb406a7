// Finds and erases records in the files of a log directory, whether or not a log has them open. Calls block.
#pragma once
#include "tributary/storage/cleaner.h"

namespace tributary::storage {

struct PartitionFolder {
  enum class Kind : uint8_t {
    kLog,
    kFuture,   // a copy that is to replace the log
    kLeaving,  // the broker is going to delete it
    kStray,    // nothing opens it
  };
  std::string path;
  std::string topic;  // a long name is cut, unless the kind is kLog
  int32_t partition = 0;
  Kind kind = Kind::kLog;

  bool may_be_of(std::string_view name) const;
};
// Returns all folders of a log directory that may have records.
Result<std::vector<PartitionFolder>> partition_folders(FileSystem& fs, const std::string& directory);

struct SiftedFile {
  std::string path;
  Offset base = 0;
  bool is_segment = true;  // and not a file that is being deleted or written by the cleaner
};
// Returns the files in which `sift` finds something below `until`. The log may change meanwhile.
Result<std::vector<SiftedFile>> search_folder(FileSystem& fs, const std::string& folder, Offset until,
                                              const SiftBatch& sift);

// For a file in a stray folder. Deletes its indexes, which whoever opens it builds again.
Status erase_in_file(FileSystem& fs, const SiftedFile& file, const SiftBatch& sift);

}  // namespace tributary::storage
