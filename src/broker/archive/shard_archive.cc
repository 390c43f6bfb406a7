#include "archive/shard_archive.h"

#include <algorithm>

#include "archive/archive_state.h"
#include "archive/archive_verifier.h"
#include "archive/archiver.h"
#include "archive/departed_topics.h"
#include "archive/hold_watch.h"
#include "archive/hourly_writer.h"
#include "archive/store_watch.h"
#include "groups/group_service.h"
#include "links/pattern_list.h"
#include "partitions/full_disks.h"
#include "tributary/archive/offsets_copy.h"
#include "tributary/control/current_settings.h"
#include "tributary/control/topic_names.h"
#include "tributary/link/hold.h"
#include "tributary/wire/schema_topics.h"

namespace tributary::broker {

namespace {
constexpr std::string_view kTopics = "tributary.archive.topics";
constexpr std::string_view kHourlyTopics = "tributary.archive.hourly.topics";
constexpr uint64_t kMostAhead = uint64_t{2} << 30;  // bytes that a restore has written and the archive lacks
constexpr std::chrono::milliseconds kUsualListing{10'000};  // the store answers new leaders within this time
constexpr std::string_view kUploadRate = "remote.log.manager.copy.max.bytes.per.second";

// The store may still have the records that were deleted from a topic that is no longer archived.
std::optional<archive::DeletedLog> describe_removals(const replica::Partition& partition) {
  const Offset removed = std::max(partition.log().deleted_until(), partition.log().purged_until());
  if (removed == 0) return std::nullopt;
  return archive::DeletedLog{partition.name().topic, {partition.leader_epoch()}, removed};
}

}  // namespace

bool TopicChoice::set(std::string_view setting, std::string patterns) {
  if (patterns_ && text_ == patterns) return false;
  text_ = std::move(patterns);
  auto compiled = NamePatterns::compile(patterns_in(text_));
  if (compiled) {
    patterns_ = std::move(*compiled);
  } else {
    spdlog::error("{}: {}; the previous selection of topics stays in effect", setting,
                  compiled.error().message);
  }
  return compiled.has_value();
}

void ShardArchive::on_image(const control::ImagePtr& before, const control::ImagePtr& now) {
  if (!service_.archiver) return;
  const bool has_other_tables = tables_.follow(before, *now);
  reconfigure(*now);
  if (has_other_tables) follow_choices();
  if (shard_.index() == 0) {
    service_.observe_tables(*now, has_other_tables);
    service_.hold_watch->follow(*now);
    service_.departed_topics->note_change();
  }
  service_.state->note_change();
  const auto defaults_of = [](const control::ImagePtr& of) {
    return of ? of->find_config(control::ResourceType::kBroker, "") : nullptr;
  };
  // Revisions share what did not change.
  if (defaults_of(before) != defaults_of(now))
    shard_.links().for_each_changing_partition(
        [this](replica::Partition& partition) { update_restore(partition); });
}

void ShardArchive::reconfigure(const control::Image& image) {
  auto& service = service_;
  if (!service.archiver) return;
  const int64_t most = shard_.values().get_long("tributary.archive.max.waiting.bytes");
  most_waiting_bytes_ = most < 0 ? UINT64_MAX : static_cast<uint64_t>(most);
  const std::chrono::milliseconds interval{shard_.values().get_long("tributary.archive.interval.ms")};
  service.interval = interval;
  end_intervals(intervals_);  // the interval may be shorter now
  end_intervals(table_intervals_);
  service.archiver->set_rate(
      control::broker_number(image, shard_.values(), service.node.node_id, kUploadRate));
  const auto text = [&](std::string_view name) {
    return control::broker_text(image, shard_.values(), service.node.node_id, name);
  };
  const bool is_new = stored_.set(kTopics, text(kTopics));
  if (hourly_.set(kHourlyTopics, text(kHourlyTopics)) || is_new) follow_choices();
}

void ShardArchive::follow_choices() {
  service_.store_watch->set_conditional(!hourly_.is_empty() || !tables_.all().empty());
  shard_.for_each_partition([this](replica::Partition& partition) { update_upload(partition); });
}

// The partitions of a starting broker have no role until it has registered, but the cleaner and retention
// already run.
void ShardArchive::on_added(replica::Partition& partition) {
  if (service_.archiver) update_upload(partition);
}

// A leader that stays begins a new term as well: its log may have been truncated for the new epoch.
void ShardArchive::on_role(replica::Partition& partition) {
  if (!service_.archiver) return;
  end_upload(partition);
  restores_.erase(key_of(partition));
  update_restore(partition);
  update_tiering(partition, false);
  update_upload(partition);
}

void ShardArchive::on_config(replica::Partition& partition) {
  const ArchiveService& service = service_;
  if (!service.archiver) return;
  update_tiering(partition, true);
  update_upload(partition);
  if (LedPartition* led = find(partition)) led->upload().on_config();
  old_records_.on_config(partition);
  if (partition.name().partition == 0)
    service.state->note_manifest(partition.topic_id(), manifest_of(partition));
}

std::optional<archive::DeletedLog> ShardArchive::describe_deleted(const replica::Partition& partition) const {
  const storage::Log& log = partition.log();
  const auto& [name, index] = partition.name();
  const bool is_tiered = log.config().remote_storage;
  if (service_.problems.has(ArchiveTrouble::kHold)) return std::nullopt;
  if (!is_uploaded(name, log.config()) && !is_tiered) return describe_removals(partition);
  archive::DeletedLog deleted{name,
                              {std::max(log.latest_epoch(), LeaderEpoch{0}), log.start_offset(), 0,
                               log.end_offset(), false, is_tiered},
                              log.start_offset(),
                              log.recovery_point(),
                              kNoNode,
                              is_backed_up(name),
                              hourly_.has(name),
                              service_.node.clock.wall_ms(),
                              manifest_of(partition)};
  const auto topic = shard_.image()->find_topic(partition.topic_id());
  if (topic && std::cmp_less(index, topic->partitions.size())) {
    const control::PartitionImage& state = topic->partitions[static_cast<size_t>(index)];
    deleted.leader = state.leader;
    deleted.term.is_complete =
        std::ranges::count(state.isr, service_.node.node_id) > 0 || state.replicas.size() == 1;
  }
  if (const LedPartition* led = find(partition)) deleted.term = led->upload().last_term();
  return deleted;
}

void ShardArchive::give_way(const replica::Partition& partition) {
  if (LedPartition* led = find(partition)) led->give_way();
}

void ShardArchive::on_removing(replica::Partition& partition) {
  partitions_.erase(key_of(partition));
  not_uploaded_.erase(key_of(partition));
  tiered_.erase(key_of(partition));
  restores_.erase(key_of(partition));
}

void ShardArchive::stop() {
  partitions_.clear();
  not_uploaded_.clear();
  restores_.clear();
  old_records_.stop();
}

void ShardArchive::update_restore(replica::Partition& partition) {
  const link::MirrorTopic* source = shard_.links().mirror_of(partition.name().topic);
  const bool is_wanted = partition.is_leader() && source != nullptr && source->link == link::kArchiveLink &&
                         source->state == link::MirrorTopicState::kPromoting;
  if (!is_wanted) {
    // The manifest says that the restore is unfinished.
    if (restores_.erase(key_of(partition)) > 0) service_.state->note_urgent_change();
  } else {
    restores_.try_emplace(key_of(partition), shard_, partition, *source);
  }
}

void ShardArchive::update_tiering(const replica::Partition& partition, bool is_config_change) {
  if (partition.is_leader() && partition.log().config().remote_storage) {
    tiered_.try_emplace(key_of(partition), is_config_change);
  } else {
    tiered_.erase(key_of(partition));
  }
}

// Archived records cannot be decoded without their schemas, and consumers cannot go on without their offsets.
bool ShardArchive::is_backed_up(const std::string& topic) const {
  if (stored_.has(topic) || hourly_.has(topic) || tables_.kind_of(topic)) return true;
  const bool has_any = !stored_.is_empty() || !hourly_.is_empty() || !tables_.all().empty();
  return has_any &&
         (topic == kOffsetsTopic || topic == control::kShareStateTopic || wire::holds_schemas(topic));
}

bool ShardArchive::is_uploaded(const std::string& topic, const storage::LogConfig& config) const {
  const bool has_offsets = topic == kOffsetsTopic || topic == control::kShareStateTopic;
  if ((control::is_internal_topic(topic) && !has_offsets) || topic == archive::kOffsetsCopy ||
      topic.starts_with(link::kSideTopicPrefix))
    return false;
  return (config.remote_storage && !config.remote_copy_disabled) || is_backed_up(topic);
}

void ShardArchive::update_upload(replica::Partition& partition) {
  const std::string& topic = partition.name().topic;
  const bool is_archived = is_uploaded(topic, partition.log().config());
  partition.log().watch_retention(is_archived || partition.log().config().remote_storage);
  if (partition.is_leader() && !is_archived) {
    not_uploaded_.try_emplace(key_of(partition), service_, partition).first->second.look(partition);
  } else {
    not_uploaded_.erase(key_of(partition));
  }
  const bool was_exported = std::exchange(
      partition.is_exported, hourly_.has(topic) || tables_.kind_of(topic) == table::Kind::kRecords);
  // A pass that began before would remove tombstones or records behind the uploads.
  if (is_archived && (partition.tombstones_kept_from() == INT64_MAX || partition.is_exported > was_exported))
    partition.log().cancel_cleaning();
  if (!partition.is_leader() || !is_archived) {
    end_upload(partition);
    partition.keep_tombstones_for_archive(is_archived ? std::optional<Offset>(0) : std::nullopt);
    // A follower may have to upload what its leader has not. So it deletes only what the leader has deleted.
    return partition.hold_retention_at(is_archived ? 0 : INT64_MAX);
  }
  const link::MirrorTopic* mirror = shard_.links().mirror_of(topic);
  const archive::UploadOptions options{
      partition.log().config().remote_storage, awaits_tiering_mark(partition), hourly_.has(topic),
      mirror != nullptr && mirror->state == link::MirrorTopicState::kReturning,
      tables_.kind_of(topic).has_value()};
  if (const LedPartition* led = find(partition)) {
    const archive::UploadOptions& before = led->upload().options();
    if (before.is_tiered == options.is_tiered && before.is_hourly == options.is_hourly &&
        before.has_table == options.has_table)
      return;
    end_upload(partition);
  }
  partition.keep_tombstones_for_archive(0);
  auto led = std::make_unique<LedPartition>(shard_, partition, ++terms_, options);
  if (!led->upload().next()) find_age_later(led->place());
  // Without its manifest, a restore would take an earlier topic of this name for the newest.
  if (partition.name().partition == 0 && partition.log().end_offset() == 0)
    service_.state->note_important_change();
  partitions_[key_of(partition)] = std::move(led);
}

void ShardArchive::end_upload(const replica::Partition& partition) {
  if (const auto tiered = tiered_.find(key_of(partition)); tiered != tiered_.end())
    tiered->second = awaits_tiering_mark(partition);
  partitions_.erase(key_of(partition));
}

bool ShardArchive::awaits_tiering_mark(const replica::Partition& partition) const {
  const auto tiered = tiered_.find(key_of(partition));
  if (tiered == tiered_.end() || !tiered->second) return false;
  const LedPartition* led = find(partition);
  return led == nullptr || !led->upload().has_tiering_mark();
}

// Most partitions turn out to be archived, and then their logs need not be read. Until the store says what it
// has, the whole log counts as waiting.
void ShardArchive::find_age_later(const ArchivePlace& place) {
  of_unknown_age_.push_back(place);
  if (of_unknown_age_.size() > 1) return;
  const auto delay = std::min(service_.interval.load(), kUsualListing);
  age_timer_ = shard_.timers().after(delay, [this] {
    for (const ArchivePlace& one : std::exchange(of_unknown_age_, {})) {
      if (LedPartition* led = find(one); led != nullptr && !led->upload().next()) led->find_age();
    }
  });
}

void ShardArchive::start_interval(const ArchivePlace& place, bool has_table) {
  Intervals& intervals = has_table ? table_intervals_ : intervals_;
  intervals.running.push_back({shard_.now_ns(), place});
  if (intervals.running.size() == 1) end_intervals(intervals);
}

void ShardArchive::end_intervals(Intervals& intervals) {
  const std::chrono::nanoseconds length = std::min(service_.interval.load(), intervals.longest);
  for (std::deque<Interval>& running = intervals.running; !running.empty();) {
    const auto left = length - std::chrono::nanoseconds(shard_.now_ns() - running.front().began_ns);
    if (left.count() > 0) {
      intervals.timer = shard_.timers().after(left, [this, &intervals] { end_intervals(intervals); });
      return;
    }
    LedPartition* led = find(running.front().place);
    running.pop_front();
    if (led != nullptr) led->upload().on_interval();
  }
}

LedPartition* ShardArchive::find(const ArchivePlace& place) {
  shard_.assert_owner();
  const auto at = partitions_.find({place.topic_id, place.partition});
  return at != partitions_.end() && at->second->place().term == place.term ? at->second.get() : nullptr;
}

LedPartition* ShardArchive::find(const replica::Partition& partition) const {
  const auto at = partitions_.find(key_of(partition));
  return at == partitions_.end() ? nullptr : at->second.get();
}

archive::TopicManifest ShardArchive::manifest_of(const replica::Partition& partition) const {
  const control::Image& image = *shard_.image();
  archive::TopicManifest manifest;
  if (const auto topic = image.find_topic(partition.topic_id())) {
    const control::PartitionImage& first = topic->partitions.front();
    manifest.partitions = static_cast<int32_t>(topic->partitions.size());
    manifest.replicas = static_cast<int32_t>(first.replicas.size() - first.removing_replicas.size());
  }
  const control::ConfigMap* configs =
      image.find_config(control::ResourceType::kTopic, partition.name().topic);
  if (configs != nullptr) manifest.configs = {configs->begin(), configs->end()};
  // Another cluster may have another default, and would delete records.
  const storage::LogConfig& config = partition.log().config();
  if (config.compact_policy)
    manifest.configs.try_emplace("cleanup.policy", config.delete_policy ? "compact,delete" : "compact");
  const link::MirrorTopic* source = shard_.links().mirror_of(partition.name().topic);
  if (source != nullptr && source->describes(partition.topic_id())) {
    manifest.restored_from = source->predecessor_of(partition.topic_id());
    manifest.is_restoring = source->is_restoring() && source->state != link::MirrorTopicState::kDetaching;
    manifest.record = to_json(*source);
  }
  if (const auto* defaults = image.find_config(control::ResourceType::kBroker, "")) {
    const auto layout = defaults->find(std::string(link::kGatherConfigPrefix) + partition.name().topic);
    if (layout != defaults->end() && link::parse_layout(layout->second).topic_id == partition.topic_id())
      manifest.layout = layout->second;
  }
  return manifest;
}

std::optional<Offset> ShardArchive::next_of(const replica::Partition& partition) const {
  const LedPartition* led = find(partition);
  return led == nullptr ? std::nullopt : led->upload().next();
}

const archive::RemovalWatch* ShardArchive::removals_of(const replica::Partition& partition) const {
  const LedPartition* led = find(partition);
  return led == nullptr ? nullptr : &led->upload().removals();
}

// A held cluster uploads nothing, and a recovery must be able to set its records aside.
void ShardArchive::when_deletable(const replica::Partition& partition, Offset offset,
                                  std::chrono::milliseconds most_wait,
                                  std::function<void(const Status&)> done) {
  constexpr std::chrono::milliseconds kWaitOnFillingDisk{5'000};
  LedPartition* led = find(partition);
  if (led == nullptr || !is_backed_up(partition.name().topic) || service_.problems.has(ArchiveTrouble::kHold))
    return done({});
  const bool is_filling =
      service_.links.groups.partitions.full_disks->is_filling(partition.log().directory());
  const auto decide = [this, place = led->place(), offset, is_filling, done = std::move(done)] {
    const LedPartition* still_led = find(place);
    if (still_led == nullptr)
      return done(fail(Errc::kBusy, "the partition's uploads have begun anew; try again"));
    const archive::OffsetRange waiting = still_led->unarchived_below(offset);
    if (is_filling) service_.verifier->lost_offsets().add(still_led->address(), waiting);
    if (is_filling || waiting.from >= waiting.until) return done({});
    const bool is_in_transaction = waiting.from >= still_led->partition().last_stable_offset();
    done(fail(Errc::kBusy,
              fmt::format("nothing was deleted, because the archive does not have {} yet. {}. To delete them "
                          "without a backup, remove the topic from tributary.archive.topics",
                          archive::to_string(waiting),
                          is_in_transaction ? "They wait for an open transaction"
                                            : "'tributary archive status' shows why")));
  };
  led->when_uploaded(offset, is_filling ? std::min(most_wait, kWaitOnFillingDisk) : most_wait, decide);
}

void ShardArchive::skip_until(replica::Partition& partition, Offset offset) {
  LedPartition* led = find(partition);
  led == nullptr ? partition.set_archived_end(offset) : led->upload().skip_until(offset);
}

bool ShardArchive::is_far_behind(const replica::Partition& partition) const {
  const LedPartition* led = find(partition);
  if (led == nullptr || !partition.log().config().remote_storage) return false;
  // Above most_waiting_bytes_ records would be lost. An open transaction needs the restore to go on.
  return led->upload().waiting_bytes() > std::min(kMostAhead, most_waiting_bytes_ / 2) &&
         led->upload().has_stable_records();
}

void ShardArchive::allow_deletions() {
  for (const auto& [key, led] : partitions_) led->allow_deletion();
  if (!partitions_.empty()) service_.state->note_change();
}

std::optional<ArchiveLag> ShardArchive::lag_of(const replica::Partition& partition) const {
  const LedPartition* led = find(partition);
  return led == nullptr ? std::nullopt : std::optional(led->lag());
}

std::vector<ArchiveLag> ShardArchive::lags() const {
  std::vector<ArchiveLag> lags;
  lags.reserve(partitions_.size());
  for (const auto& [key, led] : partitions_) {
    const TimestampMs told =
        shard_.node().clock.wall_ms();  // an idle partition is archived up to a later time
    ArchiveLag& lag = lags.emplace_back(led->lag());
    if (!lag.is_hourly && !lag.has_table) continue;
    SourcesComplete sources = shard_.links().sources_complete(led->partition());
    lag.copied = sources.until == INT64_MAX ? INT64_MAX : std::min(sources.until, told);
    lag.told = told;
    lag.waits_for = std::move(sources.waits_for);
  }
  return lags;
}

void ShardArchive::add_progress(archive::Progress& progress, std::vector<LedTopic>& topics) const {
  const HourlyWriter& hourly = *service_.hourly_writer;
  for (const auto& [key, led] : partitions_) {
    const replica::Partition& partition = led->partition();
    if (key.second == 0)
      topics.push_back({partition.name().topic, key.first, manifest_of(partition), partition.state().replicas,
                        is_backed_up(partition.name().topic)});
    const archive::PartitionUpload& upload = led->upload();
    progress.logs[key] = {upload.options().is_tiered ? 0 : partition.log().start_offset(),
                          upload.is_idle() ? archive::Progress::kIdle : upload.complete()};
    auto recorded = led->progress();
    if (!recorded) continue;
    recorded->has_hourly_files = led->upload().options().is_hourly && hourly.is_done(key.first, key.second);
    progress.partitions[key] = *recorded;
  }
}

}  // namespace tributary::broker
