#include "groups/progress_watch.h"

namespace tributary::broker {

ProgressWatch::ProgressWatch(const ProgressWatch* before, TimestampMs now) : before_(before), now_(now) {}

void ProgressWatch::add(const std::string& topic, const LagOffsets::Committed& offset,
                        const std::optional<link::PartitionLag::Lag>& lag) {
  sum_ += static_cast<uint64_t>(offset.offset) + 1;
  if (lag && lag->records == 0) return;
  const reports::Standstill* known =
      before_ != nullptr && before_->standstill_ ? &*before_->standstill_ : nullptr;
  if (known != nullptr && known->partition == offset.partition && known->committed == offset.offset &&
      known->topic == topic && (!lag || lag->next == known->next)) {
    standstill_ = *known;
    standstill_->is_unread = offset.is_unread;
    age_ms_ = INT64_MAX;
  } else if (lag && (!standstill_ || lag->ms.value_or(0) > age_ms_)) {
    standstill_ = {topic, offset.partition, offset.offset, lag->next, now_, offset.is_unread};
    age_ms_ = lag->ms.value_or(0);
  }
}

void ProgressWatch::end_round() {
  if (before_ != nullptr) moved_ = before_->sum_ == sum_ ? before_->moved_ : now_;
  before_ = nullptr;
}

}  // namespace tributary::broker
