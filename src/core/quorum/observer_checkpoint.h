// The file observer-checkpoint beside an observer's copy of the metadata log. It says how much of the copy is
// committed. After the loss of all controllers that copy may be the last one, so no later start may cut it.
#pragma once
#include <memory>
#include <string>

#include "tributary/quorum/quorum.h"

namespace tributary::quorum {

class ObserverCheckpoint {
 public:
  // The log in `directory` ends at `end`. A file that cannot be read counts as missing.
  ObserverCheckpoint(storage::FileSystem& fs, const std::string& directory, Offset end);

  // The file is not synced, and a failed write is repeated with the next offset.
  void record(Offset high_watermark);
  // Fails if committed records would be lost if the log ended at `end`.
  Status check_cut(Offset end) const;

 private:
  storage::FileSystem& fs_;
  const std::string path_;
  std::unique_ptr<storage::File> file_;
  Offset committed_ = 0;
};

}  // namespace tributary::quorum
