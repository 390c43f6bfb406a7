// Decides whether a voter still has the log that it has promised to have. Raft relies on that: a voter that
// forgets records could help to elect a leader without them.
//
// Two witnesses can show a loss. The node's own checkpoint notices deleted or cut files, and knows where the
// log ended. The node then votes as if it still had that log. The other voters notice a whole disk that was
// rolled back, but know only a lower bound. Then the node's vote counts only if all voters agree, so that the
// winner has the longest log that exists. In both cases the node is no candidate until it has copied the log
// again.
//
// The checkpoint also notices that it is a copy. That may be a complete one or an old backup. So the node may
// be a candidate, but its vote counts only if all voters agree.
#pragma once
#include <memory>

#include "voter_checkpoint.h"

namespace tributary::quorum {

// Raft's order of logs: the last epoch decides, then the length.
inline bool is_behind(const OffsetAndEpoch& one, const OffsetAndEpoch& other) {
  return std::pair{one.epoch, one.offset} < std::pair{other.epoch, other.offset};
}

class LogProof {
 public:
  LogProof(storage::FileSystem& fs, std::string log_dir, const Uuid& directory_id);

  // Call this before the log is opened, because that creates missing files.
  Status read();
  // Compares the log that was opened with what it should be.
  void check(const OffsetAndEpoch& end);

  bool has_loss() const { return has_loss_; }
  bool knows_former_end() const { return !checkpoint_.end_unknown; }
  bool is_copy() const { return is_copy_; }
  // False if the node may have forgotten records and votes, and does not know which.
  bool knows_its_past() const { return knows_former_end() && !is_copy_; }
  // Says what is missing, for the operator. Empty without a loss.
  std::string describe_loss(Offset end) const;
  // Returns true if a log that ends at `end` lacks records that this node or its owner is known to have had.
  bool lacks_records(const Uuid& owner, const OffsetAndEpoch& end) const;
  bool had_other_voters() const { return checkpoint_.stored.size() > 1; }
  LeaderEpoch last_epoch() const { return checkpoint_.epoch; }

  // ---- what the voters have stored

  void set_voters(const std::vector<Voter>& voters);
  void note_stored(const Uuid& voter, Offset offset);
  // Takes the offsets that another voter knows. This node's log ends at `end`.
  void learn(ByteView offsets, Offset end);
  // The same for others. The view is valid as long as this object.
  ByteView offsets() { return encode_stored_offsets(checkpoint_.stored, buffer_); }

  // ---- changes of the log

  // The log is synced up to `end`. The checkpoint is not synced: after a power cut it may promise less.
  Status record(LeaderEpoch epoch, const OffsetAndEpoch& end);
  // Fails if records from `offset` on were committed. Then a loss on another voter has gone unnoticed, and
  // this log may be the last one that has them.
  Status check_truncation(Offset offset) const;
  // Call this before the log is truncated, so that a crash does not make that look like a loss.
  Status allow_truncation();
  // The node has everything that a leader has committed.
  void caught_up() { has_loss_ = is_copy_ = checkpoint_.end_unknown = false; }
  Status sync();

 private:
  Result<bool> has_lost_all_segments() const;
  Status write();

  storage::FileSystem& fs_;
  const std::string log_dir_;
  VoterCheckpoint checkpoint_;
  std::optional<VoterCheckpoint> written_;
  std::unique_ptr<storage::File> file_;
  bool has_loss_ = false;  // as long as it is true, checkpoint_.end is the former end
  bool is_copy_ = false;
  uint64_t file_id_ = 0;
  StoredOffsetsBuffer buffer_{};
};

}  // namespace tributary::quorum
