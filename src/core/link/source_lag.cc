#include "tributary/link/source_lag.h"

namespace tributary::link {

namespace {
constexpr size_t kMostMarks = 64;
}

void SourceLag::note(Offset source_end, Offset next, int64_t now_ms) {
  refused_ms_ = INT64_MAX;
  const Offset stored = std::min(next_, next);
  next_ = next;
  while (!marks_.empty() && marks_.front().end <= stored) marks_.pop_front();
  if (source_end <= stored || (!marks_.empty() && source_end <= marks_.back().end)) return;
  // If the copy is far behind, the newest marks may be less exact.
  if (marks_.size() == kMostMarks) marks_.pop_back();
  marks_.push_back({source_end, now_ms});
}

int64_t SourceLag::milliseconds(int64_t now_ms) const {
  const auto unreached = std::ranges::upper_bound(marks_, next_, {}, &Mark::end);
  return now_ms - std::min(refused_ms_, unreached == marks_.end() ? now_ms : unreached->seen_ms);
}

}  // namespace tributary::link
