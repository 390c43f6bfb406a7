#include "tributary/link/mirror_topic.h"

#include "json_fields.h"
#include "tributary/link/definition.h"

namespace tributary::link {
namespace {

using nlohmann::json;
using State = MirrorTopicState;

constexpr Choice<State> kStates[] = {{"mirror", State::kMirror},       {"paused", State::kPaused},
                                     {"promoting", State::kPromoting}, {"detaching", State::kDetaching},
                                     {"promoted", State::kPromoted},   {"returning", State::kReturning}};

// Leaves `id` as it is if the field is missing.
Status read_topic_id(Fields& fields, const char* name, Uuid& id) {
  std::string text;
  TRIBUTARY_TRY(fields.read(name, text));
  if (text.empty()) return {};
  const auto parsed = Uuid::parse(text);
  if (!parsed) return wrong(name, fmt::format("\"{}\" is not a topic id", text));
  id = *parsed;
  return {};
}

}  // namespace

std::string_view name_of(MirrorTopicState state) { return name_of(kStates, state); }

Result<MirrorTopic> parse_mirror_topic(std::string_view text) {
  const json object = read_json(text);
  if (!object.is_object()) return fail(Errc::kInvalidArgument, "expected a JSON object");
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
  if (mirror.link.empty() || mirror.topic.empty()) return wrong("link, topic", "required");
  TRIBUTARY_TRY(read_topic_id(fields, "topic_id", mirror.topic_id));
  TRIBUTARY_TRY(read_topic_id(fields, "restored_id", mirror.restored_id));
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
  if (!mirror.restored_id.is_zero()) object["restored_id"] = mirror.restored_id.to_string();
  std::string text = json_text(object);
  if (text.size() <= kLongestConfigValue) return text;
  object["ends"] = {-1};
  return json_text(object);
}

std::shared_ptr<const MirrorTopics> MirrorTopics::read(const control::ConfigMap* defaults,
                                                       const MirrorTopics& before) {
  auto topics = std::make_shared<MirrorTopics>();
  if (defaults == nullptr) return topics;
  for (auto at = defaults->lower_bound(kMirrorConfigPrefix);
       at != defaults->end() && at->first.starts_with(kMirrorConfigPrefix); ++at) {
    const auto& [key, text] = *at;
    std::string name = key.substr(kMirrorConfigPrefix.size());
    const auto known = before.topics_.find(name);
    if (known != before.topics_.end() && known->second->text == text) {
      topics->topics_.insert(*known);
      continue;
    }
    auto entry = std::make_shared<Entry>(Entry{text, {}});
    if (auto mirror = parse_mirror_topic(text)) {
      entry->mirror = std::move(*mirror);
    } else {
      entry->mirror.reason = fmt::format("{}: {}", key, mirror.error().message);
    }
    topics->topics_.emplace(std::move(name), std::move(entry));
  }
  return topics;
}

const MirrorTopic* MirrorTopics::find(std::string_view topic) const {
  const auto at = topics_.find(topic);
  return at == topics_.end() ? nullptr : &at->second->mirror;
}

std::string_view MirrorTopics::cluster_of(std::string_view link) const {
  for (const auto& [topic, entry] : topics_) {
    if (entry->mirror.link == link) return entry->mirror.cluster_id;
  }
  return {};
}

}  // namespace tributary::link
