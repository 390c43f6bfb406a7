#include "tributary/archive/topics_to_check.h"

#include "tributary/archive/hourly_topic.h"
#include "tributary/archive/topic_manifest.h"
#include "tributary/archive/write_once.h"
#include "tributary/base/json.h"

namespace tributary::archive {
namespace {

constexpr uint64_t kLargestTopicList = 256 << 20;

std::string topic_list_key(const std::string& cluster_id) { return cluster_id + "/check-topics.json"; }

std::optional<TopicsToCheck> parse_topic_list(std::string_view text) {
  const nlohmann::json object = read_json(text);
  if (!object.is_object()) return std::nullopt;
  TopicsToCheck topics{.names = {}, .is_stored = true};
  for (const auto& [key, name] : object.items()) {
    const auto id = Uuid::parse(key);
    if (!id || !name.is_string()) return std::nullopt;
    topics.names.emplace(*id, name.get<std::string>());
  }
  return topics;
}

Result<TopicsToCheck> list_every_topic(ObjectStore& store, const std::string& cluster_id) {
  TopicsToCheck topics;
  TRIBUTARY_ASSIGN(const auto names, list_names(store, cluster_id + "/"));
  for (const std::string& name : names) {
    TRIBUTARY_ASSIGN(const auto namesakes, list_namesakes(store, cluster_id, name));
    for (const HourlyTopic& topic : namesakes) topics.names.emplace(topic.id, name);
  }
  return topics;
}

}  // namespace

Result<TopicsToCheck> read_topics_to_check(ObjectStore& store, const std::string& cluster_id) {
  const std::string key = topic_list_key(cluster_id);
  TRIBUTARY_ASSIGN(const std::string version, newest_version(store, key));
  const auto content = store.get(version.empty() ? key : version, 0, kLargestTopicList);
  if (!content && content.error().code == Errc::kIo) return tl::unexpected<Error>(content.error());
  if (auto topics = content ? parse_topic_list(as_text(*content)) : std::nullopt) return *std::move(topics);
  return list_every_topic(store, cluster_id);
}

Status write_topics_to_check(ObjectStore& store, const std::string& cluster_id,
                             const std::map<Uuid, std::string>& names, TimestampMs now) {
  nlohmann::json object = nlohmann::json::object();
  for (const auto& [id, name] : names) object[id.to_string()] = name;
  TRIBUTARY_TRY(replace_or_add_version(store, topic_list_key(cluster_id), as_bytes(json_text(object)), now));
  return {};
}

}  // namespace tributary::archive
