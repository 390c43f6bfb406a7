#include "memory_environment.h"

#include <stdexcept>

#include "tributary/group/metadata_hash.h"

namespace tributary::group {

void apply_records(StoredGroups& groups, const std::vector<Record>& records, ProducerId transaction,
                   int64_t order) {
  for (const Record& record : records) {
    const auto value = record.value ? std::optional<ByteView>(*record.value) : std::nullopt;
    const auto event = parse_record(record.key, value);
    if (!event) throw std::runtime_error(event.error().message);
    if (const auto* metadata = std::get_if<MetadataEvent>(&*event)) {
      groups[metadata->group].metadata = metadata->metadata;
    } else if (modern_type_of(record.key)) {
      StoredRecords& stored = groups[std::get<ForeignEvent>(*event).group].modern;
      stored.erase(std::string(as_text(record.key)));
      if (value) stored.emplace(as_text(record.key), as_text(*value));
    } else if (const auto* offset = std::get_if<OffsetEvent>(&*event)) {
      StoredGroup& group = groups[offset->group];
      if (offset->commit) {
        OffsetMap& offsets = transaction == kNoProducer ? group.offsets : group.pending_offsets[transaction];
        (offsets[offset->partition] = *offset->commit).order = order;
      } else {
        group.offsets.erase(offset->partition);
        for (auto& [producer, offsets] : group.pending_offsets) offsets.erase(offset->partition);
      }
    }
  }
  std::erase_if(groups, [](const auto& entry) { return !entry.second.exists(); });
}

void apply_marker(StoredGroups& groups, const wire::EndTxnMarker& marker) {
  for (auto& [id, group] : groups) {
    auto ended = group.pending_offsets.extract(marker.producer_id);
    if (!ended || !marker.commit) continue;
    for (auto& [partition, commit] : ended.mapped()) {
      if (group.offsets[partition].order <= commit.order) group.offsets[partition] = commit;
    }
  }
}

class MemoryEnvironment::MemoryTimer final : public Timer {
 public:
  MemoryTimer(const std::shared_ptr<Timers>& timers, Timers::key_type key) : timers_(timers), key_(key) {}
  MemoryTimer(const MemoryTimer&) = delete;
  MemoryTimer& operator=(const MemoryTimer&) = delete;
  ~MemoryTimer() override {
    if (const auto timers = timers_.lock()) timers->erase(key_);
  }

 private:
  std::weak_ptr<Timers> timers_;
  Timers::key_type key_;
};

std::unique_ptr<Timer> MemoryEnvironment::after(std::chrono::milliseconds delay,
                                                std::function<void()> action) {
  const Timers::key_type key{now_ms_ + std::max<int64_t>(delay.count(), 0), next_timer_++};
  timers_->emplace(key, std::move(action));
  return std::make_unique<MemoryTimer>(timers_, key);
}

int32_t MemoryEnvironment::partition_count(std::string_view topic) const {
  const auto found = topics.find(topic);
  return found == topics.end() ? 0 : found->second.partitions;
}

Uuid MemoryEnvironment::topic_id(std::string_view topic) const {
  const auto found = topics.find(topic);
  return found == topics.end() ? Uuid{} : found->second.id;
}

std::string_view MemoryEnvironment::topic_name(const Uuid& id) const {
  for (const auto& [name, topic] : topics) {
    if (topic.id == id) return name;
  }
  return {};
}

std::optional<int64_t> MemoryEnvironment::topic_hash(std::string_view topic) const {
  if (!topics.contains(topic)) return std::nullopt;
  return hash_topic(topic_id(topic), topic,
                    std::vector<std::vector<std::string_view>>(partition_count(topic)));
}

void MemoryEnvironment::for_each_topic(const std::function<void(std::string_view)>& visit) const {
  for (const auto& [name, topic] : topics) visit(name);
}

Uuid MemoryEnvironment::random_id() {
  Uuid id;
  store_be(id.bytes.data() + 8, ++next_id_);
  return id;
}

void MemoryEnvironment::add_topic(const std::string& name, int32_t partitions) {
  topics[name] = {random_id(), partitions};
  ++revision;
}

bool MemoryEnvironment::run_append() {
  if (pending.empty()) return false;
  Batch batch = std::move(pending.front());
  pending.pop_front();
  wire::ErrorCode result = wire::ErrorCode::kNone;
  if (!append_results.empty()) {
    result = append_results.front();
    append_results.pop_front();
  }
  if (result == wire::ErrorCode::kNone ||
      (keeps_failed && result == wire::ErrorCode::kNotEnoughReplicasAfterAppend)) {
    apply_records(view, batch.records, batch.transaction, std::ssize(log));
    if (batch.marker) apply_marker(view, *batch.marker);
    log.push_back(std::move(batch.records));
  }
  batch.done(result);
  return true;
}

bool MemoryEnvironment::run_load() {
  if (loads.empty()) return false;
  auto [stored, done] = std::move(loads.front());
  loads.pop_front();
  ++loads_done;
  if (failing_loads > 0) {
    --failing_loads;
    done(fail(Errc::kCorruption, "injected"));
    return true;
  }
  done(std::move(stored));
  return true;
}

bool MemoryEnvironment::run_command() {
  if (commands.empty()) return false;
  const auto [command, done] = std::move(commands.front());
  commands.pop_front();
  share::Outcome outcome;
  if (!command_results.empty()) {
    outcome.error = command_results.front();
    command_results.pop_front();
  }
  if (outcome.error == wire::ErrorCode::kNone) {
    if (command.verb == share::Verb::kDelete) {
      share_states.erase(command.key);
    } else if (share_states[command.key].state_epoch > command.state.state_epoch) {
      outcome.error = wire::ErrorCode::kFencedStateEpoch;
    } else {
      share_states[command.key] = command.state;
    }
  }
  done(std::move(outcome));
  return true;
}

void MemoryEnvironment::run() {
  while ((!hold_appends && run_append()) || (!hold_loads && run_load()) ||
         (!hold_commands && run_command())) {
  }
}

void MemoryEnvironment::advance(int64_t ms) {
  run();
  const int64_t until = now_ms_ + ms;
  while (!timers_->empty() && timers_->begin()->first.first <= until) {
    auto due = timers_->extract(timers_->begin());
    wall_ms_ += due.key().first - now_ms_;
    now_ms_ = due.key().first;
    due.mapped()();
    run();
  }
  wall_ms_ += until - now_ms_;
  now_ms_ = until;
}

}  // namespace tributary::group
