#include "observer_checkpoint.h"

#include <fmt/format.h>

#include "voter_checkpoint.h"

namespace tributary::quorum {

ObserverCheckpoint::ObserverCheckpoint(storage::FileSystem& fs, const std::string& directory, Offset end)
    : fs_(fs), path_(directory + "/observer-checkpoint") {
  const std::string bytes = storage::read_file(fs_, path_).value_or("");
  if (const auto read = decode_voter_checkpoint(as_bytes(bytes)))
    committed_ = std::min(read->end.offset, end);
}

void ObserverCheckpoint::record(Offset high_watermark) {
  if (high_watermark <= committed_) return;
  committed_ = high_watermark;
  if (!file_) file_ = fs_.open(path_, storage::OpenMode::kCreate).value_or(nullptr);
  VoterCheckpoint checkpoint;
  checkpoint.end.offset = committed_;
  const VoterCheckpointBytes bytes = encode_voter_checkpoint(checkpoint);
  const ByteView whole(bytes);
  if (file_ && !file_->write_at(0, {&whole, 1})) file_.reset();
}

Status ObserverCheckpoint::check_cut(Offset end) const {
  if (end >= committed_) return {};
  return fail(
      Errc::kCorruption,
      fmt::format(
          "the active controller is missing committed metadata that this broker has, offsets {} to {}; the "
          "controllers have probably lost their disks. To keep the topics, rebuild the quorum on a broker "
          "(docs/operate/recovery.md). To discard them, delete {} and start this broker again",
          end, committed_ - 1, path_));
}

}  // namespace tributary::quorum
