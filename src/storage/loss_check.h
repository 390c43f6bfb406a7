// Compares a log that is being opened with what the checkpoints and its own files say that it should have.
// Used once, on any thread.
#pragma once
#include "leftovers.h"
#include "log_impl.h"

namespace tributary::storage {

class LossCheck {
 public:
  // Takes the directory as it was found. `options` must outlive this object.
  LossCheck(const LogOptions& options, const Leftovers& found);

  // Takes the leader epochs as their file has them, before the recovery adapts them to the segments.
  void note_epochs(const LeaderEpochCache& epochs);
  // Sets the loss of the opened log. An earlier finding stays until the replica has the records again.
  Status finish(Log::Impl& log) const;

 private:
  Result<std::optional<LogLoss>> find(const Log::Impl& log) const;
  std::optional<Offset> expected_start(const Log::Impl& log) const;
  Result<std::optional<LogLoss>> find_gap_between_segments(const Log::Impl& log) const;
  LogLoss loss_of(LogLoss::Kind kind, Offset from, Offset to) const;

  const LogOptions& options_;
  const bool had_loss_file_;
  const bool had_segments_;
  const bool was_changing_;
  const std::vector<Offset> orphans_;
  std::optional<Offset> first_epoch_start_;
  Offset last_epoch_start_ = 0;
};

}  // namespace tributary::storage
