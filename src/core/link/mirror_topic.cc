#include "tributary/link/mirror_topic.h"

#include "json_fields.h"
#include "tributary/link/definition.h"

namespace tributary::link {
namespace {

using nlohmann::json;
using State = MirrorTopicState;

constexpr Choice<State> kStates[] = {{"mirror", State::kMirror},       {"paused", State::kPaused},
                                     {"promoting", State::kPromoting}, {"detaching", State::kDetaching},
                                     {"promoted", State::kPromoted},   {"returning", State::kReturning},
                                     {"rejoining", State::kRejoining}};

constexpr Choice<HandoverStep> kHandoverSteps[] = {{"none", HandoverStep::kNone},
                                                   {"catching-up", HandoverStep::kCatchingUp},
                                                   {"ready", HandoverStep::kReady},
                                                   {"cancelled", HandoverStep::kCancelled}};

Status read_ancestors(const json* list, Lineage& ancestors) {
  if (list == nullptr) return {};
  if (!list->is_array()) return wrong("ancestors", "expected a list");
  for (const json& item : *list) {
    Fields fields(item, "ancestors");
    Ancestor& one = ancestors.emplace_back();
    TRIBUTARY_TRY(fields.read("cluster_id", one.cluster_id));
    TRIBUTARY_TRY(fields.read("topic", one.topic));
    TRIBUTARY_TRY(fields.read("topic_id", one.topic_id));
    TRIBUTARY_TRY(fields.read("ends", one.ends));
    if (std::ranges::any_of(one.ends, [](Offset end) { return end < 0; }))
      return wrong("ancestors", "an end is negative");
  }
  return {};
}

Status read_shifts(const json* list, std::map<int32_t, OffsetShifts>& shifts) {
  if (list == nullptr) return {};
  const auto malformed = wrong("shifts", "expected a list of [PARTITION, FROM, BY] in ascending order");
  const auto fits = [](const json& one) {
    return one.is_number_integer() && one < INT64_MAX / 4 && one > INT64_MIN / 4;
  };
  if (!list->is_array()) return malformed;
  for (const json& item : *list) {
    if (!item.is_array() || item.size() != 3 || !std::ranges::all_of(item, fits) || item[0] < 0 ||
        item[0] > INT32_MAX)
      return malformed;
    auto& all = shifts[item[0].get<int32_t>()].all;
    const OffsetShifts::Shift shift{item[1].get<Offset>(), item[2].get<Offset>()};
    const OffsetShifts::Shift last = all.empty() ? OffsetShifts::Shift{-1, 0} : all.back();
    if (shift.from <= last.from || shift.from + shift.by <= last.from + last.by) return malformed;
    all.push_back(shift);
  }
  return {};
}

Status read_former_sources(const json* list, std::vector<MirrorTopic::FormerSource>& sources) {
  if (list == nullptr) return {};
  if (!list->is_array()) return wrong("former_sources", "expected a list");
  for (const json& item : *list) {
    Fields fields(item, "former_sources");
    MirrorTopic::FormerSource& one = sources.emplace_back();
    TRIBUTARY_TRY(read_ancestors(fields.find("ancestors"), one.lineage));
    TRIBUTARY_TRY(read_shifts(fields.find("shifts"), one.shifts));
  }
  return {};
}

Status read_origin(Fields& fields, MirrorTopic& mirror) {
  TRIBUTARY_TRY(read_ancestors(fields.find("ancestors"), mirror.ancestors));
  TRIBUTARY_TRY(read_shifts(fields.find("shifts"), mirror.shifts));
  TRIBUTARY_TRY(read_former_sources(fields.find("former_sources"), mirror.former_sources));
  if (const json* layout = fields.find("layout")) mirror.layout = parse_layout(json_text(*layout));
  TRIBUTARY_TRY(fields.read("predecessor", mirror.predecessor));
  TRIBUTARY_TRY(fields.read("restored", mirror.is_restored));
  TRIBUTARY_TRY(fields.read("generation", mirror.generation));
  if (mirror.generation > INT32_MAX) return wrong("generation", "too large");
  TRIBUTARY_TRY(fields.read("replaces", mirror.replaces));
  TRIBUTARY_TRY(fields.read("handover", kHandoverSteps, mirror.handover.step));
  TRIBUTARY_TRY(fields.read("handover_id", mirror.handover.id));
  return fields.read("resumes", mirror.resumes);
}

void write_lineage(const Lineage& lineage, const std::map<int32_t, OffsetShifts>& all_shifts, json& object) {
  for (const Ancestor& one : lineage)
    object["ancestors"].push_back({{"cluster_id", one.cluster_id},
                                   {"topic", one.topic},
                                   {"topic_id", one.topic_id.to_string()},
                                   {"ends", one.ends}});
  for (const auto& [partition, shifts] : all_shifts) {
    for (const auto& [from, by] : shifts.all) object["shifts"].push_back({partition, from, by});
  }
}

void write_origin(const MirrorTopic& mirror, json& object) {
  write_lineage(mirror.ancestors, mirror.shifts, object);
  for (const auto& [lineage, shifts] : mirror.former_sources)
    write_lineage(lineage, shifts, object["former_sources"].emplace_back(json::object()));
  if (!mirror.layout.steps.empty()) object["layout"] = read_json(to_json(mirror.layout));
  if (!mirror.predecessor.empty()) object["predecessor"] = mirror.predecessor;
  if (mirror.is_restored) object["restored"] = true;
  if (mirror.generation > 0) object["generation"] = mirror.generation;
  if (mirror.replaces) object["replaces"] = true;
  if (mirror.handover != MirrorTopic::Handover{}) {
    object["handover"] = name_of(kHandoverSteps, mirror.handover.step);
    object["handover_id"] = mirror.handover.id;
  }
  if (!mirror.resumes.empty()) object["resumes"] = mirror.resumes;
}

// Earlier versions take a record with restored_id for that of a restore.
const char* own_id_field(const MirrorTopic& mirror) {
  return mirror.link == kArchiveLink ? "restored_id" : "own_id";
}

}  // namespace

// Nobody but its link creates a topic that is copied. Earlier versions noted no id when they promoted one.
bool MirrorTopic::describes(const Uuid& id) const {
  if (link.empty() || link == kArchiveLink) return !link.empty() && own_id == id;
  return !has_left_its_source(state) || own_id.is_zero() || own_id == id;
}

std::string MirrorTopic::predecessor_of(const Uuid& id) const {
  if (!describes(id)) return {};
  return link == kArchiveLink ? fmt::format("{}/{}/{}", cluster_id, topic, topic_id.to_string())
                              : predecessor;
}

// Whoever restores a topic under another name wants its records once more.
Lineage MirrorTopic::lineage_of(std::string_view name, const Uuid& id, size_t partitions) const {
  const bool is_settled = link != kArchiveLink || (topic == name && state == State::kPromoted);
  const bool knows_ends = ends.empty() ? state != State::kPromoted : std::ranges::min(ends) >= 0;
  if (!describes(id) || !is_settled || !knows_ends) return {};
  std::vector<Offset> same = ends;
  if (same.empty() && !shifts.empty()) same.resize(partitions, kAllOffsets);
  for (size_t i = 0; i < same.size(); ++i) {
    const OffsetShifts moved = shifts_of(static_cast<int32_t>(i));
    for (const auto& [from, by] : moved.all) same[i] = std::min({same[i], from, from + by});
  }
  return cut(descend({cluster_id, topic, topic_id}, ancestors), same);
}

OffsetShifts MirrorTopic::shifts_of(int32_t partition) const {
  const auto found = shifts.find(partition);
  return found == shifts.end() ? OffsetShifts{} : found->second;
}

std::string_view name_of(MirrorTopicState state) { return name_of(kStates, state); }

std::optional<int64_t> generation_of(const MirrorTopic* record, const Uuid& id) {
  if (record == nullptr || !record->describes(id)) return 0;
  // A recovery keeps the generation of a topic that had replaced another one.
  if (record->link == kArchiveLink)
    return record->generation > 0 ? std::optional(record->generation + 1) : std::nullopt;
  return record->generation + (has_left_its_source(record->state) ? 1 : 0);
}

Offset common_end(const MirrorTopic& mirror, int32_t partition) {
  const auto index = static_cast<size_t>(partition);
  return index < mirror.ends.size() ? std::max<Offset>(mirror.ends[index], 0) : 0;
}

Result<MirrorTopic> parse_mirror_topic(std::string_view text) {
  TRIBUTARY_ASSIGN(const json object, object_in(text));
  Fields fields(object, "");
  MirrorTopic mirror;
  TRIBUTARY_TRY(fields.read("link", mirror.link));
  TRIBUTARY_TRY(fields.read("flow", mirror.flow));
  TRIBUTARY_TRY(fields.read("cluster_id", mirror.cluster_id));
  TRIBUTARY_TRY(fields.read("topic", mirror.topic));
  TRIBUTARY_TRY(fields.read("state", kStates, mirror.state));
  TRIBUTARY_TRY(fields.read("reason", mirror.reason));
  TRIBUTARY_TRY(fields.read("origins", mirror.origins));
  TRIBUTARY_TRY(fields.read("ends", mirror.ends));
  TRIBUTARY_TRY(fields.read("from_ms", mirror.from_ms));
  TRIBUTARY_TRY(fields.read("until_ms", mirror.until_ms));
  TRIBUTARY_TRY(fields.read("include_deleted", mirror.includes_deleted));
  TRIBUTARY_TRY(fields.read("lost_ms", mirror.lost_ms));
  TRIBUTARY_TRY(fields.read("promoted_at", mirror.promoted_at));
  if (mirror.link.empty() || mirror.topic.empty()) return wrong("link, topic", "required");
  TRIBUTARY_TRY(fields.read("topic_id", mirror.topic_id));
  TRIBUTARY_TRY(fields.read(own_id_field(mirror), mirror.own_id));
  TRIBUTARY_TRY(fields.read("own_retention", mirror.has_own_retention));
  TRIBUTARY_TRY(read_origin(fields, mirror));
  return mirror;
}

std::string to_json(const MirrorTopic& mirror) {
  json object{{"link", mirror.link},
              {"flow", mirror.flow},
              {"cluster_id", mirror.cluster_id},
              {"topic", mirror.topic},
              {"state", name_of(kStates, mirror.state)}};
  if (!mirror.topic_id.is_zero()) object["topic_id"] = mirror.topic_id.to_string();
  if (!mirror.reason.empty()) object["reason"] = mirror.reason;
  if (!mirror.origins.empty()) object["origins"] = mirror.origins;
  if (!mirror.ends.empty()) object["ends"] = mirror.ends;
  if (mirror.from_ms > 0) object["from_ms"] = mirror.from_ms;
  if (mirror.until_ms < INT64_MAX) object["until_ms"] = mirror.until_ms;
  if (mirror.includes_deleted) object["include_deleted"] = true;
  if (mirror.lost_ms > 0) object["lost_ms"] = mirror.lost_ms;
  if (!mirror.own_id.is_zero()) object[own_id_field(mirror)] = mirror.own_id.to_string();
  if (mirror.promoted_at > 0) object["promoted_at"] = mirror.promoted_at;
  if (mirror.has_own_retention) object["own_retention"] = true;
  write_origin(mirror, object);
  std::string text = json_text(object);
  if (text.size() > kLongestConfigValue && object.erase("former_sources") > 0) text = json_text(object);
  for (size_t kept = mirror.ancestors.size(); kept > 0 && text.size() > kLongestConfigValue; --kept) {
    object["ancestors"].erase(kept - 1);
    text = json_text(object);
  }
  if (text.size() <= kLongestConfigValue) return text;
  object["ends"] = {-1};
  return json_text(object);
}

std::shared_ptr<const MirrorTopics> MirrorTopics::read(const control::ConfigMap* defaults,
                                                       const MirrorTopics& before) {
  auto topics = std::make_shared<MirrorTopics>(before);
  topics->settings_ = defaults != nullptr ? *defaults : control::ConfigMap();
  const auto follow = [&](const std::string& key, const std::string* was, const std::string* text) {
    if (!key.starts_with(kMirrorConfigPrefix)) return;
    const std::string name = key.substr(kMirrorConfigPrefix.size());
    if (was != nullptr) topics->remove(name);
    if (text == nullptr) return;
    auto record = parse_mirror_topic(*text);
    MirrorTopic unreadable;
    if (!record) unreadable.reason = fmt::format("{}: {}", key, record.error().message);
    topics->add(name, std::move(record).value_or(std::move(unreadable)));
  };
  control::ConfigMap::for_each_change(&before.settings_, defaults, follow);
  return topics;
}

void MirrorTopics::add(const std::string& name, MirrorTopic record) {
  const auto mirror = std::make_shared<const MirrorTopic>(std::move(record));
  topics_.set(name, mirror);
  if (mirror->state == MirrorTopicState::kPromoted) promoted_.set(name, mirror);
  if (is_on_its_way(mirror->state) || mirror->state == MirrorTopicState::kReturning ||
      mirror->is_restoring() || mirror->handover.step == HandoverStep::kCatchingUp)
    unsettled_.set(name, mirror);
  const Records* known = by_link_.find(mirror->link);
  Records own = known != nullptr ? *known : Records();
  own.set(name, mirror);
  by_link_.set(mirror->link, std::move(own));
}

void MirrorTopics::remove(const std::string& name) {
  const std::string link = find(name)->link;
  Records own = *by_link_.find(link);
  for (Records* records : {&topics_, &unsettled_, &promoted_, &own}) records->erase(name);
  own.empty() ? by_link_.erase(link) : by_link_.set(link, std::move(own));
}

const MirrorTopic* MirrorTopics::find(std::string_view topic) const {
  const auto* mirror = topics_.find(topic);
  return mirror != nullptr ? mirror->get() : nullptr;
}

std::string_view MirrorTopics::cluster_of(std::string_view link) const {
  const Records* own = by_link_.find(link);
  return own != nullptr ? own->begin()->second->cluster_id : std::string_view();
}

}  // namespace tributary::link
