#include "snapshot_download.h"

#include <fmt/format.h>

#include "snapshot_writer.h"
#include "tributary/base/assert.h"

namespace tributary::quorum {

std::string SnapshotDownload::path() const { return directory_ + "/" + snapshot_name(id_); }

Result<SnapshotDownload> SnapshotDownload::begin(storage::FileSystem& fs, const std::string& directory,
                                                 OffsetAndEpoch id) {
  SnapshotDownload download(fs, directory, id);
  const std::string part = download.path() + std::string(kPartSuffix);
  TRIBUTARY_ASSIGN(download.file_, fs.open(part, storage::OpenMode::kCreate));
  TRIBUTARY_TRY(download.file_->truncate(0));
  return download;
}

Result<bool> SnapshotDownload::take(uint64_t position, uint64_t size, ByteView chunk) {
  const bool follows = position == position_ && !chunk.empty() && chunk.size() <= size - position;
  if (!follows || (size_ != 0 && size != size_)) {
    return fail(Errc::kCorruption,
                fmt::format("the controller sent snapshot {} from byte {} of {}, expected byte {} of {}",
                            snapshot_name(id_), position, size, position_, size_));
  }
  size_ = size;
  TRIBUTARY_TRY(file_->write_at(position_, std::span(&chunk, 1)));
  position_ += chunk.size();
  if (position_ < size_) return false;
  TRIBUTARY_TRY(finish());
  return true;
}

Status SnapshotDownload::finish() {
  TRIBUTARY_ASSERT(position_ == size_);
  TRIBUTARY_TRY(file_->sync());
  TRIBUTARY_TRY(fs_->rename(path() + std::string(kPartSuffix), path()));
  return fs_->sync_directory(directory_);
}

}  // namespace tributary::quorum
