// Reads a part of another replica's log as a consumer does, to prove that the records can be copied from
// there. A damaged replica does this before it truncates its own log. It stores nothing. The check ends with
// kDone, or with kStop and the reason.
#pragma once
#include "tributary/replica/fetch_target.h"
#include "tributary/storage/log.h"

namespace tributary::replica {

class CopyCheck final : public FetchTarget {
 public:
  struct Range {
    Offset from = 0;
    Offset to = 0;
    bool covers(Offset begin, Offset end) const { return from <= begin && end <= to; }
  };

  // `own` must outlive this object. It is known to have no records in `absent`.
  CopyCheck(const storage::Log& own, Range wanted, Range absent)
      : own_(own), left_(wanted), absent_(absent) {}

  FetchAction begin() const override { return {}; }
  FetchPosition position() const override { return {left_.from, kNoLeaderEpoch, kNoLeaderEpoch, -1}; }
  FetchAction on_answer(const wire::FetchResponse::PartitionData& answer) override;

  // True if this replica may have records that the other one lacks.
  bool differs() const { return differs_; }

 private:
  void compare(const wire::BatchView& batch);

  const storage::Log& own_;
  Range left_;
  Range absent_;
  bool differs_ = false;
};

}  // namespace tributary::replica
