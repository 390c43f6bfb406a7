#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "tributary/ops/configs.h"
#include "tributary/ops/link_verbs.h"
#include "tributary/ops/links.h"

namespace tributary::ops {
namespace {

// Brokers accept a change of a mirror's state from one of `from` to `to`.
struct Move {
  std::initializer_list<std::string_view> from;
  std::string_view to;
};
constexpr Move kPromote{{"mirror", "paused"}, "promoting"};
constexpr Move kFailover{{"mirror", "paused", "promoting", "returning"}, "detaching"};
constexpr Move kPause{{"mirror"}, "paused"};
constexpr Move kResume{{"paused", "promoting"}, "mirror"};

struct Mirror {
  std::string topic, key;
  Json record;
  std::string state() const { return record.value("state", "mirror"); }
};

// Reads the mirrors among the named topics, or among all topics.
Result<std::vector<Mirror>> read_mirrors(Session& session, const LinkTopicsOptions& options) {
  std::vector<std::string> topics = options.topics;
  if (topics.empty()) {
    TRIBUTARY_ASSIGN(const Metadata metadata, session.cluster().whole_metadata());
    for (const TopicInfo& topic : metadata.topics) topics.push_back(topic.name);
  }
  std::vector<std::string> keys(topics.size());
  std::ranges::transform(topics, keys.begin(), mirror_key);
  if (keys.empty()) return std::vector<Mirror>{};
  TRIBUTARY_ASSIGN(const auto lists, describe_configs(session, {{ConfigResource::Type::kBroker, ""}}, keys));
  std::vector<Mirror> mirrors;
  for (size_t i = 0; i < topics.size(); ++i) {
    const auto entry = std::ranges::find(lists.front(), keys[i], &ConfigEntry::name);
    Json record = entry == lists.front().end() ? Json() : read_json<Json>(entry->value.value_or(""));
    if (record.is_object() && record.value("link", "") == options.name) {
      mirrors.push_back({topics[i], keys[i], std::move(record)});
    } else if (!options.topics.empty()) {
      return fail(Errc::kNotFound, fmt::format("{} is not a mirror of link {}", topics[i], options.name));
    }
  }
  return mirrors;
}

// Mirrors that were paused one by one continue with their link.
Status resume_topics(Session& session, const LinkTopicsOptions& options) {
  TRIBUTARY_ASSIGN(auto mirrors, read_mirrors(session, options));
  std::vector<ConfigChange> changes;
  for (Mirror& mirror : mirrors) {
    if (mirror.state() != "paused") continue;
    mirror.record["state"] = "mirror";
    changes.push_back({ConfigOperation::kSet, mirror.key, json_text(mirror.record)});
  }
  if (!changes.empty()) TRIBUTARY_TRY(change_records(session, options.name, changes));
  return {};
}

Status change(Session& session, const LinkTopicsOptions& options, const Move& move) {
  TRIBUTARY_ASSIGN(auto mirrors, read_mirrors(session, options));
  std::vector<ConfigChange> changes;
  Table table({"TOPIC", "STATE"});
  Json json = Json::array();
  for (Mirror& mirror : mirrors) {
    const std::string state = mirror.state();
    if (std::ranges::find(move.from, state) == move.from.end()) {
      if (!options.topics.empty())
        return fail(Errc::kInvalidArgument,
                    fmt::format("{} is {}; only a topic that is {} can become {}", mirror.topic, state,
                                fmt::join(move.from, " or "), move.to));
      continue;
    }
    mirror.record["state"] = move.to;
    changes.push_back({ConfigOperation::kSet, mirror.key, json_text(mirror.record)});
    table.add({mirror.topic, std::string(move.to)});
    json.push_back({{"topic", mirror.topic}, {"state", move.to}});
  }
  if (changes.empty())
    return fail(Errc::kNotFound,
                fmt::format("link {} has no topic in state {}", options.name, fmt::join(move.from, " or ")));
  TRIBUTARY_ASSIGN(const bool changed, change_records(session, options.name, changes));
  if (!changed) return {};
  session.out.show(table, json);
  return {};
}

}  // namespace

Status link_promote(Session& session, const LinkTopicsOptions& options) {
  TRIBUTARY_ASSIGN(const LinkStatus link, find_link(session, options.name));
  if (link.state != "running" && link.state != "degraded")
    session.report.note(fmt::format("link {} is {}; promotion waits for the source, 'link failover' does not",
                                    link.name, link.state));
  return change(session, options, kPromote);
}

Status link_failover(Session& session, const LinkTopicsOptions& options) {
  return change(session, options, kFailover);
}

Status link_pause(Session& session, const LinkTopicsOptions& options) {
  return options.topics.empty() ? set_link_paused(session, options.name, true)
                                : change(session, options, kPause);
}

Status link_resume(Session& session, const LinkTopicsOptions& options) {
  if (!options.topics.empty()) return change(session, options, kResume);
  TRIBUTARY_TRY(resume_topics(session, options));
  return set_link_paused(session, options.name, false);
}

}  // namespace tributary::ops
