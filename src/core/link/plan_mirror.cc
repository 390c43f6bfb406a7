#include <fmt/format.h>

#include <algorithm>
#include <numeric>

#include "planner.h"
#include "topic_settings.h"
#include "tributary/config/validate.h"
#include "tributary/control/protected_topics.h"
#include "tributary/control/topic_names.h"
#include "tributary/wire/schema_topics.h"

namespace tributary::link {
namespace {

bool has_other_source(const MirrorTopic& record, const PlannedTopic& planned) {
  const Uuid& id = planned.there.id;
  return record.topic != planned.topic ||
         (!record.topic_id.is_zero() && !id.is_zero() && record.topic_id != id);
}

Lineage whole_lineage(const PlannedTopic& planned) {
  return descend({"", planned.topic, planned.there.id}, planned.lineage);
}

// Returns where the records of the mirror's former source and those of its new one begin to differ.
std::optional<std::vector<Offset>> forks_of(const MirrorTopic& record, const PlannedTopic& planned,
                                            size_t partitions) {
  return common_ends(descend({record.cluster_id, record.topic, record.topic_id}, record.ancestors),
                     whole_lineage(planned), partitions);
}

// Each partition goes by the source with which the new one has the most in common. The mirror already has
// those records, at the offsets that it gave them then.
void prefer_former_sources(const MirrorTopic& record, const PlannedTopic& planned, MirrorTopic& next) {
  constexpr size_t kMostFormerSources = 4;
  for (const auto& [lineage, shifts] : record.former_sources) {
    const auto common = common_ends(lineage, whole_lineage(planned), next.ends.size());
    if (!common || lineage.front().ends.empty()) continue;
    for (size_t i = 0; i < next.ends.size(); ++i) {
      if ((*common)[i] <= next.ends[i]) continue;
      const auto index = static_cast<int32_t>(i);
      next.ends[i] = (*common)[i];
      next.shifts[index] = shifts.contains(index) ? shifts.at(index) : OffsetShifts{};
    }
  }
  auto& sources = next.former_sources;
  sources.insert(
      sources.begin(),
      {descend({record.cluster_id, record.topic, record.topic_id}, record.ancestors), record.shifts});
  if (sources.size() > kMostFormerSources) sources.pop_back();
}

// How much of a topic here stays if it becomes a mirror, and the shifts of that mirror.
struct WayBack {
  std::vector<Offset> ends;
  std::map<int32_t, OffsetShifts> shifts = {};
};

// Returns the lineage of a promoted mirror with shifts, in the offsets of its source. Empty for other topics.
Lineage before_shifts(const MirrorTopic* record, const Uuid& id) {
  if (record == nullptr || !record->describes(id) || record->state != MirrorTopicState::kPromoted ||
      record->shifts.empty() || record->ends.empty() || record->ends.front() < 0)
    return {};
  std::vector<Offset> ends = record->ends;
  for (size_t i = 0; i < ends.size(); ++i)
    ends[i] = record->shifts_of(static_cast<int32_t>(i)).there(ends[i]);
  return cut(descend({record->cluster_id, record->topic, record->topic_id}, record->ancestors), ends);
}

// Either topic may have the other's records at shifted offsets. Returns the way that keeps the most. A
// compacted topic leaves no records out, because they may have replaced others.
std::optional<WayBack> find_way_back(const PlannedTopic& planned, const control::TopicImage& topic,
                                     const Lineage& ours, const MirrorTopic* record, bool is_compacted) {
  const size_t count = topic.partitions.size();
  const MirrorTopic* theirs = planned.there.mirror ? &*planned.there.mirror : nullptr;
  std::vector<WayBack> ways;
  if (auto ends = common_ends(ours, whole_lineage(planned), count)) ways.push_back({std::move(*ends)});
  if (auto ends = common_ends(before_shifts(record, topic.id), whole_lineage(planned), count)) {
    WayBack& way = ways.emplace_back(WayBack{std::move(*ends), record->shifts});
    for (auto& [partition, shifts] : way.shifts) {
      if (static_cast<size_t>(partition) >= count) continue;
      Offset& end = way.ends[static_cast<size_t>(partition)];
      const Offset fork = std::exchange(end, shifts.here(end));
      std::erase_if(shifts.all, [fork](const OffsetShifts::Shift& shift) { return shift.from > fork; });
    }
  }
  if (auto ends = common_ends(ours, before_shifts(theirs, planned.there.id), count); ends && !is_compacted) {
    WayBack& way = ways.emplace_back(WayBack{std::move(*ends)});
    for (const auto& [partition, shifts] : theirs->shifts) way.shifts[partition] = shifts.inverse();
  }
  const auto kept = [](const WayBack& way) {
    return std::accumulate(way.ends.begin(), way.ends.end(), 0.0L);
  };
  return ways.empty() ? std::nullopt : std::optional(std::ranges::max(ways, {}, kept));
}

}  // namespace

// Returns the topic here of which the source's topic is a promoted copy, or null.
const Ancestor* Planner::original_of(const PlannedTopic& planned) const {
  const SourceTopic& there = planned.there;
  if (!there.mirror || there.mirror->state != MirrorTopicState::kPromoted) return nullptr;
  for (const Ancestor& ancestor : planned.lineage) {
    const control::TopicPtr topic = here_.image.find_topic(ancestor.topic);
    if (ancestor.cluster_id == here_.cluster_id && topic &&
        common_ends(lineage_here(*topic), planned.lineage, 0))
      return &ancestor;
  }
  return nullptr;
}

// A promoted copy of a topic here goes back to that topic, unless the link already mirrors it elsewhere.
std::string Planner::choose_home(const PlannedTopic& planned) {
  const Ancestor* original = original_of(planned);
  if (original == nullptr || original->topic == planned.into) return planned.into;
  const MirrorTopic* record = here_.mirrors.find(planned.into);
  if (record == nullptr || record->link != link_.name) return original->topic;
  plan_.returns.emplace(
      original->topic,
      fail(Errc::kInvalidArgument, fmt::format("the link already copies {0} of its source into {1} here. "
                                               "Save any records that only {1} has, delete it, "
                                               "and run 'tributary config unset --broker-defaults {2}{1}'",
                                               planned.topic, planned.into, kMirrorConfigPrefix)));
  return planned.into;
}

void Planner::mirror(const PlannedTopic& planned) {
  const MirrorTopic* record = here_.mirrors.find(planned.into);
  const control::TopicPtr topic = here_.image.find_topic(planned.into);
  if (topic && (record == nullptr || record->state == MirrorTopicState::kPromoted))
    offer_return(planned, *topic);
  const bool is_ours = record != nullptr && record->link == link_.name;
  if (std::string fault = fault_of(record, planned, topic != nullptr); !fault.empty())
    return is_ours ? refuse_for_good(planned.into, std::move(fault)) : refuse(planned.into, std::move(fault));
  if (is_ours && has_left_its_source(record->state)) return;
  if (topic && has_other_source(*record, planned)) return rejoin(*record, planned, *topic);
  if (std::string why = is_ours && !topic ? why_deleted_mirror_waits(*record, planned) : ""; !why.empty())
    return refuse(planned.into, std::move(why));

  // The record is written before the topic exists, so that no client writes to it. The id of an archived one
  // follows later, for the hourly files of the next mirror with this name.
  MirrorTopic wanted = record_for(planned, is_ours ? *record : MirrorTopic{});
  if (!topic && !wanted.own_id.is_zero()) {
    wanted.predecessor = fmt::format("{}/{}/{}", here_.cluster_id, planned.into, wanted.own_id.to_string());
    wanted.is_restored = false;
    wanted.shifts.clear();
    wanted.former_sources.clear();
  }
  if (!topic || here_.is_archived(planned.into)) wanted.own_id = topic ? topic->id : Uuid{};
  const SourceTopic& there = planned.there;
  std::optional<MirrorSettings> settings;
  if (there.configs) settings = settings_for(planned, wanted);
  // These states end within moments (promotion.h), and a record that is written later would bring them back.
  const bool is_passing =
      is_ours && topic &&
      (record->state == MirrorTopicState::kReturning || record->state == MirrorTopicState::kRejoining);
  if (is_ours && topic) receive_handover(planned, wanted);
  if (!is_ours || (wanted != *record && !is_passing)) plan_.records.emplace(planned.into, wanted);
  if (!is_ours || !is_copied(record->state)) return;

  const std::optional<TopicStart> start = topic ? accounted_start(planned, *topic) : std::nullopt;
  if (settings) protect_records(planned, wanted, *settings);
  if (!there.configs_fault.empty()) plan_.remarks.emplace(planned.into, there.configs_fault);
  if (settings && !settings->remark.empty()) plan_.remarks.emplace(planned.into, settings->remark);
  if (topic) {
    if (settings) follow_configs(planned.into, settings->values);
    if (start) feed_mirror(planned, *topic, *record, *start);
  } else if (!settings && !there.configs_fault.empty()) {
    refuse(planned.into, there.configs_fault);
  } else if (settings && record->own_id.is_zero()) {
    want_starts(planned);
    plan_.topics.push_back({planned.into, static_cast<int32_t>(there.partitions.size()), settings->values});
  }
}

// Also notes in `record` if the mirror has its own retention from now on.
MirrorSettings Planner::settings_for(const PlannedTopic& planned, MirrorTopic& record) const {
  const bool may_keep_more = source_.hold.has_value() || record.has_own_retention;
  MirrorSettings settings =
      mirror_settings(link_.flows[planned.flow], planned.there, here_.defaults, may_keep_more);
  record.has_own_retention |= settings.has_own_retention;
  for (const std::string name : {"schema.validation.key", "schema.validation.value"}) {
    if (has_schemas_flow(link_)) break;
    if (const auto demand = settings.values.extract(name); demand && demand.mapped() != "none")
      settings.add_remark(fmt::format("{} is not copied, because the link copies no schemas", name));
    if (auto own = own_setting(planned.into, name)) settings.values[name] = *own;
  }
  // A mirror gets the protection of its source, and only an operator takes it away.
  const std::string protection(control::kProtectedSetting);
  if (auto own = own_setting(planned.into, protection))
    settings.values[protection] = *own;
  else if (settings.values[protection] != "true")
    settings.values.erase(protection);
  if (planned.into == wire::kSchemasTopic) settings.values["flush.messages"] = "1";
  // A topic that has failed back will be the original again, on disks that were made for its retention.
  if (here_.image.find_topic(planned.into) && !planned.lineage.empty() &&
      planned.lineage.back().cluster_id == here_.cluster_id) {
    settings.values.erase("retention.ms");
    if (auto own = own_setting(planned.into, "retention.ms")) settings.values["retention.ms"] = *own;
  }
  return settings;
}

// A new topic would take the name, and so keep the restore of the old one out. Returns an empty text if the
// source still has all that the mirror had.
std::string Planner::why_deleted_mirror_waits(const MirrorTopic& record, const PlannedTopic& planned) {
  const bool may_have_had_more = record.has_own_retention || !record.shifts.empty();
  if (record.own_id.is_zero() || !here_.is_archived(planned.into) || !may_have_had_more ||
      has_other_source(record, planned))
    return {};
  plan_.without_starts.insert(planned.topic);
  const auto& starts = planned.there.starts;
  if (starts && record.shifts.empty() && std::ranges::all_of(*starts, [](Offset one) { return one == 0; }))
    return {};
  return fmt::format(
      "it was deleted, and the archive may have records that the source no longer has. Run 'tributary "
      "restore {0}', or copy it again from the source with 'tributary config unset --broker-defaults {1}{0}'",
      planned.into, kMirrorConfigPrefix);
}

MirrorTopic Planner::record_for(const PlannedTopic& planned, MirrorTopic record) const {
  const SourceTopic& there = planned.there;
  record.link = link_.name;
  record.flow = link_.flows[planned.flow].name;
  record.cluster_id = source_.cluster_id;
  record.topic = planned.topic;
  if (!there.id.is_zero()) record.topic_id = there.id;
  record.origins = planned.origins;
  record.ancestors = planned.lineage;
  record.generation =
      generation_of(there.mirror ? &*there.mirror : nullptr, there.id).value_or(record.generation);
  if (there.layout.topic_id == there.id) {
    record.layout.steps = there.layout.steps;
    record.layout.by_key = there.layout.by_key;
  } else if (there.mirror && there.mirror->describes(there.id)) {
    record.layout = there.mirror->layout;
  }
  return record;
}

void Planner::offer_return(const PlannedTopic& planned, const control::TopicImage& topic) {
  const SourceTopic& there = planned.there;
  const MirrorTopic* before = here_.mirrors.find(topic.name);
  auto way = find_way_back(planned, topic, lineage_here(topic), before, has_policy(topic.name, "compact"));
  const auto no = [&](std::string why) {
    plan_.returns.emplace(topic.name, fail(Errc::kInvalidArgument, std::move(why)));
  };
  if (!way) {
    if (!there.mirror || there.mirror->cluster_id != here_.cluster_id) return;
    return no(there.mirror->topic_id == topic.id
                  ? "the source does not know up to which offset both clusters have the same records"
                  : fmt::format("the source copied another topic: {} with id {}", there.mirror->topic,
                                there.mirror->topic_id.to_string()));
  }
  counterparts_.emplace(topic.name, &there);
  const Direction direction = direction_of(planned, topic);
  if (direction == Direction::kYields && there.mirror && there.mirror->state == MirrorTopicState::kPromoted &&
      there.mirror->replaces)
    successors_.emplace(topic.name, planned.topic);
  if (direction == Direction::kLeads)
    return no(
        fmt::format("it has replaced {} of the source, so it has the newer records. Fail back in the "
                    "source cluster, {}, instead",
                    planned.topic, source_.cluster_id));
  if (direction == Direction::kInDoubt && there.order && there.order->is_running())
    return no("the source's topic is failing back to this one");
  if (there.partitions.size() < topic.partitions.size())
    return no(fmt::format("it has {} partitions here, but only {} at the source; add partitions to {} there",
                          topic.partitions.size(), there.partitions.size(), planned.topic));
  MirrorTopic record = record_for(planned, {});
  record.state = MirrorTopicState::kReturning;
  if (here_.is_archived(topic.name)) record.own_id = topic.id;
  record.ends = std::move(way->ends);
  record.shifts = std::move(way->shifts);
  record.has_own_retention = source_.hold.has_value();  // it may have older records than the source
  if (before != nullptr) record.predecessor = before->predecessor_of(topic.id);
  if (direction == Direction::kInDoubt)
    record.reason =
        "it was promoted in this cluster, so the failback normally belongs in the other one. To undo the "
        "promotion instead, name the topic with --topic";
  note_trims(planned, record, direction == Direction::kInDoubt);
  plan_.returns.emplace(topic.name, std::move(record));
}

// Returns why the mirror cannot continue. If it was deleted here, it may begin again with any source topic.
std::string Planner::fault_of(const MirrorTopic* record, const PlannedTopic& planned, bool exists) const {
  const auto offer = plan_.returns.find(planned.into);
  const bool may_return = offer != plan_.returns.end() && offer->second;
  const bool is_foreign = record != nullptr && record->link != link_.name;
  const bool is_own = record == nullptr || (is_foreign && record->state == MirrorTopicState::kPromoted);
  if (is_own && exists)
    return fmt::format("a topic of this name exists here and is not a mirror{}",
                       may_return
                           ? fmt::format("; 'tributary link failback {} --dry-run' shows what it takes "
                                         "to become one",
                                         link_.name)
                           : "");
  if (record == nullptr) return control::target_name_fault(planned.into).value_or("");
  if (record->link.empty()) return record->reason;
  if (record->is_restoring()) return "waiting until it is restored from the archive";
  if (is_own)
    return fmt::format(
        "link {} previously promoted a topic of this name; to copy it again, run: tributary config unset "
        "--broker-defaults {}{}",
        record->link, kMirrorConfigPrefix, planned.into);
  if (!is_foreign && (has_left_its_source(record->state) || forks_of(*record, planned, 0))) return {};
  if (is_foreign || record->topic != planned.topic)
    return fmt::format("it is a mirror of {} and belongs to link {}", record->topic, record->link);
  if (!exists || !has_other_source(*record, planned)) return {};
  return fmt::format(
      "the source topic was deleted and recreated (new ID {}, previous ID {}); restore it there, or delete "
      "the topic here to copy the new one",
      planned.there.id.to_string(), record->topic_id.to_string());
}

// A topic of the same descent takes the place of the mirror's source.
void Planner::rejoin(const MirrorTopic& record, const PlannedTopic& planned,
                     const control::TopicImage& topic) {
  if (record.state == MirrorTopicState::kPromoting)
    return refuse(
        planned.into,
        "the source topic was replaced; 'link resume --topic' cancels the promotion and resumes mirroring");
  if (record.state != MirrorTopicState::kMirror) return;
  MirrorTopic next = record_for(planned, record);
  next.state = MirrorTopicState::kRejoining;
  next.has_own_retention |= source_.hold.has_value();
  next.ends = forks_of(record, planned, topic.partitions.size()).value();
  prefer_former_sources(record, planned, next);
  plan_.records.emplace(planned.into, std::move(next));
}

// In its normal form, because the controller changes nothing if only the form differs.
std::optional<std::string> Planner::own_setting(const std::string& topic, std::string_view name) const {
  const control::ConfigMap* own = here_.image.find_config(control::ResourceType::kTopic, topic);
  if (own == nullptr || !own->contains(name)) return std::nullopt;
  const std::string& value = own->find(name)->second;
  return config::normalize_topic_config(name, value).value_or(value);
}

std::string Planner::default_setting(std::string_view name) const {
  const auto found = here_.defaults.find(std::string(name));
  return found == here_.defaults.end() ? "" : found->second.value;
}

std::string Planner::setting_in_force(const std::string& topic, std::string_view name) const {
  return own_setting(topic, name).value_or(default_setting(name));
}

bool Planner::has_policy(const std::string& topic, std::string_view word) const {
  return setting_in_force(topic, "cleanup.policy").find(word) != std::string::npos;
}

void Planner::follow_configs(const std::string& topic, const std::map<std::string, std::string>& settings) {
  for (const std::string_view name : mirrored_configs()) {
    const auto found = settings.find(std::string(name));
    auto wanted = found == settings.end() ? std::nullopt : std::optional(found->second);
    if (wanted != own_setting(topic, name))
      plan_.configs.push_back({topic, std::string(name), std::move(wanted)});
  }
}

void Planner::feed_mirror(const PlannedTopic& planned, const control::TopicImage& topic,
                          const MirrorTopic& record, const TopicStart& start) {
  const SourceTopic& there = planned.there;
  if (topic.partitions.size() > there.partitions.size())
    refuse_for_good(
        planned.into,
        fmt::format(
            "it has {} partitions here, but only {} at the source; add partitions to the source topic",
            topic.partitions.size(), there.partitions.size()));
  if (topic.partitions.size() < there.partitions.size())
    plan_.partitions.emplace(planned.into, static_cast<int32_t>(there.partitions.size()));
  refuse_leaderless(topic);
  if (!record.shifts.empty()) {
    std::string& remark = plan_.remarks[planned.into];
    remark += fmt::format(
        "{}the mirror's offsets differ from the source's in {} of its partitions, because the source lost "
        "records that had already been copied",
        remark.empty() ? "" : "; ", record.shifts.size());
  }
  if (topic.partitions.size() >= there.partitions.size()) note_fed(topic);
  const bool has_own_retention =
      record.has_own_retention || link_.flows[planned.flow].retention_ms || has_operators_retention(planned);
  for (size_t i = 0; i < std::min(topic.partitions.size(), there.partitions.size()); ++i) {
    if (topic.partitions[i].leader != here_.self) continue;
    const auto index = static_cast<int32_t>(i);
    Feed& feed = plan_.feeds.emplace_back(Feed{
        planned.flow, planned.topic, there.id, index, there.partitions[i].leader, there.partitions[i].epoch,
        topic.id, index, record.state == MirrorTopicState::kPromoting, start.of(i)});
    feed.shifts = record.shifts_of(index);
    feed.has_own_retention = has_own_retention;
    feed.gaps = stored_.gaps_of(account_name(planned), index);
  }
}

}  // namespace tributary::link
