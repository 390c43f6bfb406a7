// Which partitions of a share group have a state in the share coordinator.
#include "share/share_group.h"

namespace tributary::group {

void ShareGroup::add_partitions_of(std::string_view topic, Slots& slots) const {
  const Uuid id = environment_.topic_id(topic);
  const int32_t count = environment_.partition_count(topic);
  for (int32_t partition = 0; partition < count; ++partition) slots.push_back({id, partition});
}

Slots ShareGroup::subscribed_partitions() const {
  Slots slots;
  for (const auto& [topic, readers] : topics_) add_partitions_of(topic, slots);
  return normalized(std::move(slots));
}

std::set<Uuid> ShareGroup::topics_with_state() const {
  std::set<Uuid> topics = deleting_;
  for (const Slot& slot : either(initializing_, initialized_)) topics.insert(slot.source);
  return topics;
}

// In a new topic, the leaders decide where the group starts. Partitions that were added later are read from
// their beginning, because all of their records are new to the group.
StateSteps ShareGroup::begin_initialization() {
  if (!lacks_states_ || retry_at_ms_ > environment_.monotonic_ms()) return {};
  std::map<Slot, Offset> starts;
  for (const Slot& slot : without(subscribed_partitions(), initialized_)) {
    const bool was_added = std::ranges::binary_search(initialized_, slot.source, {}, &Slot::source);
    starts.emplace(slot, was_added ? 0 : share::kUndecided);
  }
  return starts.empty() ? StateSteps() : begin_reset(starts);
}

// A topic succeeds as a whole. Otherwise the next attempt would take the rest for added partitions.
void ShareGroup::end_initialization(const StateSteps& steps) {
  std::set<Uuid> failed;
  for (const StateStep& step : steps) {
    if (step.outcome.error != ErrorCode::kNone && !step.has_found_state()) failed.insert(step.slot().source);
  }
  Slots done;
  for (const StateStep& step : steps) {
    if (!failed.contains(step.slot().source)) done.push_back(step.slot());
  }
  retry_at_ms_.reset();
  if (!failed.empty()) retry_at_ms_ = environment_.monotonic_ms() + kRetryPauseMs;
  note_initialized(done);
}

// Each attempt has a later epoch. So a command that arrives late cannot erase what was stored meanwhile, and
// the leaders of the partitions are fenced.
StateSteps ShareGroup::begin_reset(const std::map<Slot, Offset>& starts) {
  if (epoch_ <= state_epoch_) raise_epoch();
  state_epoch_ = epoch_;
  StateSteps steps;
  Slots slots;
  for (const auto& [slot, start] : starts) {
    steps.push_back({{share::Verb::kInitialize,
                      {std::string(id_), slot.source, slot.partition},
                      {.state_epoch = state_epoch_, .start = start}}});
    slots.push_back(slot);
    deleting_.erase(slot.source);
  }
  initializing_ = either(initializing_, without(slots, initialized_));
  write_states();
  return steps;
}

void ShareGroup::end_reset(const StateSteps& steps) {
  Slots done;
  for (const StateStep& step : steps) {
    if (step.outcome.error == ErrorCode::kNone) done.push_back(step.slot());
  }
  note_initialized(done);
}

// A topic may have been deleted meanwhile.
void ShareGroup::note_initialized(const Slots& slots) {
  const Slots fresh = both(slots, initializing_);
  if (fresh.empty()) return;
  initializing_ = without(initializing_, fresh);
  initialized_ = either(initialized_, fresh);
  write_states();
  assigned_at_ = 0;  // nobody has these partitions, so they do not wait for the interval between assignments
}

// The share coordinator itself removes the states of deleted topics.
StateSteps ShareGroup::begin_deletion(const std::set<Uuid>& topics) {
  Slots slots;
  for (const Uuid& topic : topics) add_partitions_of(environment_.topic_name(topic), slots);
  StateSteps steps;
  for (const Slot& slot : slots)
    steps.push_back({{share::Verb::kDelete, {std::string(id_), slot.source, slot.partition}}});
  drop_topics(topics);
  deleting_.insert(topics.begin(), topics.end());
  write_states();
  return steps;
}

void ShareGroup::end_deletion(const StateSteps& steps) {
  std::set<Uuid> done;
  for (const StateStep& step : steps) done.insert(step.slot().source);
  for (const StateStep& step : steps) {
    if (step.outcome.error != ErrorCode::kNone) done.erase(step.slot().source);
  }
  drop_topics(done);
  write_states();
}

void ShareGroup::forget_deleted_topics() {
  std::set<Uuid> deleted = topics_with_state();
  std::erase_if(deleted, [this](const Uuid& topic) { return !environment_.topic_name(topic).empty(); });
  if (deleted.empty()) return;
  drop_topics(deleted);
  write_states();
}

void ShareGroup::drop_topics(const std::set<Uuid>& topics) {
  for (Slots* slots : {&initializing_, &initialized_})
    std::erase_if(*slots, [&](const Slot& slot) { return topics.contains(slot.source); });
  for (const Uuid& topic : topics) deleting_.erase(topic);
}

}  // namespace tributary::group
