#include "schemas/topic_origins.h"

#include <fmt/ranges.h>

#include "tributary/base/crc32c.h"
#include "tributary/wire/schema_topics.h"

namespace tributary::broker {
namespace {

std::string schema_topic_of(const std::string& context) {
  return std::string(wire::kLinkedSchemasPrefix) + context;
}

std::string promotion_token(std::string_view facts) { return fmt::format("{:08x}", crc32c(as_bytes(facts))); }

// For a topic that an earlier version has promoted, they must stay the same, or it would be adopted again.
std::string facts_of_promotion(const link::MirrorTopic& mirror) {
  std::string facts = fmt::format("{} {} {} {}", mirror.cluster_id, mirror.topic_id.to_string(),
                                  mirror.own_id.to_string(), fmt::join(mirror.ends, ","));
  if (mirror.promoted_at > 0) facts += fmt::format(" {}", mirror.promoted_at);
  return facts;
}

}  // namespace

// An empty name stands for the default context.
std::optional<std::string> TopicOrigins::context_of_cluster(const std::string& id) const {
  const auto is_restored_from_it = [&](std::string_view topic) {
    const link::MirrorTopic* mirror = mirrors->find(topic);
    return mirror != nullptr && mirror->cluster_id == id && mirror->topic == wire::kSchemasTopic;
  };
  if (id == cluster_id || is_restored_from_it(wire::kSchemasTopic)) return "";
  for (const auto& [context, source] : contexts)
    if (source == id || is_restored_from_it(schema_topic_of(context))) return context;
  return std::nullopt;
}

std::vector<std::string> TopicOrigins::passed_on_by(const std::string& link) const {
  std::vector<std::string> found;
  const auto topics = gathered->find(link);
  if (topics == gathered->end()) return found;
  for (const auto& [context, source] : contexts)
    if (!gathered->contains(context) && topics->second.contains(schema_topic_of(context)))
      found.push_back(context);
  return found;
}

std::vector<schema::Origin> TopicOrigins::of_mirror(const link::MirrorTopic& mirror) const {
  if (mirror.link == link::kArchiveLink) {
    const std::optional<std::string> context = context_of_cluster(mirror.cluster_id);
    if (context.value_or("").empty()) return {};
    return {{*context, mirror.topic}};
  }
  std::vector<schema::Origin> origins = {{mirror.link, mirror.topic}};
  for (const link::Ancestor& ancestor : mirror.ancestors)
    for (const std::string& context : passed_on_by(mirror.link))
      origins.push_back({context, ancestor.topic, {}, true});
  return origins;
}

std::vector<schema::Origin> TopicOrigins::of(std::string_view topic) const {
  const link::MirrorTopic* mirror = mirrors->find(topic);
  std::vector<schema::Origin> origins =
      mirror != nullptr ? of_mirror(*mirror) : std::vector<schema::Origin>();
  if (!origins.empty() && mirror->state != link::MirrorTopicState::kPromoted) return origins;
  for (const auto& [link, topics] : *gathered) {
    if (!topics.contains(topic)) continue;
    const auto is_gathered = [all = gathered, own = &topics, into = std::string(topic)](
                                 std::string_view source) { return own->gathers(source, into); };
    origins.push_back({link, "", is_gathered});
    for (const std::string& context : passed_on_by(link)) origins.push_back({context, "", is_gathered, true});
  }
  if (!origins.empty()) origins.emplace_back();  // clients may write, too
  return origins;
}

std::vector<schema::Promotion> TopicOrigins::promotions() const {
  std::vector<schema::Promotion> found;
  if (!mirrors->has_promoted()) return found;
  std::map<std::string, std::string> tokens;  // of all promotions, by context
  std::set<std::string> with_mirrors;
  mirrors->for_each([&](const std::string& name, const link::MirrorTopic& mirror) {
    if (wire::holds_schemas(name)) return;
    std::vector<schema::Origin> origins = of_mirror(mirror);
    if (origins.empty() && name != mirror.topic && context_of_cluster(mirror.cluster_id))
      origins.push_back({"", mirror.topic});
    for (const schema::Origin& origin : origins) {
      if (mirror.state != link::MirrorTopicState::kPromoted) {
        with_mirrors.insert(origin.link);
        continue;
      }
      const std::string token = promotion_token(facts_of_promotion(mirror));
      found.push_back({origin.link, origin.topic, name, token});
      tokens[origin.link] += token;
    }
  });
  for (const auto& [context, all] : tokens)
    if (!context.empty() && !with_mirrors.contains(context))
      found.push_back({context, "", "", promotion_token(all)});
  // A context may appear after the promotion, and the last of the list is adopted first.
  std::erase_if(
      found, [&](const schema::Promotion& one) { return !one.link.empty() && !contexts.contains(one.link); });
  std::ranges::reverse(found);
  return found;
}

}  // namespace tributary::broker
