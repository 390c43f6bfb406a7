#include "tributary/link/start_points.h"

#include <algorithm>

#include "json_fields.h"
#include "tributary/base/crc32c.h"
#include "tributary/link/plan.h"

namespace tributary::link {
namespace {

using nlohmann::json;

constexpr size_t kMostPartitions = 1'000'000;

std::string text_of(const Uuid& topic_id, const std::vector<Offset>& ends) {
  json object{{"partitions", ends.size()}};
  if (!topic_id.is_zero()) object["topic_id"] = topic_id.to_string();
  const std::string without = json_text(object);
  object["ends"] = ends;
  std::string text = json_text(object);
  return text.size() <= kLongestConfigValue ? text : without;
}

// Returns null if the text is for another topic id or cannot be read.
std::optional<std::vector<Offset>> parse(const std::string& text, const Uuid& topic_id) {
  const json object = read_json(text);
  if (!object.is_object()) return std::nullopt;
  const json id = object.value("topic_id", json()), count = object.value("partitions", json());
  const auto known = id.is_string() ? Uuid::parse(id.get<std::string>()) : std::nullopt;
  if (known && !topic_id.is_zero() && *known != topic_id) return std::nullopt;
  if (!count.is_number_unsigned() || count > kMostPartitions) return std::nullopt;
  std::vector<Offset> ends(count, -1);
  const json known_ends = object.value("ends", json::array());
  for (size_t i = 0; i < std::min(ends.size(), known_ends.size()); ++i) {
    if (known_ends[i].is_number_integer()) ends[i] = known_ends[i];
  }
  return ends;
}

// Identifies the flow's choice of topics. If it changes, `start: latest` applies to its new topics again.
std::string choice_of(const FlowDefinition& flow) {
  return fmt::format("{:08x}", crc32c(as_bytes(json_text(json{flow.topics, flow.exclude}))));
}

}  // namespace

StartAt TopicStart::of(size_t partition) const {
  if (partition >= ends.size()) {
    StartAt start = others;
    if (partition < first_seen.size()) start.first_seen = first_seen[partition];
    return start;
  }
  if (ends[partition] < 0) return {.kind = StartAt::Kind::kLatest};
  return {.kind = StartAt::Kind::kOffset, .offset = ends[partition]};
}

StartPoints::StartPoints(const LinkDefinition& link, const control::ConfigMap* defaults)
    : link_(link), defaults_(defaults) {}

std::string StartPoints::key_of(size_t flow) const {
  return fmt::format("{}{}.{}", kStartConfigPrefix, link_.name, link_.flows[flow].name);
}

bool StartPoints::is_noted(size_t flow) const {
  if (defaults_ == nullptr) return false;
  const auto known = defaults_->find(key_of(flow));
  return known != defaults_->end() && known->second == choice_of(link_.flows[flow]);
}

std::optional<TopicStart> StartPoints::find(const ChosenTopic& chosen, const SourceTopic& there) {
  const FlowDefinition& flow = link_.flows[chosen.flow];
  if (flow.start.kind != StartAt::Kind::kLatest) return TopicStart{{}, flow.start};
  const std::string key = fmt::format("{}.{}", key_of(chosen.flow), chosen.topic);
  if (defaults_ != nullptr) {
    const auto known = defaults_->find(key);
    auto ends = known == defaults_->end() ? std::nullopt : parse(known->second, there.id);
    if (ends) return TopicStart{std::move(*ends), {}};
  }
  if (is_noted(chosen.flow)) {
    topics_.emplace_back(key, text_of(there.id, {}));
  } else if (there.ends) {
    topics_.emplace_back(key, text_of(there.id, *there.ends));
  } else {
    without_ends_.insert(chosen.topic);
  }
  return std::nullopt;
}

std::vector<std::pair<std::string, std::string>> StartPoints::changes() const {
  auto all = topics_;
  for (size_t i = 0; i < link_.flows.size() && without_ends_.empty(); ++i) {
    if (link_.flows[i].start.kind == StartAt::Kind::kLatest && !is_noted(i))
      all.emplace_back(key_of(i), choice_of(link_.flows[i]));
  }
  return all;
}

Rewind read_rewind(std::string_view link, std::string_view flow, const control::ConfigMap* defaults) {
  if (defaults == nullptr) return {};
  const auto text = defaults->find(fmt::format("{}{}.{}", kRewindConfigPrefix, link, flow));
  const json object = text == defaults->end() ? json() : read_json(text->second);
  if (!object.is_object()) return {};
  const json number = object.value("number", json()), to = object.value("to", json());
  const auto start = parse_start(to.is_string() ? to.get<std::string>() : "");
  if (!number.is_number_integer() || !start) return {};
  return {number, *start};
}

Offset first_offset(const StartAt& start, Offset source_start, Offset source_end, Offset at_time) {
  const Offset earliest = start.first_seen < 0 ? source_start : std::min(start.first_seen, source_start);
  switch (start.kind) {
    case StartAt::Kind::kEarliest:
      return earliest;
    case StartAt::Kind::kLatest:
      return source_end;
    case StartAt::Kind::kTime: {
      // Only an older record that is still there shows that the deleted ones were too old.
      const Offset first = at_time >= 0 ? at_time : source_end;
      return first > source_start ? first : earliest;
    }
    case StartAt::Kind::kOffset:
      return std::min(start.offset, std::max(source_start, source_end));
  }
  return source_start;
}

}  // namespace tributary::link
