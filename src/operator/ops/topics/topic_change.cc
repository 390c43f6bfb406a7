// Implements delete, alter-config and add-partitions.
#include <fmt/format.h>

#include "common/previewed.h"
#include "common/wording.h"
#include "topics/declared_facts.h"
#include "topics/record_losses.h"
#include "transactions/transactions.h"
#include "tributary/control/protected_topics.h"
#include "tributary/link/plan.h"
#include "tributary/ops/configs.h"
#include "tributary/ops/spans.h"
#include "tributary/ops/topic_verbs.h"
#include "tributary/ops/topics.h"
#include "tributary/reports/node.h"
#include "tributary/wire/messages/create_partitions.h"
#include "tributary/wire/messages/delete_topics.h"
#include "tributary/wire/schema_topics.h"

namespace tributary::ops {
namespace {

TopicOutcome reported_outcome(Report& report, std::string_view topic, wire::ErrorCode code,
                              std::string_view message) {
  if (code != wire::ErrorCode::kNone) report.failure(topic, code, message);
  return {std::string(topic), code, std::string(message)};
}

bool is_absent(wire::ErrorCode code) {
  return code == wire::ErrorCode::kUnknownTopicOrPartition || code == wire::ErrorCode::kUnknownTopicId;
}

Result<Metadata> topics_to_delete(Session& session, const TopicDeleteOptions& options) {
  const TopicNames& topics = options.topics;
  if (!options.if_exists || topics.regex) return find_topics(session, topics.names, topics.regex);
  TRIBUTARY_ASSIGN(Metadata found, confirmed_metadata(session.cluster(), topics.names));
  std::erase_if(found.topics, [](const TopicInfo& topic) { return is_absent(topic.error); });
  return found;
}

Status check_topic_id(const TopicDeleteOptions& options, const Metadata& found) {
  if (options.topic_id.empty()) return {};
  if (options.topics.regex || options.topics.names.size() != 1)
    return fail(Errc::kInvalidArgument,
                "a topic ID identifies a single topic; specify exactly one topic name");
  const auto id = Uuid::parse(options.topic_id);
  if (!id || id->is_zero())
    return fail(Errc::kInvalidArgument,
                fmt::format("'{}' is not a topic ID; tributary topic describe shows it", options.topic_id));
  if (found.topics.empty() || found.topics.front().id == *id) return {};
  return fail(Errc::kExists,
              fmt::format("topic {} has ID {}, not {}: it may have been recreated, so it is not deleted",
                          found.topics.front().name, found.topics.front().id.to_string(), options.topic_id));
}

// With ids, the controller refuses a topic that is created anew while the request is on its way.
wire::DeleteTopicsRequest delete_request(const Metadata& topics, bool by_id, int32_t timeout_ms) {
  wire::DeleteTopicsRequest request;
  request.timeout_ms = timeout_ms;
  for (const TopicInfo& topic : topics.topics) {
    auto& asked = request.topics.emplace_back();
    asked.name = by_id ? std::nullopt : std::optional<std::string_view>(topic.name);
    if (by_id) asked.topic_id = topic.id;
    request.topic_names.push_back(topic.name);
  }
  return request;
}

// Returns nothing unless all partitions have answered. Compaction and transaction markers make it too high.
std::optional<uint64_t> count_offsets(const TopicInfo& topic, const Result<Spans>& spans) {
  if (!spans) return std::nullopt;
  uint64_t offsets = 0;
  for (const PartitionInfo& partition : topic.partitions) {
    const auto found = spans->find({topic.name, partition.index});
    if (found == spans->end() || found->second.error != wire::ErrorCode::kNone) return std::nullopt;
    const PartitionSpan& span = found->second.span;
    if (span.start >= 0 && span.end > span.start) offsets += static_cast<uint64_t>(span.end - span.start);
  }
  return offsets;
}

std::string loss_of_topic(const TopicInfo& topic, std::optional<uint64_t> records) {
  const size_t partitions = topic.partitions.size();
  std::string held = "all its records, which cannot be counted now";
  if (records)
    held = *records == 0 ? "no records" : "about " + number_of(static_cast<int64_t>(*records), "record");
  if (topic.internal) held += "; the brokers keep consumer group offsets or transaction state in this topic";
  if (wire::holds_schemas(topic.name))
    held += "; records that use the schemas in this topic could no longer be decoded";
  return fmt::format("topic {} would be deleted, with {} partition{} and {}", topic.name, partitions,
                     partitions == 1 ? "" : "s", held);
}

// Whoever has agreed to delete an empty topic has not agreed to lose records.
Status require_still_empty(Session& session, const Metadata& topics) {
  if (!session.preview.is_active()) return {};
  const auto spans = list_spans(session.cluster(), topics, {});
  for (const TopicInfo& topic : topics.topics) {
    const bool is_empty = count_offsets(topic, spans) == 0;
    const std::string subject = "topic " + topic.name;
    TRIBUTARY_ASSIGN(const bool was_empty, session.preview.keep("the size of " + subject, is_empty));
    if (was_empty)
      TRIBUTARY_TRY(session.preview.require("the empty " + subject, is_empty, "may have got records"));
  }
  return {};
}

// A login that may not read the configs learns it from the deletion.
std::set<std::string> find_protected(Session& session, const Metadata& topics) {
  std::vector<ConfigResource> resources;
  resources.reserve(topics.topics.size());
  for (const TopicInfo& topic : topics.topics)
    resources.push_back({ConfigResource::Type::kTopic, topic.name});
  Session side;
  side.open(session.cluster().options());
  const auto lists = describe_configs(side, resources, {std::string(control::kProtectedSetting)});
  std::set<std::string> names;
  for (size_t i = 0; lists && i < lists->size(); ++i) {
    control::ConfigMap own;
    for (const ConfigEntry& entry : (*lists)[i])
      if (!entry.is_default()) own.set(entry.name, entry.value.value_or(""));
    if (control::is_protected(resources[i].name, &own)) names.insert(resources[i].name);
  }
  return names;
}

std::string why_undeletable(Session& session, const ConfigResource& broker, const std::string& topic) {
  const std::string key = std::string(reports::kUndeletable) + topic;
  auto values = read_config_values(session.cluster(), broker, {key});
  if (values) return (*values)[key];
  session.report.warn(
      fmt::format("cannot check whether the cluster needs {}, so the deletion may be refused: {}", topic,
                  values.error().message));
  return {};
}

// DeleteTopics cannot only check a request. A topic whose leaders are down can be deleted all the same.
Result<std::vector<TopicOutcome>> preview_topic_deletion(Session& session, const Metadata& topics) {
  TRIBUTARY_ASSIGN(const int32_t controller, session.cluster().controller());
  const ConfigResource broker{ConfigResource::Type::kBroker, std::to_string(controller)};
  const bool is_disabled = read_config(session.cluster(), broker, "delete.topic.enable") == "false";
  const auto spans = list_spans(session.cluster(), topics, {});
  if (!spans && spans.error().code == Errc::kCancelled) return tl::unexpected(spans.error());
  const std::set<std::string> guarded = find_protected(session, topics);
  std::vector<TopicOutcome> outcomes;
  for (const TopicInfo& topic : topics.topics) {
    using Verdict = std::pair<wire::ErrorCode, std::string_view>;
    const std::string in_use = why_undeletable(session, broker, topic.name);
    const auto [code, why] =
        is_disabled ? Verdict(wire::ErrorCode::kTopicDeletionDisabled, "delete.topic.enable is false")
        : guarded.contains(topic.name)
            ? Verdict(wire::ErrorCode::kPolicyViolation,
                      "the topic is protected; set tributary.protected=false for it first")
        : !in_use.empty() ? Verdict(wire::ErrorCode::kPolicyViolation, in_use)
                          : Verdict(topic.error, "");
    outcomes.push_back(reported_outcome(session.report, topic.name, code, why));
    outcomes.back().id = topic.id;
    if (code != wire::ErrorCode::kNone) continue;
    const auto records = count_offsets(topic, spans);
    session.report.footnote(loss_of_topic(topic, records));
    if (records != 0) session.report.expect_loss();
  }
  DoomedRecords doomed;
  for (const auto& [id, entry] : spans.value_or(Spans())) {
    if (!is_disabled && entry.error == wire::ErrorCode::kNone)
      doomed[id] = {entry.span.start, entry.span.end};
  }
  note_unread_records(session, doomed);
  return outcomes;
}

Result<std::vector<ConfigChange>> changes_of(const TopicAlterOptions& options) {
  TRIBUTARY_ASSIGN(auto changes, parse_assignments(options.set, ConfigOperation::kSet));
  TRIBUTARY_ASSIGN(const auto appended, parse_assignments(options.append, ConfigOperation::kAppend));
  TRIBUTARY_ASSIGN(const auto subtracted, parse_assignments(options.subtract, ConfigOperation::kSubtract));
  changes.insert(changes.end(), appended.begin(), appended.end());
  changes.insert(changes.end(), subtracted.begin(), subtracted.end());
  for (const std::string& key : options.remove) changes.push_back({ConfigOperation::kDelete, key, {}});
  if (changes.empty())
    return fail(Errc::kInvalidArgument, "nothing to change; use --set, --delete, --append or --subtract");
  return changes;
}

// A login that may not read the brokers' defaults hears nothing of it.
void note_mirrors(Session& session, const Metadata& topics, std::string_view consequence) {
  Session side;
  side.open(session.cluster().until(session.cluster().deadline()).options());
  declared::Facts facts;
  facts.add_mirrors(read_broker_defaults(side).value_or(control::ConfigMap()));
  for (const TopicInfo& topic : topics.topics) {
    if (const auto link = facts.mirrors.find(topic.name); link != facts.mirrors.end())
      session.report.warn_last(
          fmt::format("topic {} is a mirror, and link {} {}", topic.name, link->second, consequence));
  }
}

}  // namespace

Json to_json(const TopicOutcome& outcome) {
  Json json = {{"name", outcome.name}};
  if (!outcome.id.is_zero()) json["topic_id"] = outcome.id.to_string();
  put_error(json, outcome.error, outcome.message);
  return json;
}

Result<std::vector<TopicOutcome>> topic_delete(Session& session, const TopicDeleteOptions& options) {
  TRIBUTARY_ASSIGN(const Metadata found, topics_to_delete(session, options));
  TRIBUTARY_TRY(check_topic_id(options, found));
  TRIBUTARY_TRY(require_topics(session, found));
  TRIBUTARY_TRY(check_no_transaction_is_lost(session.cluster(), found));
  std::vector<TopicOutcome> outcomes;
  if (found.topics.empty()) return outcomes;
  TRIBUTARY_TRY(require_still_empty(session, found));
  if (options.dry_run) return preview_topic_deletion(session, found);
  const bool by_id = (session.preview.is_bound() || !options.topic_id.empty()) &&
                     std::ranges::count(found.topics, Uuid{}, &TopicInfo::id) == 0;
  const auto request = delete_request(found, by_id, session.cluster().timeout_ms());
  const auto code_of = [](const auto& response) {
    return response.responses.empty() ? wire::ErrorCode::kNone : response.responses.front().error_code;
  };
  TRIBUTARY_ASSIGN(const auto answer,
                   session.cluster().ask_controller<wire::DeleteTopicsResponse>(request, code_of));
  for (const auto& topic : answer->responses) {
    // Only the answer for an id can lack the name.
    const auto asked = std::ranges::find(found.topics, topic.topic_id, &TopicInfo::id);
    const std::string_view name =
        topic.name.value_or(asked == found.topics.end() ? found.topics.front().name : asked->name);
    const TopicInfo* known = found.find(name);
    const bool has_existed = known != nullptr && known->error == wire::ErrorCode::kNone;
    if (options.if_exists && has_existed && is_absent(topic.error_code)) continue;
    outcomes.push_back(
        reported_outcome(session.report, name, topic.error_code, topic.error_message.value_or("")));
    if (known != nullptr) outcomes.back().id = known->id;
  }
  return outcomes;
}

Result<std::vector<ConfigOutcome>> topic_alter_config(Session& session, const TopicAlterOptions& options) {
  TRIBUTARY_ASSIGN(const auto changes, changes_of(options));
  TRIBUTARY_ASSIGN(const Metadata found, find_topics(session, options.topics.names, options.topics.regex));
  const auto followed = std::ranges::find_if(changes, [](const ConfigChange& change) {
    return !change.name.starts_with("retention.") && change.name != control::kProtectedSetting &&
           std::ranges::count(link::mirrored_configs(), change.name) > 0;
  });
  if (followed != changes.end())
    note_mirrors(session, found,
                 fmt::format("reverts {} if it differs from the source topic's value", followed->name));
  std::vector<ConfigResource> resources;
  resources.reserve(found.topics.size());
  for (const TopicInfo& topic : found.topics) resources.push_back({ConfigResource::Type::kTopic, topic.name});
  TRIBUTARY_TRY(require_settings(session, resources, changes));
  return alter_configs(session, resources, changes,
                       options.dry_run ? Commitment::kDryRun : Commitment::kReally);
}

Result<std::vector<TopicOutcome>> topic_add_partitions(Session& session,
                                                       const TopicAddPartitionsOptions& options) {
  if (options.total <= 0 && options.add <= 0)
    return fail(Errc::kInvalidArgument, "the number of partitions must be at least 1");
  TRIBUTARY_ASSIGN(const Metadata found, find_topics(session, options.topics.names, false));
  TRIBUTARY_TRY(require_topics(session, found));
  std::vector<TopicOutcome> outcomes;
  if (found.topics.empty()) return outcomes;
  note_mirrors(session, found, "is degraded while the mirror has more partitions than its source");
  wire::CreatePartitionsRequest request;
  request.timeout_ms = session.cluster().timeout_ms();
  request.validate_only = options.dry_run;
  for (const TopicInfo& topic : found.topics) {
    auto& asked = request.topics.emplace_back();
    asked.name = topic.name;
    asked.count =
        options.total > 0 ? options.total : static_cast<int32_t>(topic.partitions.size()) + options.add;
    asked.assignments = std::nullopt;
  }
  const auto code_of = [](const auto& response) {
    return response.results.empty() ? wire::ErrorCode::kNone : response.results.front().error_code;
  };
  TRIBUTARY_ASSIGN(const auto answer,
                   session.cluster().ask_controller<wire::CreatePartitionsResponse>(request, code_of));
  for (const auto& topic : answer->results) {
    outcomes.push_back(
        reported_outcome(session.report, topic.name, topic.error_code, topic.error_message.value_or("")));
    const TopicInfo* known = found.find(topic.name);
    if (!options.dry_run || topic.error_code != wire::ErrorCode::kNone || known == nullptr) continue;
    const auto before = static_cast<int32_t>(known->partitions.size());
    session.report.warn_last(fmt::format(
        "topic {} would grow from {} to {} partitions, which cannot be undone; most keys would go to a "
        "different partition than before, so their old and new records could be read out of order",
        topic.name, before, options.total > 0 ? options.total : before + options.add));
  }
  return outcomes;
}

}  // namespace tributary::ops
