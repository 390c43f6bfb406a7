// Fetches a snapshot from the leader in chunks (KIP-630) and writes it to NAME.part. The file gets its final
// name once it is complete and synced.
#pragma once
#include <memory>
#include <string>

#include "tributary/quorum/quorum.h"
#include "tributary/storage/file_system.h"

namespace tributary::quorum {

class SnapshotDownload {
 public:
  static Result<SnapshotDownload> begin(storage::FileSystem& fs, const std::string& directory,
                                        OffsetAndEpoch id);

  const OffsetAndEpoch& id() const { return id_; }
  uint64_t position() const { return position_; }
  // Takes the next chunk. Returns true once the file is complete and has its final name, and kCorruption if
  // this is not the chunk that comes next.
  Result<bool> take(uint64_t position, uint64_t size, ByteView chunk);

 private:
  SnapshotDownload(storage::FileSystem& fs, std::string directory, OffsetAndEpoch id)
      : fs_(&fs), directory_(std::move(directory)), id_(id) {}
  std::string path() const;
  Status finish();

  storage::FileSystem* fs_;
  std::string directory_;
  OffsetAndEpoch id_;
  std::shared_ptr<storage::File> file_;
  uint64_t position_ = 0;
  uint64_t size_ = 0;  // 0 until the first chunk
};

}  // namespace tributary::quorum
