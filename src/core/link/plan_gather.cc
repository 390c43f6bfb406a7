#include <fmt/format.h>

#include <algorithm>

#include "planner.h"
#include "tributary/control/topic_names.h"
#include "tributary/link/aside_topic.h"
#include "tributary/wire/schema_topics.h"

namespace tributary::link {
namespace {

// Returns the first partition here that reads this partition of the source, and the one behind the last.
std::pair<size_t, size_t> readers_of(const FlowDefinition& flow, size_t partition,
                                     const GatherLayout& layout) {
  if (!takes_partition(flow, partition)) return {0, 0};
  if (!flow.replay) {
    const auto reader = layout.reader_of(partition);
    if (reader && layout.by_key) return {0, layout.partitions()};
    return {reader.value_or(0), reader ? *reader + 1 : 0};
  }
  const auto count = static_cast<size_t>(flow.replay->placement.partitions);
  if (flow.replay->placement.spreads()) return {0, count};
  return {partition % count, partition % count + 1};
}

// Returns why the replay does not fit the topics any more. `topic` is null if the target does not exist.
std::string misfit_of(const ReplayDefinition& replay, const SourceTopic& there,
                      const control::TopicImage* topic) {
  if (!replay.topic_id.is_zero() && !there.id.is_zero() && replay.topic_id != there.id)
    return "the replay's source was deleted and recreated; delete the link";
  if (topic != nullptr && std::ssize(topic->partitions) < replay.placement.partitions)
    return fmt::format(
        "it has {} partitions, but the replay was made for {}; delete the link, and replay again",
        topic->partitions.size(), replay.placement.partitions);
  return {};
}

bool is_table_unknown(const PlannedTopic& planned) {
  return !planned.there.configs && planned.there.configs_fault.empty();
}

std::map<std::string, std::string> configs_of_new(std::string_view topic) {
  if (!wire::holds_schemas(topic)) return {};
  return {{"cleanup.policy", "delete"},
          {"retention.ms", "-1"},
          {"retention.bytes", "-1"},
          {"max.message.bytes", std::string(wire::kLargestSchemaBatch)}};
}

}  // namespace

// Any client may have created a gathered topic, and clients may write to it.
void Planner::gather(const PlannedTopic& planned) {
  const FlowDefinition& flow = link_.flows[planned.flow];
  const SourceTopic& there = planned.there;
  const control::TopicPtr topic = here_.image.find_topic(planned.into);
  if (std::string fault = fault_of_target(planned, topic.get()); !fault.empty())
    return refuse(planned.into, std::move(fault));
  if (!flow.dead_letter.empty() && !refuses_name(flow.dead_letter) &&
      !here_.image.find_topic(flow.dead_letter))
    want_topic(flow.dead_letter, 1);
  if (!topic) return want_target(planned);
  refuse_leaderless(*topic);
  const GatherLayout layout = flow.replay ? GatherLayout{} : keep_layout(planned, *topic);
  if (!flow.replay) is_table(there) ? protect_keys(planned) : protect_history(planned);
  check_placement(planned, layout);
  const Rewind rewind = read_rewind(link_.name, flow.name, settings_);
  const bool keeps_producers =
      flow.replay && (link_.name == aside_link(planned.topic) || link_.name == aside_link(planned.into));
  std::optional<TopicStart> start = accounted_start(planned, *topic);
  const Account* table = note_table(planned);
  const bool reads_table = table != nullptr;
  const bool keeps_tombstones =
      !flow.filter.empty() && (reads_table || (!flow.replay && has_policy(topic->name, "compact")));
  if (!start) return;
  skip_mirrored(planned, *topic, *start);
  if (flow.replay || there.partitions.empty() || layout.reader_of(there.partitions.size() - 1))
    note_fed(*topic);
  for (size_t i = 0; i < there.partitions.size(); ++i) {
    for (auto [into, end] = readers_of(flow, i, layout); into < end; ++into) {
      if (topic->partitions[into].leader != here_.self) continue;
      plan_.feeds.push_back({planned.flow, planned.topic, there.id, static_cast<int32_t>(i),
                             there.partitions[i].leader, there.partitions[i].epoch, topic->id,
                             static_cast<int32_t>(into), false, start->of(i), rewind, planned.origins, true,
                             ancestors_of(is_own_source() ? Lineage{} : planned.lineage, i)});
      plan_.feeds.back().keeps_producers = keeps_producers;
      plan_.feeds.back().keeps_tombstones = keeps_tombstones;
      plan_.feeds.back().is_table = reads_table;
      plan_.feeds.back().delete_retention_ms = reads_table ? table->delete_retention_ms : -1;
      plan_.feeds.back().key_partitions = layout.by_key ? static_cast<int32_t>(layout.partitions()) : 0;
    }
  }
}

// A table gets one partition, because each further one would read all sources again.
void Planner::want_target(const PlannedTopic& planned) {
  const SourceTopic& there = planned.there;
  want_starts(planned);
  if (const auto& replay = link_.flows[planned.flow].replay)
    return want_topic(planned.into, static_cast<size_t>(replay->placement.partitions));
  const bool needs_configs = !wire::holds_schemas(planned.into);
  if (needs_configs && !there.configs_fault.empty())
    return refuse(planned.into, there.configs_fault + ", or create the topic here");
  if (needs_configs && !there.configs) return;
  const size_t before = parse_layout(setting(std::string(kGatherConfigPrefix) + planned.into)).partitions();
  const size_t wanted =
      needs_configs && is_table(there) && may_place_by_key(planned) ? 1 : there.partitions.size();
  const size_t topics_before = plan_.topics.size();
  want_topic(planned.into, std::max(wanted, before));
  if (needs_configs) want_table(planned, plan_.topics.size() > topics_before);
}

// A promoted mirror has the first records of its source already.
void Planner::skip_mirrored(const PlannedTopic& planned, const control::TopicImage& topic,
                            TopicStart& start) const {
  const FlowDefinition& flow = link_.flows[planned.flow];
  if (flow.start.kind != StartAt::Kind::kEarliest || flow.replay || is_own_source()) return;
  const Lineage source = descend({source_.cluster_id, planned.topic, planned.there.id}, planned.lineage);
  if (auto ends = common_ends(lineage_here(topic), source, planned.there.partitions.size()))
    start.ends = std::move(*ends);
}

// `topic` is null if the target does not exist.
std::string Planner::fault_of_target(const PlannedTopic& planned, const control::TopicImage* topic) const {
  const MirrorTopic* record = here_.mirrors.find(planned.into);
  if (record != nullptr && record->is_restoring()) return "waiting until it is restored from the archive";
  if (record != nullptr && record->state != MirrorTopicState::kPromoted)
    return "it is a mirror, so nothing else can be aggregated into it";
  if (is_own_source() && planned.into == planned.topic) return "a topic cannot be copied into itself";
  if (auto fault = control::target_name_fault(planned.into)) return std::move(*fault);
  if (const auto& replay = link_.flows[planned.flow].replay) return misfit_of(*replay, planned.there, topic);
  // To fill it again would keep a restore out, and give its records second rows in the hourly files.
  const std::string key = std::string(kGatherConfigPrefix) + planned.into;
  const Uuid gathered = parse_layout(setting(key)).topic_id;
  const bool is_there =
      topic != nullptr && (topic->id == gathered || (record != nullptr && record->describes(topic->id)));
  if (gathered.is_zero() || is_there || !here_.is_archived(planned.into)) return {};
  return fmt::format(
      "it was deleted, and the archive has its records. {} 'tributary restore {}', or restart the "
      "aggregation with 'tributary config unset --broker-defaults {}', which duplicates records in any "
      "hourly files",
      topic != nullptr ? "Delete the new topic and run" : "Run", planned.into, key);
}

// A restored or promoted topic has the positions where its ancestor had them.
GatherLayout Planner::layout_of(const control::TopicImage& topic) const {
  GatherLayout layout = parse_layout(setting(std::string(kGatherConfigPrefix) + topic.name));
  const MirrorTopic* record = here_.mirrors.find(topic.name);
  const bool is_copy = record != nullptr && record->describes(topic.id);
  if (layout.topic_id != topic.id && !(is_copy && record->topic_id == layout.topic_id))
    layout = is_copy ? record->layout : GatherLayout{};
  if (layout.partitions() > topic.partitions.size()) layout = {};
  layout.topic_id = topic.id;
  return layout;
}

// Returns the layout that feeds may use.
GatherLayout Planner::keep_layout(const PlannedTopic& planned, const control::TopicImage& topic) {
  const size_t sources = planned.there.partitions.size();
  GatherLayout decided = layout_of(topic);
  GatherLayout wanted = layouts_.contains(topic.name) ? layouts_.at(topic.name) : decided;
  if (wanted.steps.empty()) {
    // Only the coordinator stores a layout, and it has asked for the source's settings by its second plan.
    if (is_table_unknown(planned) && may_place_by_key(planned)) return decided;
    wanted.by_key = wants_keys_placed(planned, topic);
  }
  if (const size_t count = wanted.steps.empty() ? topic.partitions.size() : wanted.partitions();
      wanted.by_key && count > 1 && sources * count > kMostReplayCopies) {
    refuse_for_good(topic.name,
                    fmt::format("each of its {} partitions would have to read all {} partitions of {}; "
                                "create it with fewer partitions, or with keep_partitions in the flow",
                                count, sources, planned.topic));
    return decided;
  }
  wanted.extend(sources, topic.partitions.size());
  if (wanted != parse_layout(setting(std::string(kGatherConfigPrefix) + topic.name)))
    layouts_[topic.name] = wanted;
  return decided;
}

bool Planner::refuses_name(const std::string& name) {
  const auto fault = control::target_name_fault(name);
  if (fault) refuse(name, *fault);
  return fault.has_value();
}

// The new topic gets as many partitions as the largest of the topics that are copied into it.
void Planner::want_topic(const std::string& name, size_t partitions) {
  const auto wanted = std::ranges::find(plan_.topics, name, &Plan::NewTopic::name);
  const auto count = static_cast<int32_t>(partitions);
  if (wanted == plan_.topics.end()) {
    plan_.topics.push_back({name, count, configs_of_new(name)});
  } else {
    wanted->partitions = std::max(wanted->partitions, count);
  }
}

}  // namespace tributary::link
