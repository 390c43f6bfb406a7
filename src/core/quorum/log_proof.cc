#include "log_proof.h"

#include <fmt/format.h>

#include <algorithm>

#include "quorum_state.h"

namespace tributary::quorum {

LogProof::LogProof(storage::FileSystem& fs, std::string log_dir, const Uuid& directory_id)
    : fs_(fs), log_dir_(std::move(log_dir)) {
  checkpoint_.directory_id = directory_id;
}

Status LogProof::read() {
  TRIBUTARY_ASSIGN(written_, read_voter_checkpoint(fs_, log_dir_, checkpoint_.directory_id));
  if (written_) {
    checkpoint_ = *written_;
    TRIBUTARY_ASSIGN(file_id_, fs_.file_id(voter_checkpoint_path(log_dir_)));
    is_copy_ = file_id_ != checkpoint_.file_id;
    return {};
  }
  TRIBUTARY_ASSIGN(checkpoint_.end_unknown, has_lost_all_segments());
  return {};
}

// Apache Kafka and version 0.1 write no checkpoint. But a node that has known a leader has usually had a
// segment.
Result<bool> LogProof::has_lost_all_segments() const {
  if (fs_.exists(voter_checkpoint_path(log_dir_))) return false;  // a power cut has torn it
  const std::string directory = fmt::format("{}/{}", log_dir_, kMetadataDirectory);
  const auto state = read_quorum_state(fs_, directory);
  if (!state || state->leader == kNoNode) return false;
  TRIBUTARY_ASSIGN(const auto files, fs_.list(directory));
  return std::ranges::none_of(files, [](const auto& file) { return file.name.ends_with(".log"); });
}

void LogProof::check(const OffsetAndEpoch& end) {
  has_loss_ = checkpoint_.end_unknown || is_behind(end, checkpoint_.end);
}

std::string LogProof::describe_loss(Offset end) const {
  if (!has_loss_) return "";
  const std::string begin =
      fmt::format("the metadata log {}/{} ends at offset {}", log_dir_, kMetadataDirectory, end);
  if (knows_former_end()) {
    return fmt::format("{}, but this node had synced it up to {}: files were deleted, truncated or replaced",
                       begin, checkpoint_.end.offset);
  }
  return begin + ", but it was longer: files were deleted, or the disk was restored from an older copy";
}

bool LogProof::lacks_records(const Uuid& owner, const OffsetAndEpoch& end) const {
  const auto stored = checkpoint_.stored.find(owner);
  if (stored != checkpoint_.stored.end() && end.offset < stored->second) return true;
  return has_loss_ && is_behind(end, checkpoint_.end);
}

// A log that has lost records may name voters of the past.
void LogProof::set_voters(const std::vector<Voter>& voters) {
  if (has_loss_) return;
  std::erase_if(checkpoint_.stored, [&](const auto& stored) {
    return std::ranges::find(voters, stored.first, &Voter::directory_id) == voters.end();
  });
  for (const Voter& voter : voters) checkpoint_.stored.try_emplace(voter.directory_id, 0);
}

void LogProof::note_stored(const Uuid& voter, Offset offset) {
  const auto stored = checkpoint_.stored.find(voter);
  if (stored != checkpoint_.stored.end()) stored->second = std::max(stored->second, offset);
}

void LogProof::learn(ByteView offsets, Offset end) {
  for (const auto& [voter, offset] : decode_stored_offsets(offsets)) {
    // After a rollback this log may have other records below that offset, which were never committed.
    if (voter != checkpoint_.directory_id) {
      note_stored(voter, offset);
    } else if (offset > std::max(end, checkpoint_.end.offset)) {
      has_loss_ = checkpoint_.end_unknown = true;
    }
  }
}

Status LogProof::record(LeaderEpoch epoch, const OffsetAndEpoch& end) {
  if (knows_former_end() && !is_behind(end, checkpoint_.end)) has_loss_ = false;
  if (!has_loss_) checkpoint_.end = end;
  // A power cut may tear a write, and the checkpoint is all that is left of the lost records.
  if (has_loss_ && written_ && written_->end_unknown == checkpoint_.end_unknown) return {};
  checkpoint_.epoch = epoch;
  // A power cut must not make the node a copy again.
  const bool was_copy = written_ && written_->file_id != file_id_;
  const Status written = was_copy ? sync() : write();
  return written || written.error().code == Errc::kNoSpace ? Status{} : written;
}

Status LogProof::check_truncation(Offset offset) const {
  const auto own = checkpoint_.stored.find(checkpoint_.directory_id);
  if (has_loss_ || own == checkpoint_.stored.end() || offset >= own->second) return {};
  return fail(Errc::kCorruption,
              fmt::format("the active controller is missing committed metadata that this node has, offsets "
                          "{} to {}; a controller's disk was probably rolled back. This node may also have "
                          "the only copy of acknowledged records. To keep both, rebuild the quorum here "
                          "(docs/operate/recovery.md). To discard them, delete {} and start this node again",
                          offset, own->second - 1, voter_checkpoint_path(log_dir_)));
}

Status LogProof::allow_truncation() {
  if (has_loss_) return {};
  checkpoint_.end = {};
  return written_ ? sync() : Status{};
}

Status LogProof::sync() {
  TRIBUTARY_TRY(write());
  return file_ ? file_->sync() : Status{};
}

// A copy stays as it is. If a power cut tore it, nothing would show that it is one.
Status LogProof::write() {
  if (is_copy_) return {};
  if (!file_) {
    const std::string path = voter_checkpoint_path(log_dir_);
    TRIBUTARY_ASSIGN(auto file, fs_.open(path, storage::OpenMode::kCreate));
    TRIBUTARY_ASSIGN(file_id_, fs_.file_id(path));
    if (!written_) TRIBUTARY_TRY(fs_.sync_directory(log_dir_));
    file_ = std::move(file);
  }
  checkpoint_.file_id = file_id_;
  if (written_ == checkpoint_) return {};
  const VoterCheckpointBytes bytes = encode_voter_checkpoint(checkpoint_);
  const ByteView whole(bytes);
  TRIBUTARY_TRY(file_->write_at(0, {&whole, 1}));
  written_ = checkpoint_;
  return {};
}

}  // namespace tributary::quorum
