#include "links/gap_recorder.h"

namespace tributary::broker {

void GapRecorder::record(std::string key, const link::OffsetSpan& gap) {
  waiting_[std::move(key)] = gap;
  write();
}

void GapRecorder::write() {
  const control::ConfigMap* defaults = image_->find_config(control::ResourceType::kBroker, "");
  link::Plan plan;
  for (const auto& [key, gap] : waiting_) {
    link::MirrorGaps gaps;
    if (defaults != nullptr && defaults->contains(key))
      gaps = link::parse_mirror_gaps(defaults->at(key)).value_or(gaps);
    if (gaps.contains(gap)) continue;
    gaps.add(gap);
    plan.notes.emplace(key, to_json(gaps));
  }
  if (writer_.carry_out(std::move(plan), *image_)) waiting_.clear();
}

}  // namespace tributary::broker
