#include "archive/shard_archive.h"

#include <algorithm>

#include "archive/archive_state.h"
#include "archive/archiver.h"
#include "archive/departed_topics.h"
#include "archive/hourly_writer.h"
#include "groups/offsets_topic.h"
#include "links/shard_links.h"
#include "tributary/archive/succession.h"
#include "tributary/control/current_settings.h"
#include "tributary/control/topic_names.h"

namespace tributary::broker {

namespace {
constexpr std::string_view kTopics = "tributary.archive.topics";
constexpr std::string_view kHourlyTopics = "tributary.archive.hourly.topics";
constexpr std::string_view kInterval = "tributary.archive.interval.ms";
constexpr uint64_t kMostAhead = uint64_t{2} << 30;  // bytes that a restore has written and the archive lacks
constexpr std::chrono::milliseconds kUsualListing{10'000};  // the store answers new leaders within it
constexpr std::string_view kRate = "remote.log.manager.copy.max.bytes.per.second";

std::vector<std::string> patterns_in(std::string_view list) {
  std::vector<std::string> patterns;
  while (!list.empty()) {
    const std::string_view one = list.substr(0, list.find(','));
    if (!one.empty()) patterns.emplace_back(one);
    list.remove_prefix(std::min(list.size(), one.size() + 1));
  }
  return patterns;
}

archive::LogEnd end_of(const storage::Log& log) {
  return {log.end_offset(), log.epoch_for_offset(log.end_offset() - 1)};
}

// Returns the timestamp of the plan's first batch. May wait for the disk.
Result<TimestampMs> first_timestamp(storage::ReadPlan& plan) {
  TRIBUTARY_ASSIGN(const size_t size, plan.size(storage::ReadMode::kBlocking));
  std::vector<uint8_t> bytes(size);
  TRIBUTARY_TRY(plan.execute(bytes, storage::ReadMode::kBlocking));
  return wire::BatchView::parse(bytes).map(&wire::BatchView::max_timestamp);
}
}  // namespace

bool TopicChoice::set(std::string_view setting, std::string patterns) {
  if (patterns_ && text_ == patterns) return false;
  text_ = std::move(patterns);
  auto compiled = NamePatterns::compile(patterns_in(text_));
  if (compiled) {
    patterns_ = std::move(*compiled);
  } else {
    spdlog::error("{}: {}; the topics stay as they were", setting, compiled.error().message);
  }
  return compiled.has_value();
}

void ShardArchive::on_image(const control::ImagePtr& before, const control::ImagePtr& now) {
  if (!shard_.context<ArchiveContext>().archiver) return;
  reconfigure(*now);
  if (shard_.index() == 0) shard_.context<ArchiveContext>().departed_topics->note_change();
  shard_.context<ArchiveContext>().archive_state->note_change();
  const auto defaults_of = [](const control::ImagePtr& of) {
    return of ? of->find_config(control::ResourceType::kBroker, "") : nullptr;
  };
  // Revisions share what did not change.
  if (defaults_of(before) != defaults_of(now))
    shard_.for_each_partition([this](replica::Partition& partition) { restore(partition); });
}

void ShardArchive::reconfigure(const control::Image& image) {
  const ArchiveContext& context = shard_.context<ArchiveContext>();
  if (!context.archiver) return;
  const int64_t most = shard_.values().get_long("tributary.archive.max.waiting.bytes");
  most_waiting_ = most < 0 ? UINT64_MAX : static_cast<uint64_t>(most);
  context.archiver->set_rate(control::broker_number(image, shard_.values(), context.node_id, kRate));
  const auto text = [&](std::string_view name) {
    return control::broker_text(image, shard_.values(), context.node_id, name);
  };
  const bool is_new = stored_.set(kTopics, text(kTopics));
  if (!hourly_.set(kHourlyTopics, text(kHourlyTopics)) && !is_new) return;
  shard_.for_each_partition([this](replica::Partition& partition) { follow(partition); });
}

bool ShardArchive::is_wanted(const replica::Partition& partition) const {
  const std::string& topic = partition.name().topic;
  if (!partition.is_leader() || (control::is_internal_topic(topic) && topic != kOffsetsTopic)) return false;
  return partition.log().config().remote_storage || is_backed_up(topic);
}

void ShardArchive::on_removing(replica::Partition& partition) {
  partitions_.erase(key_of(partition));
  restores_.erase(key_of(partition));
}

void ShardArchive::stop() {
  partitions_.clear();
  restores_.clear();
  old_records_.stop();
}

void ShardArchive::restore(replica::Partition& partition) {
  const link::MirrorTopic* source = shard_.links().mirror_of(partition.name().topic);
  const bool is_wanted = partition.is_leader() && source != nullptr && source->link == link::kArchiveLink &&
                         source->state == link::MirrorTopicState::kPromoting;
  if (!is_wanted) {
    restores_.erase(key_of(partition));
  } else {
    restores_.try_emplace(key_of(partition), shard_, partition, *source);
  }
}

// A leader that stays begins anew as well: its log may have been truncated for the new epoch.
void ShardArchive::on_role(replica::Partition& partition) {
  if (!shard_.context<ArchiveContext>().archiver) return;
  on_removing(partition);
  restore(partition);
  follow(partition);
}

void ShardArchive::on_config(replica::Partition& partition) {
  const ArchiveContext& context = shard_.context<ArchiveContext>();
  if (!context.archiver) return;
  follow(partition);
  old_records_.on_config(partition);
  if (partition.name().partition == 0)
    context.archive_state->note_manifest(partition.topic_id(), manifest_of(partition));
}

void ShardArchive::follow(replica::Partition& partition) {
  const auto held = partitions_.find(key_of(partition));
  if (!is_wanted(partition)) {
    partitions_.erase(key_of(partition));
  } else if (held == partitions_.end() || held->second->is_hourly != hourly_.has(partition.name().topic)) {
    begin(partition);
  }
}

void ShardArchive::begin(replica::Partition& partition) {
  Held& held = *(partitions_[key_of(partition)] = std::make_unique<Held>());
  held.observer = this;
  held.partition = &partition;
  held.term = ++terms_;
  held.seen_bytes = partition.bytes_for(held);
  partition.add_hook(held);
  const storage::Log& log = partition.log();
  held.begun = log.start_offset();
  held.is_clean = is_cleanly_elected(partition);
  held.pending_since_ns = shard_.now_ns();
  look_at_end(held);
  held.is_hourly = hourly_.has(partition.name().topic);
  // Hourly files may be missing of records that are only in the archive.
  const bool is_new = log.end_offset() == 0 || !held.is_hourly;
  if (log.start_offset() == log.end_offset() && is_new) {
    set_next(held, log.end_offset());
  } else {
    held.pending_bytes = log.size_bytes();
    submit(held);
    find_age_later(held);
  }
}

// Most partitions turn out to be archived, and then their logs need not be read.
void ShardArchive::find_age_later(const Held& held) {
  of_unknown_age_.push_back(place_of(held));
  if (of_unknown_age_.size() > 1) return;
  const std::chrono::milliseconds interval{shard_.values().get_long(kInterval)};
  age_timer_ = shard_.timers().after(std::min(interval, kUsualListing), [this] {
    for (const ArchivePlace& place : std::exchange(of_unknown_age_, {})) {
      if (const Held* one = find(place); one != nullptr && !one->next) find_age(*one);
    }
  });
}

// Only their timestamps tell how long records have waited for earlier leaders. Until the store says what it
// has, the whole log counts.
void ShardArchive::find_age(const Held& held) {
  const storage::Log& log = held.partition->log();
  const Offset from = std::max(held.next.value_or(0), log.start_offset());
  if (from >= log.end_offset()) return;
  auto plan = log.plan_read({from, 1, storage::Isolation::kLogEnd, true}, held.partition->high_watermark());
  if (!plan) return;
  net::post(shard_.context().disk_pool,
            [this, plan = std::move(*plan), place = place_of(held), next = held.next]() mutable {
              const TimestampMs time = first_timestamp(plan).value_or(kNoTimestamp);
              if (time > 0) shard_.post([this, place, next, time] { take_age(place, next, time); });
            });
}

void ShardArchive::take_age(const ArchivePlace& place, std::optional<Offset> next, TimestampMs oldest) {
  Held* held = find(place);
  const int64_t age_ms = shard_.context().clock.wall_ms() - oldest;
  if (held == nullptr || held->next != next || age_ms <= 0) return;
  held->pending_since_ns = std::min(held->pending_since_ns, shard_.now_ns() - age_ms * 1'000'000);
}

// Retention waits for it.
void ShardArchive::set_next(Held& held, Offset next) {
  held.next = next;
  held.is_over_limit = false;
  if (next >= held.seen.end) {
    held.complete = held.seen.time;
    held.pending_since_ns = std::max(held.pending_since_ns, held.seen.ns);
    look_at_end(held);
  }
  held.partition->set_archived_end(next);
  shard_.context<ArchiveContext>().archive_state->note_change();
}

void ShardArchive::look_at_end(Held& held) {
  held.seen = {shard_.context().clock.wall_ms(), shard_.now_ns(), held.partition->log().end_offset()};
}

void ShardArchive::skip_until(replica::Partition& partition, Offset offset) {
  const auto next = next_of(partition);
  const auto held = partitions_.find(key_of(partition));
  if (held != partitions_.end()) held->second->begun = std::max(held->second->begun, offset);
  if (next && *next < offset) set_next(*held->second, offset);
  partition.set_archived_end(std::max(offset, next.value_or(0)));
}

// The operator would rather lose the oldest records than have a full disk.
void ShardArchive::limit(Held& held) {
  const storage::Log& log = held.partition->log();
  if (!log.config().remote_storage) return;
  held.partition->set_archived_end(std::max(held.next.value_or(0), log.begin_of_newest(most_waiting_)));
  if (std::exchange(held.is_over_limit, true)) return;
  spdlog::error(
      "{}-{}: {} bytes wait for the archive, more than tributary.archive.max.waiting.bytes: retention may "
      "delete the oldest ones now",
      held.partition->name().topic, held.partition->name().partition, held.pending_bytes);
}

// At each move of the high watermark: it must cost next to nothing.
void ShardArchive::on_progress(replica::Partition& partition, replica::ProgressHook& hook) {
  Held& held = static_cast<Held&>(hook);
  const uint64_t seen = partition.bytes_for(hook);
  const uint64_t fresh = seen - std::exchange(held.seen_bytes, seen);
  if (fresh == 0) {
    // A copy that begins at a later offset has lost nothing.
    const Offset start = partition.log().start_offset();
    if (held.pending_bytes == 0 && held.next && *held.next < start) set_next(held, start);
    return;
  }
  if (held.pending_bytes == 0) {
    held.pending_since_ns = shard_.now_ns();
    look_at_end(held);
    held.complete = held.seen.time;
  }
  held.pending_bytes += fresh;
  if (held.pending_bytes > most_waiting_) limit(held);
  if (!held.is_submitted) go_on(held);
}

// Records of an open transaction wait until it has ended.
bool ShardArchive::has_more(const Held& held) { return held.next < held.partition->last_stable_offset(); }

void ShardArchive::go_on(Held& held) {
  held.is_submitted = false;
  if (!has_more(held)) return;
  held.pending_bytes >= kArchiveObjectBytes ? submit(held) : submit_later(held);
}

void ShardArchive::submit(Held& held) {
  held.is_submitted = true;
  shard_.context<ArchiveContext>().archiver->submit(place_of(held));
}

ArchivePlace ShardArchive::place_of(const Held& held) const {
  return {shard_.index(), held.partition->topic_id(), held.partition->name().partition, held.term};
}

void ShardArchive::submit_later(Held& held) {
  held.is_submitted = false;
  if (std::exchange(held.awaits_turn, true)) return;
  turns_.push_back(
      {shard_.now_ns() + shard_.values().get_long(kInterval) * 1'000'000, key_of(*held.partition)});
  if (!timer_.armed()) arm();
}

void ShardArchive::arm() {
  if (turns_.empty()) return;
  const int64_t left = std::max<int64_t>(turns_.front().due_ns - shard_.now_ns(), 0);
  timer_ = shard_.timers().after(std::chrono::nanoseconds(left), [this] { submit_due(); });
}

void ShardArchive::submit_due() {
  const int64_t now = shard_.now_ns();
  while (!turns_.empty() && turns_.front().due_ns <= now) {
    const auto at = partitions_.find(turns_.front().key);
    turns_.pop_front();
    if (at == partitions_.end()) continue;
    Held& held = *at->second;
    held.awaits_turn = false;
    if (!held.is_submitted && has_more(held)) submit(held);
  }
  timer_ = {};
  arm();
}

ShardArchive::Held* ShardArchive::find(const ArchivePlace& place) {
  const auto at = partitions_.find({place.topic_id, place.partition});
  return at != partitions_.end() && at->second->term == place.term ? at->second.get() : nullptr;
}

archive::TopicManifest ShardArchive::manifest_of(const replica::Partition& partition) const {
  archive::TopicManifest manifest;
  if (const auto topic = shard_.image()->find_topic(partition.topic_id()))
    manifest.partitions = static_cast<int32_t>(topic->partitions.size());
  const control::ConfigMap* configs =
      shard_.image()->find_config(control::ResourceType::kTopic, partition.name().topic);
  if (configs != nullptr) manifest.configs = *configs;
  // Another cluster may have another default, and would delete records.
  const storage::LogConfig& config = partition.log().config();
  if (config.compact_policy)
    manifest.configs.try_emplace("cleanup.policy", config.delete_policy ? "compact,delete" : "compact");
  const link::MirrorTopic* source = shard_.links().mirror_of(partition.name().topic);
  if (source != nullptr && source->restored_id == partition.topic_id())
    manifest.restored_from =
        fmt::format("{}/{}/{}", source->cluster_id, source->topic, source->topic_id.to_string());
  return manifest;
}

bool ShardArchive::is_cleanly_elected(const replica::Partition& partition) const {
  const auto topic = shard_.image()->find_topic(partition.topic_id());
  const auto index = static_cast<size_t>(partition.name().partition);
  return topic && index < topic->partitions.size() && !topic->partitions[index].recovering;
}

void ShardArchive::note_lost(Held& held) {
  const Offset start = held.partition->log().start_offset();
  if (!held.next || start <= *held.next) return;
  lost_offsets_.add_unshared(static_cast<uint64_t>(start - *held.next));
  spdlog::error("{}-{}: offsets {} to {} were deleted before they were archived",
                held.partition->name().topic, held.partition->name().partition, *held.next, start - 1);
  set_next(held, start);
}

std::optional<ArchiveTask> ShardArchive::next_task(const ArchivePlace& place) {
  Held* held = find(place);
  if (held == nullptr) return std::nullopt;
  note_lost(*held);
  const replica::Partition& partition = *held->partition;
  const std::string& topic = partition.name().topic;
  ArchiveTask task{{shard_.context().cluster_id, topic, place.topic_id, place.partition},
                   held->next.value_or(held->begun),
                   partition.last_stable_offset(),
                   manifest_of(partition),
                   held->is_hourly,
                   held->complete,
                   held->seen.time,
                   held->seen.end,
                   {},
                   std::nullopt};
  if (held->marked != partition.leader_epoch()) task.epochs = archive::epochs_of(partition.log());
  if (!held->next) {
    task.log_end = end_of(partition.log());
    if (held->is_clean) task.earlier_leaders = partition.state().replicas;
    return task;
  }
  if (task.from >= task.until) {
    held->is_submitted = false;
    if (task.until == partition.high_watermark()) held->pending_bytes = 0;
    return std::nullopt;
  }
  auto plan = partition.log().plan_read(
      {task.from, kArchiveObjectBytes, storage::Isolation::kCommitted, true}, partition.high_watermark());
  if (!plan) {
    submit_later(*held);
    return std::nullopt;
  }
  held->last_task = {task.until, held->seen_bytes, shard_.now_ns(), partition.leader_epoch()};
  task.records = std::move(*plan);
  if (partition.log().config().remote_storage) task.producers = partition.log().producer_snapshot();
  task.cluster = shard_.image();
  return task;
}

void ShardArchive::on_listed(const ArchivePlace& place, const std::vector<archive::SegmentObject>& objects) {
  Held* held = find(place);
  if (held == nullptr) return;
  const storage::Log& log = held->partition->log();
  Offset next = archive::first_unarchived(objects, log);
  // Retention may have deleted records since, before the store could be asked.
  if (next == log.start_offset() && next > held->begun) {
    Offset stored = held->begun;
    for (const auto& object : objects) stored = std::max(stored, object.next);
    next = std::min(next, stored);
  }
  on_found(place, next);
}

void ShardArchive::on_found(const ArchivePlace& place, Offset next) {
  Held* held = find(place);
  if (held == nullptr) return;
  const storage::Log& log = held->partition->log();
  set_next(*held, next);
  held->pending_bytes = next < log.end_offset() ? log.size_from(next) : 0;
  held->pending_since_ns = shard_.now_ns();
  find_age(*held);
}

void ShardArchive::on_stored(const ArchivePlace& place, Offset next, uint64_t bytes) {
  Held* held = find(place);
  if (held == nullptr) return;
  set_next(*held, std::max(next, held->next.value_or(0)));
  if (bytes > 0) held->marked = held->last_task.epoch;
  const bool is_all = next >= held->last_task.until;
  held->pending_bytes = is_all ? held->seen_bytes - held->last_task.seen_bytes
                               : held->pending_bytes - std::min(held->pending_bytes, bytes);
  // What is left has come since then, or nearly so.
  if (held->pending_bytes < kArchiveObjectBytes) held->pending_since_ns = held->last_task.ns;
  go_on(*held);
}

void ShardArchive::on_unreadable(const ArchivePlace& place) {
  if (Held* held = find(place)) submit_later(*held);
}

std::optional<Offset> ShardArchive::next_of(const replica::Partition& partition) const {
  const auto at = partitions_.find(key_of(partition));
  return at == partitions_.end() ? std::nullopt : at->second->next;
}

bool ShardArchive::is_far_behind(const replica::Partition& partition) const {
  const auto at = partitions_.find(key_of(partition));
  if (at == partitions_.end() || !partition.log().config().remote_storage) return false;
  // Above most_waiting_ records would be lost. Those of an open transaction wait for the rest of it.
  return at->second->pending_bytes > std::min(kMostAhead, most_waiting_ / 2) && has_more(*at->second);
}

std::vector<ArchiveLag> ShardArchive::lags() const {
  std::vector<ArchiveLag> lags;
  lags.reserve(partitions_.size());
  const int64_t now = shard_.now_ns();
  const TimestampMs wall = shard_.context().clock.wall_ms();
  for (const auto& [key, held] : partitions_) {
    const int64_t waits_ns = held->pending_bytes > 0 ? now - held->pending_since_ns : 0;
    const replica::Partition& partition = *held->partition;
    const bool is_idle = held->next == partition.log().end_offset();
    lags.push_back({partition.name().topic, key.first, key.second, held->next.value_or(-1),
                    partition.last_stable_offset(), held->pending_bytes, waits_ns / 1'000'000,
                    is_idle ? wall : held->complete, held->is_hourly});
  }
  return lags;
}

void ShardArchive::add_progress(archive::Progress& progress, std::vector<LedTopic>& topics) const {
  const HourlyWriter& hourly = *shard_.context<ArchiveContext>().hourly_writer;
  for (const auto& [key, held] : partitions_) {
    const replica::Partition& partition = *held->partition;
    if (key.second == 0)
      topics.push_back(
          {partition.name().topic, key.first, manifest_of(partition), partition.state().replicas});
    if (held->next != partition.log().end_offset() || held->next == 0) continue;
    progress.partitions[key] = {end_of(partition.log()), partition.leader_epoch(),
                                held->is_hourly && hourly.is_done(key.first, key.second)};
  }
}

}  // namespace tributary::broker
