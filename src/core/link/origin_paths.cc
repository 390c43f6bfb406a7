#include "tributary/link/origin_paths.h"

namespace tributary::link {

void OriginPaths::note(const wire::BatchView& control) {
  const auto position = decode_position(control);
  ranges_.clear();
  if (!position || !*position) return;
  epoch_ = control.leader_epoch();
  begin_ = control.next_offset();
  Offset end = begin_;
  for (const SourcePosition& source : (*position)->sources) {
    end += source.kept_count();
    if (source.kept.empty()) continue;
    ranges_.push_back({end, {}});
    if (source.origins.size() == 1 && source.origins.front() == kReplayOrigin) continue;
    ranges_.back().clusters = source.origins;
    ranges_.back().clusters.push_back(source.source.cluster_id);
  }
}

// Compaction or a filter may have changed the batch, but its offsets stay the same. If another batch replaced
// it after a truncation, that batch has another leader epoch.
std::vector<OriginPaths::Range> OriginPaths::of(const wire::BatchView& data) const {
  std::vector<Range> ranges{{data.next_offset(), {}}};
  const bool spoken_of = !ranges_.empty() && data.base_offset() == begin_ &&
                         data.last_offset() == ranges_.back().end - 1 && data.leader_epoch() == epoch_;
  if (spoken_of) ranges = ranges_;
  for (Range& range : ranges) range.clusters.insert(range.clusters.end(), before_.begin(), before_.end());
  return ranges;
}

}  // namespace tributary::link
