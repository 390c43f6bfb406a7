// Compares a log that is being opened with what the checkpoints and its own files say that it should have.
// Used once, on any thread.
#pragma once
#include "log/leftovers.h"
#include "log/log_impl.h"
#include "segment/compacted_segments.h"

namespace tributary::storage {

class LossCheck {
 public:
  // Takes the directory as it was found. `options` must outlive this object.
  LossCheck(const LogOptions& options, const Leftovers& found);

  // Takes the leader epochs as their file has them, before the recovery adapts them to the segments.
  void note_epochs(const LeaderEpochCache& epochs);
  // Sets the loss of the opened log. An earlier finding stays until the replica has the records again.
  Status finish(Log::Impl& log);

 private:
  Result<std::optional<LogLoss>> find(const Log::Impl& log);
  std::optional<Offset> expected_start(const Log::Impl& log) const;
  bool may_be_retention(Offset first_base) const;
  Result<std::optional<LogLoss>> find_gap_between_segments(const Log::Impl& log);
  Result<Offset> first_missing_after(const Log::Impl& log, const Segment& segment, Offset next);
  LogLoss loss_of(LogLoss::Kind kind, Offset from, Offset to) const;

  const LogOptions& options_;
  const bool had_loss_file_;
  const bool had_segments_;
  const bool had_compacted_file_;
  const bool was_changing_;
  const std::vector<Offset> orphans_;
  const std::vector<uint64_t> deleted_;
  const std::vector<Offset> deleted_bases_;
  CompactedSegments recorded_;   // as the file has them
  CompactedSegments compacted_;  // as they are
  std::optional<Offset> first_epoch_start_;
  Offset last_epoch_start_ = 0;
};

}  // namespace tributary::storage
