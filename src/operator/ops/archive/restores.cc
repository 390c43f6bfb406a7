#include <fmt/ranges.h>

#include <algorithm>

#include "archive/restores.h"

#include "archive/recovery_orders.h"
#include "common/typed_time.h"
#include "topics/declared_topics.h"
#include "tributary/archive/hourly_topic.h"
#include "tributary/control/protected_topics.h"
#include "tributary/link/hold.h"
#include "tributary/link/mirror_topic.h"
#include "tributary/ops/archive_watch.h"
#include "tributary/ops/archives.h"
#include "tributary/ops/configs.h"
#include "tributary/ops/links.h"
#include "tributary/ops/topics.h"
#include "tributary/wire/messages/create_topics.h"
#include "tributary/wire/messages/describe_configs.h"
#include "tributary/wire/setting_checksum.h"

namespace tributary::ops {
namespace {

using Stage = RestoreOrder::Stage;

// Settings that name brokers of the old cluster, or that would keep the new topic out of the archive.
constexpr const char* kNotRestored[] = {"follower.replication.throttled.replicas",
                                        "leader.replication.throttled.replicas", "remote.log.copy.disable",
                                        "remote.log.delete.on.disable"};

std::string record_of(const RestoreOrder& order, const ArchiveSource& source, link::MirrorTopicState state) {
  const ArchivedTopic& archived = order.archived;
  link::MirrorTopic record{std::string(link::kArchiveLink),
                           "",
                           source.cluster,
                           archived.name,
                           Uuid::parse(archived.id).value_or(Uuid{}),
                           state,
                           ""};
  record.from_ms = source.from;
  record.until_ms = source.until;
  record.lost_ms = source.lost_ms;
  record.includes_deleted = source.includes_deleted;
  record.own_id = order.id;
  record.layout = link::parse_layout(archived.layout);
  if (const auto before = link::parse_mirror_topic(archived.record)) {
    record.ancestors =
        before->lineage_of(archived.name, record.topic_id, static_cast<size_t>(archived.partitions));
    if (record.layout.steps.empty()) record.layout = before->layout;
    record.replaces = before->replaces && order.into == archived.name;
    if (record.replaces && record.lost_ms > 0) record.generation = before->generation;
    if (order.becomes_mirror) record.resumes = archived.record;
  }
  return to_json(record);
}

Result<bool> becomes_mirror(Session& session, const RestoreOrder& order) {
  const auto before = link::parse_mirror_topic(order.archived.record);
  if (!before || before->link == link::kArchiveLink || has_left_its_source(before->state) ||
      order.into != order.archived.name)
    return false;
  std::optional<Error> unreached;
  TRIBUTARY_ASSIGN(const auto links, read_links(session, &unreached));
  const auto link = std::ranges::find(links, before->link, &LinkStatus::name);
  if (link != links.end() && link->state != "deleted") {
    session.report.note(
        fmt::format("{0} was a mirror of link {1}, so it remains read-only. After the restore, check with "
                    "'tributary link describe {1}' that the link copies it again",
                    order.into, before->link));
    return true;
  }
  session.report.warn(
      fmt::format("{0} was a mirror of link {1}, which does not exist in this cluster, so it becomes "
                  "writable; after 'link create {1}', 'link failback {1}' makes it a mirror again",
                  order.into, before->link));
  return false;
}

bool has_same_records(const Json& record, const ArchiveSource& source) {
  return record.value("from_ms", TimestampMs{0}) == source.from &&
         record.value("until_ms", TimestampMs{INT64_MAX}) == source.until &&
         record.value("include_deleted", false) == source.includes_deleted;
}

// Returns how far an earlier command has brought the restore of `name` into the existing topic. Null: that
// topic has other records.
std::optional<Stage> earlier_stage(const Json& record, const RestoreOptions& options,
                                   const ArchiveSource& source, const std::string& name,
                                   const TopicInfo& existing) {
  if (record.is_null() || text_in(record, "cluster_id") != source.cluster ||
      text_in(record, "topic") != name ||
      (!options.topic_id.empty() && text_in(record, "topic_id") != options.topic_id))
    return std::nullopt;
  if (text_in(record, "state") == "paused") return Stage::kCreated;
  const bool is_same =
      text_in(record, "restored_id") == existing.id.to_string() && has_same_records(record, source);
  if (!is_same) return std::nullopt;
  return text_in(record, "state") == "promoted" ? Stage::kDone : Stage::kRunning;
}

// Whoever names a topic that was restored long ago expects the records that the archive has now.
Result<bool> can_continue(Session& session, const RestoreOptions& options, const RestoreOrder& order,
                          const Metadata& existing) {
  if (order.stage == Stage::kRunning || (order.stage == Stage::kDone && options.all)) return true;
  if (std::ssize(existing.topics.front().partitions) != order.archived.partitions) return false;
  TRIBUTARY_ASSIGN(const OffsetList ends, list_offsets(session.cluster(), existing, kLatest));
  const std::vector<Offset>& archived = order.archived.ends;
  return std::ranges::all_of(ends, [&](const auto& one) {
    const auto partition = static_cast<size_t>(one.first.second);
    if (order.stage == Stage::kCreated) return one.second.offset <= 0;
    return partition < archived.size() && one.second.offset == archived[partition];
  });
}

std::nullopt_t refuse_existing(Session& session, const std::string& topic, const Json& record) {
  const bool is_restoring = !record.is_null() && text_in(record, "state") != "promoted";
  session.report.failure(
      topic,
      fmt::format(
          "the topic exists{}; choose another name with --into, or delete it first",
          is_restoring
              ? ", and is being restored with different options ('link describe @archive' shows the progress)"
              : ""));
  return std::nullopt;
}

std::nullopt_t refuse_outdated(Session& session, const std::string& topic) {
  session.report.failure(
      topic,
      "the topic exists, and is from an earlier restore, but it or the archive has changed since. To get the "
      "records that the archive has now, choose another name with --into, or delete the topic first");
  return std::nullopt;
}

struct Created {
  Uuid id;
  wire::ErrorCode error;  // none if the topic was created
  std::string message;
};

Result<Created> create(Session& session, const RestoreOrder& order, std::string_view name, bool dry_run) {
  wire::CreateTopicsRequest request;
  request.timeout_ms = session.cluster().timeout_ms();
  request.validate_only = dry_run;
  auto& topic = request.topics.emplace_back();
  topic.name = name;
  topic.num_partitions = order.archived.partitions;
  topic.replication_factor = order.replicas;
  for (const auto& [key, value] : order.configs) {
    auto& config = topic.configs.emplace_back();
    config.name = key;
    config.value = value;
  }
  const auto code_of = [](const auto& response) {
    return response.topics.empty() ? wire::ErrorCode::kNone : response.topics.front().error_code;
  };
  TRIBUTARY_ASSIGN(const auto answer,
                   session.cluster().ask_controller<wire::CreateTopicsResponse>(request, code_of));
  if (answer->topics.empty()) return fail(Errc::kCorruption, "the controller returned no result");
  const auto& result = answer->topics.front();
  return Created{result.topic_id, result.error_code, std::string(result.error_message.value_or(""))};
}

bool succeeded(Session& session, const RestoreOrder& order, const Created& created) {
  if (created.error != wire::ErrorCode::kNone)
    session.report.failure(order.into, created.error, created.message);
  return created.error == wire::ErrorCode::kNone;
}

// Returns null if the broker knows no such topic.
Result<std::optional<TopicInfo>> find_existing(Session& session, const std::string& name) {
  TRIBUTARY_ASSIGN(const Metadata existing, session.cluster().metadata(std::vector{name}));
  const TopicInfo* topic = existing.find(name);
  return topic != nullptr && topic->error == wire::ErrorCode::kNone ? std::optional(*topic) : std::nullopt;
}

// The topic has appeared since the record was written, so another restore into this name runs too. The record
// belongs to that one, which rewrites it next. If it does not, this command's record has come later.
Result<bool> join_twin(Session& session, const ArchiveSource& source, RestoreOrder& order) {
  const Deadline end = std::chrono::steady_clock::now() + std::chrono::seconds(5);
  Json record;
  do {
    TRIBUTARY_ASSIGN(const auto topic, find_existing(session, order.into));
    TRIBUTARY_ASSIGN(record, read_restore_record(session.cluster(), order.into));
    if (topic) order.id = topic->id;
    if (topic && !record.is_null() && text_in(record, "restored_id") == topic->id.to_string()) break;
  } while (Cluster::pause(end));
  const bool is_same = !record.is_null() && !order.id.is_zero() &&
                       text_in(record, "topic_id") == order.archived.id && has_same_records(record, source);
  if (is_same && text_in(record, "state") != "paused") order.stage = Stage::kRunning;
  if (!is_same) refuse_existing(session, order.into, record);
  return is_same;
}

// The record comes first: it keeps clients from writing to the topic before its records are there. If the
// controller does not answer, the topic may exist, and the record stays for the next attempt. Fails with
// kExists if the record is no longer `present`.
Result<bool> create_paused(Session& session, const RestoreOptions& options, const ArchiveSource& source,
                           const std::string& present, RestoreOrder& order) {
  const std::string key = mirror_key(order.into);
  TRIBUTARY_ASSIGN(
      const bool noted,
      change_records(session, order.into,
                     {{ConfigOperation::kSet, key, record_of(order, source, link::MirrorTopicState::kPaused),
                       wire::checksum_of_setting(present.empty() ? nullptr : &present)}}));
  if (!noted) return false;
  if (order.replaces) {
    TRIBUTARY_ASSIGN(
        const bool is_gone,
        delete_unused(session, *order.replaces, record_of(order, source, link::MirrorTopicState::kPaused)));
    if (!is_gone) {
      refuse_existing(session, order.into, Json());
      TRIBUTARY_TRY(change_records(session, order.into, {{ConfigOperation::kDelete, key, {}}}));
      return false;
    }
  }
  TRIBUTARY_ASSIGN(const auto created, create(session, order, order.into, options.dry_run));
  order.id = created.id;
  if (created.error == wire::ErrorCode::kTopicAlreadyExists) return join_twin(session, source, order);
  if (succeeded(session, order, created)) return true;
  if (created.error != wire::ErrorCode::kRequestTimedOut)
    TRIBUTARY_TRY(change_records(session, order.into, {{ConfigOperation::kDelete, key, {}}}));
  return false;
}

// An operator may have changed the topic that the restored one replaces. It has no configs any more if the
// brokers have deleted it already, for another command.
Status note_replaced_configs(Session& session, RestoreOrder& order) {
  constexpr int8_t kDynamicTopicConfig = 1;
  wire::DescribeConfigsRequest request;
  request.resources.push_back(
      {static_cast<int8_t>(ConfigResource::Type::kTopic), order.into, std::nullopt, {}});
  TRIBUTARY_ASSIGN(const auto answer,
                   session.cluster().ask<wire::DescribeConfigsResponse>(kAnyBroker, request));
  std::vector<std::string> replaced;
  for (const auto& result : answer->results) {
    for (const auto& entry : result.configs) {
      if (entry.name == control::kProtectedSetting && entry.value == "true")
        order.configs[std::string(entry.name)] = "true";
      const auto restored = order.configs.find(std::string(entry.name));
      if (entry.config_source == kDynamicTopicConfig &&
          (restored == order.configs.end() || restored->second != entry.value))
        replaced.push_back(fmt::format("{}={}", entry.name, entry.value.value_or("")));
    }
  }
  if (!replaced.empty())
    session.report.warn(
        fmt::format("{0}: the archived configs replace {1}. To set a value again afterward, use 'tributary "
                    "topic alter-config {0}'",
                    order.into, fmt::join(replaced, ", ")));
  return {};
}

// The topic that has the name is deleted before the new one is created, so that must not fail.
Result<bool> can_be_created(Session& session, const RestoreOptions& options, RestoreOrder& order) {
  const std::string unused = fmt::format("{}check", link::kSideTopicPrefix);
  const auto archived = static_cast<int16_t>(order.archived.replicas);
  const int16_t otherwise = order.replicas;
  if (options.is_recovery && archived > 0) order.replicas = archived;
  TRIBUTARY_ASSIGN(Created checked, create(session, order, unused, true));
  if (checked.error == wire::ErrorCode::kInvalidReplicationFactor && order.replicas != otherwise) {
    order.replicas = otherwise;
    session.report.warn(
        fmt::format("{0} had {1} replicas, but the cluster has fewer brokers now. When it has enough, run "
                    "'tributary topic reassign {0} --replicas {1}'",
                    order.into, archived));
    TRIBUTARY_ASSIGN(checked, create(session, order, unused, true));
  }
  return succeeded(session, order, checked);
}

Result<bool> begin_by_order(Session& session, const RestoreOptions& options, const ArchiveSource& source,
                            RestoreOrder& order) {
  if (order.stage == Stage::kNew) {
    if (order.replaces) TRIBUTARY_TRY(note_replaced_configs(session, order));
    TRIBUTARY_ASSIGN(const bool is_valid, can_be_created(session, options, order));
    if (!is_valid) return false;
  }
  if (options.dry_run) return true;
  order.stage = std::max(order.stage, Stage::kRunning);
  return store_order(session, order, record_of(order, source, link::MirrorTopicState::kPromoting));
}

// The brokers begin when the record says "promoting".
Result<bool> try_to_begin(Session& session, const RestoreOptions& options, const ArchiveSource& source,
                          RestoreOrder& order) {
  if (order.sets_aside) return begin_by_order(session, options, source, order);
  if (order.stage > Stage::kCreated || (order.stage == Stage::kCreated && options.dry_run)) return true;
  if (order.replaces) {
    session.report.note(fmt::format(
        "{}: the declared topic has never had a record, so the restored one replaces it", order.into));
    if (options.dry_run) return true;
  }
  if (options.dry_run)
    return create(session, order, order.into, true).map([&](const Created& created) {
      return succeeded(session, order, created);
    });
  std::string present;
  if (order.stage == Stage::kNew) {
    // The plan is some time old, and the record of another command must not be replaced.
    TRIBUTARY_ASSIGN(
        present, read_config(session.cluster(), {ConfigResource::Type::kBroker, ""}, mirror_key(order.into)));
    TRIBUTARY_ASSIGN(const auto existing, find_existing(session, order.into));
    if (existing) {
      RestoreOptions same = options;
      same.topic_id = order.archived.id;
      TRIBUTARY_ASSIGN(auto again, plan_restore(session, same, source, order.archived.name));
      if (!again) return false;
      order = std::move(*again);
      if (order.sets_aside) return begin_by_order(session, options, source, order);
      if (order.stage > Stage::kCreated) return true;
    }
  }
  if (order.stage == Stage::kNew) {
    TRIBUTARY_ASSIGN(const bool created, create_paused(session, options, source, present, order));
    if (!created || order.stage == Stage::kRunning) return created;
  }
  order.stage = Stage::kRunning;
  return change_records(session, order.into,
                        {{ConfigOperation::kSet, mirror_key(order.into),
                          record_of(order, source, link::MirrorTopicState::kPromoting)}});
}

}  // namespace

Result<ArchiveSource> find_source(Session& session, const RestoreOptions& options,
                                  std::string_view from_option) {
  const TimestampMs now = session.typed_now();
  std::optional<TimestampMs> from, until;
  if (!options.from.empty()) {
    TRIBUTARY_ASSIGN(from, parse_typed_time(options.from, now));
    TRIBUTARY_TRY(check_past(from_option, options.from, *from, now));
  }
  if (!options.until.empty()) {
    TRIBUTARY_ASSIGN(until, parse_typed_time(options.until, now));
  }
  ArchiveSource source{"", from.value_or(0), until.value_or(INT64_MAX)};
  source.includes_deleted = options.includes_deleted;
  if (source.until <= source.from) return fail(Errc::kInvalidArgument, "--to must be later than --from");
  if (from || until) session.report.note("the time range is " + describe_span(from, until, now));
  TRIBUTARY_ASSIGN(source.cluster, archiving_cluster(session, options.cluster));
  return source;
}

Result<Json> read_restore_record(Cluster& cluster, const std::string& topic) {
  TRIBUTARY_ASSIGN(const std::string text,
                   read_config(cluster, {ConfigResource::Type::kBroker, ""}, mirror_key(topic)));
  auto record = link::parse_mirror_topic(text);
  if (record && record->is_restored) {  // it has become a mirror again
    const auto source = archive::HourlyTopic::parse(record->predecessor);
    if (!source) return Json();
    link::MirrorTopic done{
        std::string(link::kArchiveLink),   "", source->cluster_id, source->name, source->id,
        link::MirrorTopicState::kPromoted, ""};
    done.own_id = record->own_id;
    record = std::move(done);
  }
  return record && record->link == link::kArchiveLink ? read_json<Json>(to_json(*record)) : Json();
}

// A mirror or a restored topic has its name for a reason.
Result<std::string> displaced_by(Session& session, const std::string& cluster, const TopicInfo& here,
                                 const std::string& id) {
  TRIBUTARY_ASSIGN(const std::string text, read_config(session.cluster(), {ConfigResource::Type::kBroker, ""},
                                                       mirror_key(here.name)));
  const auto record = link::parse_mirror_topic(text);
  if ((record && record->describes(here.id)) || id == here.id.to_string()) return "";
  TRIBUTARY_ASSIGN(const auto found,
                   read_archive_contents<StoredTopic>(session, fmt::format("{}/{}", cluster, here.name)));
  if (!id.empty()) return std::ranges::count(found, id, &StoredTopic::id) > 0 ? id : "";
  const StoredTopic* displaced = find_displaced(found, here.id.to_string(), session.now());
  return displaced == nullptr ? "" : displaced->id;
}

Result<std::optional<RestoreOrder>> plan_restore(Session& session, const RestoreOptions& options,
                                                 const ArchiveSource& source, const std::string& topic) {
  TRIBUTARY_ASSIGN(const auto overrides, parse_assignments(options.configs, ConfigOperation::kSet));
  RestoreOrder order{.archived = {},
                     .into = options.into.empty() ? topic : options.into,
                     .sets_aside = options.sets_aside,
                     .replicas = options.replicas};
  TRIBUTARY_ASSIGN(const Metadata existing, session.cluster().metadata(std::vector{order.into}));
  Json record;
  if (const TopicInfo* here = existing.find(order.into);
      here != nullptr && here->error == wire::ErrorCode::kNone) {
    TRIBUTARY_ASSIGN(record, read_restore_record(session.cluster(), order.into));
    const auto stage = earlier_stage(record, options, source, topic, *here);
    const bool is_of_deleted = options.sets_aside && text_in(record, "restored_id") != here->id.to_string();
    const bool may_replace = stage ? stage == Stage::kCreated : record.is_null() || is_of_deleted;
    TRIBUTARY_ASSIGN(const bool is_unused, may_replace && !options.sets_aside
                                               ? are_unused_declared(session, existing)
                                               : may_replace);
    if (!stage && !is_unused) {
      const bool may_displace =
          !options.all && !options.sets_aside && order.into == topic && source.cluster == existing.cluster_id;
      RestoreOptions aside = options;
      aside.sets_aside = true;
      TRIBUTARY_ASSIGN(aside.topic_id,
                       may_displace ? displaced_by(session, source.cluster, *here, options.topic_id) : "");
      if (aside.topic_id.empty()) return refuse_existing(session, order.into, record);
      return plan_restore(session, aside, source, topic);
    }
    if (is_unused) {
      order.replaces = existing;
      if (order.replicas < 0) order.replicas = static_cast<int16_t>(here->replication_factor());
    } else {
      order.stage = *stage;
      order.id = here->id;
    }
  }
  const std::string id =
      order.stage == Stage::kNew ? options.topic_id : std::string(text_in(record, "topic_id"));
  TRIBUTARY_ASSIGN(order.archived, find_archived_topic(session, source, topic, id));
  if (order.stage != Stage::kNew) {
    TRIBUTARY_ASSIGN(const bool continues, can_continue(session, options, order, existing));
    if (!continues) {
      // The records may come from an equal command that has begun since the record was read.
      TRIBUTARY_ASSIGN(const Json latest, read_restore_record(session.cluster(), order.into));
      if (latest != record) return plan_restore(session, options, source, topic);
      return refuse_outdated(session, order.into);
    }
  }
  if (order.stage <= Stage::kCreated) {
    TRIBUTARY_ASSIGN(order.becomes_mirror, becomes_mirror(session, order));
  }
  order.configs = order.archived.configs;
  for (const char* name : kNotRestored) order.configs.erase(name);
  // Whoever names a topic wants its records, also those that its retention would delete at once. The
  // default retention may be shorter than one that is lost.
  if (!options.all || !order.archived.has_settings)
    order.configs["retention.ms"] = order.configs["retention.bytes"] = "-1";
  for (const ConfigChange& change : overrides) order.configs[change.name] = change.value;
  return order;
}

Result<bool> begin_restore(Session& session, const RestoreOptions& options, const ArchiveSource& source,
                           RestoreOrder& order) {
  for (const Deadline end = session.cluster().deadline();;) {
    auto begun = try_to_begin(session, options, source, order);
    if (begun || begun.error().code != Errc::kExists || !Cluster::pause(end)) return begun;
  }
}

void report_findings(Report& report, const ArchivedTopic& topic) {
  for (const auto& [partition, gaps] : topic.gaps)
    for (const auto& gap : gaps) report_gap(report, {topic.name, partition}, gap);
  if (topic.deleted > 0 || topic.is_replaced) {
    for (const int32_t partition : topic.open_ends)
      report.failure(fmt::format("{} partition {}", topic.name, partition),
                     "the archive may have a gap at its end: no leader uploaded the last records when the "
                     "topic was deleted. A restore gets everything that the archive has");
  }
  for (const auto& [partition, offset] : topic.compacted)
    report.failure(fmt::format("{} partition {}", topic.name, partition),
                   fmt::format("deleted keys may reappear: compaction may have removed tombstones at or "
                               "after offset {} that the archive lacks. Delete those keys again",
                               offset));
  for (const std::string& damage : topic.damage)
    report.failure(topic.name, damage + ". A restore waits there until you put the object back or delete it");
}

}  // namespace tributary::ops
