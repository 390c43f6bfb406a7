#include "tributary/link/caught_up.h"

namespace tributary::link {

void CaughtUp::reach_goal(Offset next) {
  if (!goal_ || next < goal_->end) return;
  read_ms_ = goal_->time_ms;
  goal_.reset();
}

void CaughtUp::note_answer(Offset source_end, Offset next, int64_t now_ms) {
  source_end_ = source_end;
  reach_goal(next);
  if (source_end < 0 || (goal_ && next < source_end)) return;
  goal_ = {source_end, now_ms};
  reach_goal(next);
}

void CaughtUp::note_fault() {
  source_end_ = -1;
  goal_.reset();
  read_ms_.reset();
}

std::optional<int64_t> CaughtUp::complete_until(const State& now) {
  note_answer(source_end_, now.next, now.heard_ms);
  if (uncommitted_ && uncommitted_->end <= now.committed_end) {
    complete_ms_ = uncommitted_->time_ms;
    uncommitted_.reset();
  }
  if (!read_ms_ || now.written_end < 0) return complete_ms_;
  if (now.written_end <= now.committed_end) {
    complete_ms_ = read_ms_;
  } else if (!uncommitted_) {
    uncommitted_ = {now.written_end, *read_ms_};
  }
  return complete_ms_;
}

}  // namespace tributary::link
