#include "archive/archive_retention.h"

#include <algorithm>

#include "archive/hold_watch.h"
#include "archive/shard_archive.h"
#include "archive/store_watch.h"
#include "shard/ask_shard.h"
#include "tributary/archive/topic_manifest.h"
#include "tributary/archive/write_once.h"
#include "tributary/control/current_settings.h"
#include "tributary/link/plan.h"
#include "tributary/table/place.h"

namespace tributary::broker {

namespace {

using archive::ExpiryRule;
using std::chrono::milliseconds;

constexpr milliseconds kFirstPause = std::chrono::hours(1), kPause = std::chrono::hours(24),
                       kPauseAfterFault = std::chrono::minutes(5);
const ExpiryRule kKeepDeleted{0, false, true};

// Returns the rule for a topic that exists. Its own retention counts too, because the next leader would store
// again what its log still has.
ExpiryRule rule_of(Shard& shard, const std::string& topic, int64_t retention_ms) {
  const auto config =
      control::resolve_log_config(*shard.image(), shard.values(), shard.node().node_id, topic);
  const int64_t kept_ms = config.remote_storage ? config.total_retention_ms : config.retention_ms;
  // A table of the latest rows is made again from the archive after an unclean election.
  const bool has_keys =
      config.compact_policy || shard.archive().tables().kind_of(topic) == table::Kind::kLatest;
  if (has_keys || !config.delete_policy || kept_ms < 0) return {};
  const TimestampMs before = shard.node().clock.wall_ms() - std::max(kept_ms, retention_ms);
  return {std::max<TimestampMs>(before, 0), shard.archive().is_hourly(topic), false};
}

// Returns null unless the topic is tiered and not backed up.
std::optional<ExpiryRule> tiered_rule_of(Shard& shard, const control::TopicImage& topic) {
  if (!shard.image()->find_topic(topic.id) || shard.archive().is_backed_up(topic.name)) return std::nullopt;
  const auto config =
      control::resolve_log_config(*shard.image(), shard.values(), shard.node().node_id, topic.name);
  if (!config.remote_storage || config.compact_policy || !config.delete_policy) return std::nullopt;
  const TimestampMs before =
      config.total_retention_ms < 0 ? 0 : shard.node().clock.wall_ms() - config.total_retention_ms;
  return ExpiryRule{std::max<TimestampMs>(before, 1), false, false, true, config.total_retention_bytes};
}

// Returns null unless a table follows this topic. Its writer reports damaged metadata.
Result<std::optional<std::vector<archive::LogEnd>>> table_ends(const table::Place& place, const Uuid& id) {
  TRIBUTARY_ASSIGN(const table::Head head, table::read_head(place));
  const auto metadata = table::parse_head(place, head);
  std::vector<archive::LogEnd> ends;
  if (!metadata && metadata.error().code == Errc::kCorruption) return ends;
  if (!metadata || metadata->topic_id != id || metadata->is_stopped) return std::nullopt;
  for (const table::Position& position : metadata->positions) ends.push_back({position.next, position.epoch});
  return ends;
}

// An hour at the default interval.
milliseconds tiered_pause(const ArchiveService& service) {
  return 12 * std::min<milliseconds>(service.interval, std::chrono::minutes(5));
}

}  // namespace

bool is_archive_keeper(const ArchiveService& service, const control::Image& image) {
  return service.hold_watch->may_write() && service.cluster.may_lead(service.node.clock.monotonic_ns()) &&
         link::coordinator_of(link::kArchiveLink, image) == service.node.node_id;
}

ArchiveRetention::ArchiveRetention(ArchiveService& service, const config::Values& values)
    : service_(service),
      retention_(values.get_long("tributary.archive.retention.ms")),
      shortest_pause_(values.get_long("tributary.archive.interval.ms")),
      problem_(service.problems, ArchiveTrouble::kExpiry),
      tiered_problem_(service.problems, ArchiveTrouble::kExpiry),
      job_(service.pool, [this] { run(); }),
      tiered_job_(service.pool, [this] { run_for_tiered(); }) {}

// The first pass waits, because this broker may not know all topics right after its start.
void ArchiveRetention::start() {
  if (retention_.count() >= 0) schedule(kFirstPause);
  tiered_job_.run_after(tiered_pause(service_));
}

void ArchiveRetention::schedule(milliseconds at_most) {
  job_.run_after(std::min(at_most, std::max(retention_ / 10, shortest_pause_)));
}

void ArchiveRetention::run() {
  const auto image = ask_shard(*node_.shards[0], [](Shard& shard) { return shard.image(); });
  is_archive_keeper(service_, *image) ? delete_old() : problem_.clear();
  schedule(problem_.is_raised() ? kPauseAfterFault : kPause);
}

void ArchiveRetention::delete_old() {
  const archive::Expired expired =
      archive::expire(*service_.store, node_.cluster_id,
                      [this](const std::string& topic, const Uuid& id) { return rule_for(topic, id); });
  deleted_.add(expired.objects);
  if (expired.objects > 0)
    spdlog::info(
        "deleted {} objects with {} bytes from the archive: they are older than "
        "tributary.archive.retention.ms",
        expired.objects, expired.bytes);
  report(problem_, expired.fault);
}

// A write-once bucket lets the objects go when their protection has ended.
void ArchiveRetention::report(ArchiveProblem& problem, const std::optional<Error>& fault) {
  if (!fault) return problem.clear();
  failures_.add();
  if (fault->code == Errc::kInvalidArgument && service_.store_watch->is_write_once()) return problem.clear();
  problem.raise(fmt::format("cannot delete expired records in {}, trying again later: {}",
                            service_.store->name(), fault->message));
}

void ArchiveRetention::run_for_tiered() {
  const auto image = ask_shard(*node_.shards[0], [](Shard& shard) { return shard.image(); });
  const bool is_keeper = is_archive_keeper(service_, *image);
  report(tiered_problem_, is_keeper ? delete_old_tiered(*image) : std::nullopt);
  if (is_keeper && service_.store_watch->is_write_once())
    (void)archive::remove_old_versions(*service_.store, node_.cluster_id);
  tiered_job_.run_after(
      std::min(tiered_pause(service_), tiered_problem_.is_raised() ? kPauseAfterFault : kPause));
}

std::optional<Error> ArchiveRetention::delete_old_tiered(const control::Image& image) {
  std::optional<Error> fault;
  image.for_each_topic([&](const control::TopicPtr& topic) {
    const control::ConfigMap* own = image.find_config(control::ResourceType::kTopic, topic->name);
    const bool is_store_down = fault && fault->code != Errc::kInvalidArgument;
    if (own == nullptr || !own->contains("remote.storage.enable") || is_store_down) return;
    const auto rule =
        ask_shard(*node_.shards[0], [&](Shard& shard) { return tiered_rule_of(shard, *topic); });
    if (!rule) return;
    const auto is_backup = archive::was_backed_up(*service_.store, node_.cluster_id, topic->name, topic->id);
    if (!is_backup) fault = is_backup.error();
    if (is_backup.value_or(true)) return;
    const auto expired =
        archive::expire_topic(*service_.store, node_.cluster_id, topic->name, topic->id, *rule);
    deleted_.add(expired.objects);
    if (expired.fault) fault = expired.fault;
  });
  return fault;
}

Result<ExpiryRule> ArchiveRetention::rule_for(const std::string& topic, const Uuid& id) const {
  bool asks_for_table = false;
  const auto own = ask_shard(*node_.shards[0], [&](Shard& shard) {
    asks_for_table = shard.archive().tables().kind_of(topic).has_value();
    return shard.image()->find_topic(id) ? std::optional(rule_of(shard, topic, retention_.count()))
                                         : std::nullopt;
  });
  TRIBUTARY_ASSIGN(ExpiryRule rule, own ? *own : rule_for_deleted(topic, id));
  if (rule.before == 0 || (own && !asks_for_table)) return rule;
  TRIBUTARY_ASSIGN(rule.table_ends, table_ends({*service_.store, node_.cluster_id, topic}, id));
  if (own && !rule.table_ends) rule.table_ends.emplace();
  return rule;
}

// A topic may have been deleted by mistake. So its records stay for as long after that as the archive keeps
// any.
Result<ExpiryRule> ArchiveRetention::rule_for_deleted(const std::string& topic, const Uuid& id) const {
  archive::ObjectStore& store = *service_.store;
  const auto found = archive::read_topic(store, node_.cluster_id, topic, id);
  if (!found) return tl::unexpected<Error>(found.error());
  if (!found->damage.empty()) {  // the topic may have been compacted
    spdlog::warn("archive retention is not applied to {}: {}", topic, found->damage);
    return kKeepDeleted;
  }
  const TimestampMs now = node_.clock.wall_ms();
  if (found->deleted == 0) TRIBUTARY_TRY(archive::mark_deleted(store, node_.cluster_id, topic, id, now));
  const auto policy = found->manifest.configs.find("cleanup.policy");
  const bool is_compacted =
      policy != found->manifest.configs.end() && policy->second.find("compact") != std::string::npos;
  const TimestampMs before = std::max<TimestampMs>(now - retention_.count(), 0);
  const bool is_due = found->deleted > 0 && found->deleted < before;
  return is_due && !is_compacted ? ExpiryRule{before, false, true} : kKeepDeleted;
}

}  // namespace tributary::broker
