#include "tributary/link/source_lag.h"

namespace tributary::link {

namespace {
constexpr size_t kMostMarks = 64;
}

void SourceLag::note(Offset source_end, Offset next, int64_t now_ms) {
  refused_ms_ = INT64_MAX;
  note_progress(next);
  if (source_end <= next || (!marks_.empty() && source_end <= marks_.back().end)) return;
  // If the copy is far behind, the newest marks may be less exact.
  if (marks_.size() == kMostMarks) marks_.pop_back();
  marks_.push_back({source_end, now_ms});
}

void SourceLag::note_progress(Offset next) {
  while (!marks_.empty() && marks_.front().end <= next) marks_.pop_front();
}

}  // namespace tributary::link
