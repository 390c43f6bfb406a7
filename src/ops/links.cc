#include "tributary/ops/links.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <map>
#include <tuple>

#include "tributary/base/json.h"
#include "tributary/base/parse_number.h"
#include "tributary/base/text.h"

namespace tributary::ops {
namespace {

constexpr std::string_view kStatusKey = "tributary.links";
constexpr std::array<std::string_view, 5> kWorstFirst = {"refused", "unreachable", "paused", "degraded",
                                                         "running"};

auto badness(std::string_view state) { return std::ranges::find(kWorstFirst, state); }

template <typename T>
std::optional<T> number(const Json& object, const char* name) {
  const auto at = object.find(name);
  return at != object.end() && at->is_number() ? std::optional(at->get<T>()) : std::nullopt;
}

LinkPartition read_partition(int32_t broker, const Json& from) {
  LinkPartition partition;
  partition.broker = broker;
  partition.flow = from.value("flow", "");
  partition.topic = from.value("topic", "");
  partition.partition = from.value("partition", 0);
  partition.source_topic = from.value("source_topic", "");
  partition.source_partition = from.value("source_partition", 0);
  partition.state = from.value("state", "");
  partition.reason = from.value("reason", "");
  partition.position = number<int64_t>(from, "position");
  partition.lag = number<int64_t>(from, "lag");
  partition.kept = number<int64_t>(from, "kept");
  partition.dropped = number<int64_t>(from, "dropped");
  partition.lag_seconds = number<double>(from, "lag_seconds");
  partition.lost = number<int64_t>(from, "lost_offsets").value_or(0);
  return partition;
}

// If some brokers offer the topic and others refuse, the offer counts: the others may not know yet.
void add(LinkStatus& link, const Json& offer) {
  const std::string topic = offer.value("topic", "");
  auto known = std::ranges::find(link.returns, topic, &LinkReturn::topic);
  if (known == link.returns.end()) known = link.returns.insert(known, {topic, {}, {}});
  if (known->record.is_null()) *known = {topic, offer.value("reason", ""), offer.value("record", Json())};
}

void add(LinkStatus& link, int32_t broker, const Json& from) {
  const std::string state = from.value("state", "");
  if (link.state.empty() || badness(state) < badness(link.state)) {
    link.state = state;
    link.reason = from.value("reason", "");
  }
  if (link.cluster_id.empty()) link.cluster_id = from.value("cluster_id", "");
  if (link.definition.is_null()) link.definition = from.value("definition", Json());
  const Json partitions = from.value("flows", Json::array()), topics = from.value("topics", Json::array());
  for (const Json& partition : partitions) link.partitions.push_back(read_partition(broker, partition));
  for (const Json& topic : topics) {  // brokers may report the same topic
    const std::string name = topic.value("topic", "");
    if (std::ranges::find(link.topics, name, &LinkTopic::name) == link.topics.end())
      link.topics.push_back({name, topic.value("reason", "")});
  }
  const Json returns = from.value("returns", Json::array());
  for (const Json& offer : returns) add(link, offer);
}

}  // namespace

size_t LinkStatus::failed() const {
  return static_cast<size_t>(std::ranges::count(partitions, "failed", &LinkPartition::state));
}

std::optional<int64_t> LinkStatus::lag() const {
  std::optional<int64_t> all;
  for (const LinkPartition& partition : partitions) {
    if (partition.lag) all = all.value_or(0) + *partition.lag;
  }
  return all;
}

std::optional<double> LinkStatus::lag_seconds() const {
  std::optional<double> longest;
  for (const LinkPartition& partition : partitions) longest = std::max(longest, partition.lag_seconds);
  return longest;
}

Result<std::vector<LinkStatus>> merge_links(const std::vector<BrokerLinks>& told) {
  std::map<std::string, LinkStatus> links;
  for (const auto& [broker, text] : told) {
    const auto malformed = [id = broker](std::string_view why) {
      return fail(Errc::kCorruption,
                  fmt::format("broker {} returned a malformed list of links: {}", id, why));
    };
    const auto all = parse_json<Json>(text);
    if (!all) return malformed(all.error().message);
    try {
      for (const Json& from : all->at("links")) {
        LinkStatus& link = links[from.at("name").get<std::string>()];
        link.name = from.at("name");
        add(link, broker, from);
      }
    } catch (const Json::exception& error) {
      return malformed(error.what());
    }
  }
  std::vector<LinkStatus> list;
  for (auto& [name, link] : links) {
    std::ranges::sort(link.partitions, {}, [](const LinkPartition& p) {
      return std::tie(p.topic, p.partition, p.source_topic, p.source_partition);
    });
    list.push_back(std::move(link));
  }
  return list;
}

Result<Json> parse_object(std::string_view text) {
  auto object = parse_json<Json>(text);
  if (object && !object->is_object()) return fail(Errc::kInvalidArgument, "expected a JSON object");
  return object;
}

std::string mirror_key(std::string_view topic) { return fmt::format("tributary.mirror.{}", topic); }

std::string link_key(std::string_view link) { return fmt::format("tributary.link.{}", link); }

std::string rewind_key(std::string_view link, std::string_view flow) {
  return fmt::format("tributary.rewind.{}.{}", link, flow);
}

std::vector<std::string> gatherings_of(const LinkStatus& link) {
  std::vector<std::string> names;
  const Json flows = link.definition.value("flows", Json::array());
  for (size_t i = 0; i < flows.size(); ++i) {
    if (flows[i].value("mode", "mirror") == "gather")
      names.push_back(flows[i].value("name", std::to_string(i)));
  }
  return names;
}

std::vector<ConfigChange> removal_of(const LinkStatus& link) {
  std::vector<ConfigChange> changes{{ConfigOperation::kDelete, link_key(link.name), {}}};
  for (const std::string& flow : gatherings_of(link))
    changes.push_back({ConfigOperation::kDelete, rewind_key(link.name, flow), {}});
  return changes;
}

Result<std::vector<ConfigResource>> every_broker(Session& session) {
  TRIBUTARY_ASSIGN(const Metadata metadata, session.cluster().metadata(std::vector<std::string>{}));
  std::vector<ConfigResource> brokers(metadata.brokers.size());
  std::ranges::transform(metadata.brokers, brokers.begin(), [](const BrokerInfo& broker) {
    return ConfigResource{ConfigResource::Type::kBroker, std::to_string(broker.id)};
  });
  return brokers;
}

Result<std::vector<LinkStatus>> read_links(Session& session) {
  TRIBUTARY_ASSIGN(const auto brokers, every_broker(session));
  TRIBUTARY_ASSIGN(const auto lists, describe_configs(session, brokers, {std::string(kStatusKey)}));
  std::vector<BrokerLinks> told;
  for (size_t i = 0; i < lists.size(); ++i) {
    // A long report takes several entries. Brokers other than Tributary have no entry and no links.
    for (const auto& entry : lists[i]) {
      if (entry.value) told.push_back({parse_number<int32_t>(brokers[i].name).value_or(-1), *entry.value});
    }
  }
  return merge_links(told);
}

Result<int64_t> next_rewind(Session& session, const std::string& key) {
  TRIBUTARY_ASSIGN(const auto lists, describe_configs(session, {{ConfigResource::Type::kBroker, ""}}, {key}));
  int64_t before = 0;
  for (const ConfigEntry& entry : lists.front()) {
    const Json known = read_json<Json>(entry.value.value_or(""));
    if (entry.name == key && known.is_object()) before = known.value("number", int64_t{0});
  }
  return std::max(before + 1, int64_t{session.now()});
}

Result<bool> change_records(Session& session, const std::string& link,
                            const std::vector<ConfigChange>& changes) {
  std::vector<ConfigOutcome> outcomes;
  TRIBUTARY_TRY(change_configs(session.cluster(), {{ConfigResource::Type::kBroker, ""}}, changes,
                               Commitment::kReally, outcomes));
  for (const ConfigOutcome& outcome : outcomes) {
    if (outcome.error == wire::ErrorCode::kNone) continue;
    session.report.failure(link, outcome.error, outcome.message);
    return false;
  }
  return true;
}

Result<LinkStatus> find_link(Session& session, const std::string& name) {
  TRIBUTARY_ASSIGN(auto links, read_links(session));
  std::vector<std::string> names;
  names.reserve(links.size());
  for (LinkStatus& link : links) {
    if (link.name == name) return std::move(link);
    names.push_back(link.name);
  }
  const auto near = nearest(name, names);
  return fail(Errc::kNotFound,
              fmt::format("there is no link {}{}", name,
                          near ? fmt::format("; did you mean '{}'?", *near) : std::string()));
}

}  // namespace tributary::ops
