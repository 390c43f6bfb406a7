#include "archive/archive_retention.h"

#include <algorithm>

#include "archive/shard_archive.h"
#include "shard/ask_shard.h"
#include "tributary/archive/topic_manifest.h"
#include "tributary/control/current_settings.h"
#include "tributary/link/plan.h"

namespace tributary::broker {

namespace {

using archive::ExpiryRule;
using std::chrono::milliseconds;

constexpr milliseconds kFirstPause = std::chrono::hours(1), kPause = std::chrono::hours(24);
constexpr ExpiryRule kKeepDeleted{0, false, true};

// The topic exists. What its logs still have would be stored again by the next leader.
ExpiryRule rule_of(Shard& shard, const std::string& topic, int64_t retention_ms) {
  const auto config =
      control::resolve_log_config(*shard.image(), shard.values(), shard.context().node_id, topic);
  const int64_t kept_ms = config.remote_storage ? config.total_retention_ms : config.retention_ms;
  if (config.compact_policy || !config.delete_policy || kept_ms < 0) return {};
  const TimestampMs before = shard.context().clock.wall_ms() - std::max(kept_ms, retention_ms);
  return {std::max<TimestampMs>(before, 0), shard.archive().is_hourly(topic), false};
}

}  // namespace

ArchiveRetention::ArchiveRetention(ArchiveContext& context, const config::Values& values)
    : context_(context),
      retention_(values.get_long("tributary.archive.retention.ms")),
      shortest_pause_(values.get_long("tributary.archive.interval.ms")) {}

void ArchiveRetention::start() {
  if (retention_.count() >= 0) thread_ = std::jthread([this](const std::stop_token& stop) { run(stop); });
}

void ArchiveRetention::stop() {
  thread_.request_stop();
  thread_ = {};
}

// Not right after the start: this broker may not know all topics yet.
void ArchiveRetention::run(const std::stop_token& stop) {
  const milliseconds usual = std::max(retention_ / 10, shortest_pause_);
  for (milliseconds pause = std::min(kFirstPause, usual);;
       pause = std::min(fault_.empty() ? kPause : kFirstPause, usual)) {
    std::unique_lock lock(mutex_);
    never_.wait_for(lock, stop, pause, [] { return false; });
    if (stop.stop_requested()) return;
    if (is_chosen()) delete_old();
  }
}

// If two take themselves for it, the second one finds nothing to delete.
bool ArchiveRetention::is_chosen() const {
  if (!context_.may_lead(context_.clock.monotonic_ns())) return false;
  const auto image = ask_shard(*context_.shards[0], [](Shard& shard) { return shard.image(); });
  return link::coordinator_of(link::kArchiveLink, *image) == context_.node_id;
}

void ArchiveRetention::delete_old() {
  const archive::Expired expired =
      archive::expire(*context_.archive_store, context_.cluster_id,
                      [this](const std::string& topic, const Uuid& id) { return rule_for(topic, id); });
  deleted_.add(expired.objects);
  if (expired.objects > 0)
    spdlog::info(
        "deleted {} objects with {} bytes in the archive: they are older than tributary.archive.retention.ms",
        expired.objects, expired.bytes);
  const std::string fault = expired.fault ? expired.fault->message : "";
  if (!fault.empty()) failures_.add();
  const bool is_new = std::exchange(fault_, fault) != fault;
  if (is_new && !fault.empty() && expired.fault->code != Errc::kCancelled)
    spdlog::error("cannot delete old records in the archive, trying again later: {}", fault);
}

Result<ExpiryRule> ArchiveRetention::rule_for(const std::string& topic, const Uuid& id) const {
  const auto rule = ask_shard(*context_.shards[0], [&](Shard& shard) {
    return shard.image()->find_topic(id) ? std::optional(rule_of(shard, topic, retention_.count()))
                                         : std::nullopt;
  });
  return rule ? *rule : rule_for_deleted(topic, id);
}

// A topic may have been deleted by mistake. So its records stay for as long after that as the archive keeps
// any.
Result<ExpiryRule> ArchiveRetention::rule_for_deleted(const std::string& topic, const Uuid& id) const {
  archive::ObjectStore& store = *context_.archive_store;
  const auto found = archive::read_topic(store, context_.cluster_id, topic, id);
  if (!found) return tl::unexpected<Error>(found.error());
  if (!found->damage.empty()) {  // the topic may have been compacted
    spdlog::warn("the archive keeps all records of {}: {}", topic, found->damage);
    return kKeepDeleted;
  }
  const TimestampMs now = context_.clock.wall_ms();
  if (found->deleted == 0) TRIBUTARY_TRY(archive::mark_deleted(store, context_.cluster_id, topic, id, now));
  const auto policy = found->manifest.configs.find("cleanup.policy");
  const bool is_compacted =
      policy != found->manifest.configs.end() && policy->second.find("compact") != std::string::npos;
  const TimestampMs before = std::max<TimestampMs>(now - retention_.count(), 0);
  const bool is_due = found->deleted > 0 && found->deleted < before;
  return is_due && !is_compacted ? ExpiryRule{before, false, true} : kKeepDeleted;
}

}  // namespace tributary::broker
