#include "links/gap_recorder.h"

namespace tributary::broker {
namespace {

// A dead letter soon is the only copy of its record, and has the timestamp and the size of that.
link::Plan::NewTopic dead_letter_topic_named(const std::string& name) {
  return {name,
          1,
          {{"cleanup.policy", "delete"},
           {"retention.ms", "-1"},
           {"retention.bytes", "-1"},
           {"max.message.bytes", "67108864"}}};
}

}  // namespace

void GapRecorder::follow(control::ImagePtr image) {
  image_ = std::move(image);
  std::erase_if(unchecked_,
                [this](const auto& one) { return stored(one.first).unchecked.offset == one.second.offset; });
}

link::MirrorGaps GapRecorder::stored(const std::string& key) const {
  const control::ConfigMap* defaults = image_->find_config(control::ResourceType::kBroker, "");
  if (defaults == nullptr || !defaults->contains(key)) return {};
  return link::parse_mirror_gaps(defaults->at(key)).value_or(link::MirrorGaps{});
}

void GapRecorder::record(std::string key, const link::OffsetSpan& gap) {
  waiting_[std::move(key)] = gap;
  write();
}

// An idle source has nothing to compare at each connection. That is reported once.
void GapRecorder::record_unchecked(std::string key, const link::MirrorGaps::Unchecked& unchecked) {
  if (stored(key).unchecked.offset == unchecked.offset) return;
  unchecked_[std::move(key)] = unchecked;
  write();
}

void GapRecorder::create_dead_letter_topic(std::string name) {
  topics_.insert(std::move(name));
  write();
}

void GapRecorder::write() {
  std::map<std::string, link::MirrorGaps> changed;
  const auto change = [&](const std::string& key) -> link::MirrorGaps& {
    return changed.try_emplace(key, stored(key)).first->second;
  };
  for (const auto& [key, gap] : waiting_)
    if (!stored(key).contains(gap)) change(key).add(gap);
  for (const auto& [key, unchecked] : unchecked_) change(key).unchecked = unchecked;
  link::Plan plan;
  for (const auto& [key, gaps] : changed) plan.notes.emplace(key, to_json(gaps));
  for (const std::string& name : topics_)
    if (!image_->find_topic(name)) plan.topics.push_back(dead_letter_topic_named(name));
  if (!writer_.carry_out(std::move(plan), *image_)) return;
  waiting_.clear();
  topics_.clear();
}

}  // namespace tributary::broker
