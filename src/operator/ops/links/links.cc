#include "tributary/ops/links.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <map>
#include <tuple>

#include "tributary/base/json.h"
#include "tributary/base/parse_number.h"
#include "tributary/base/text.h"
#include "tributary/base/time_text.h"
#include "tributary/link/hold.h"
#include "tributary/link/plan.h"
#include "tributary/link/promotion.h"
#include "tributary/wire/setting_checksum.h"

namespace tributary::ops {
namespace {

constexpr std::array<std::string_view, 6> kWorstFirst = {"refused", "held",     "unreachable",
                                                         "paused",  "degraded", "running"};

auto badness(std::string_view state) { return std::ranges::find(kWorstFirst, state); }

// If some brokers offer the topic and others refuse, the offer counts: the others may not know yet.
void add(LinkStatus& link, const LinkReturn& offer) {
  auto known = std::ranges::find(link.returns, offer.topic, &LinkReturn::topic);
  if (known == link.returns.end()) known = link.returns.insert(known, offer);
  if (!known->trimmed_age_ms && (known->record.text.empty() || offer.trimmed_age_ms)) *known = offer;
}

void add(LinkStatus& link, int32_t broker, const reports::Link& from) {
  link.name = from.name;
  if (link.state.empty() || badness(from.state) < badness(link.state)) {
    link.state = from.state;
    link.reason = from.reason;
  }
  if (link.reason.empty() && from.state == link.state) link.reason = from.reason;
  if (link.cluster_id.empty()) link.cluster_id = from.cluster_id;
  if (link.definition.is_null() && !from.definition.text.empty())
    link.definition = read_json<Json>(from.definition.text);
  for (const reports::LinkPartition& told : from.flows) {
    LinkPartition& partition = link.partitions.emplace_back(LinkPartition{told, broker});
    // The leader has done its part, but clients may write only when the metadata says so.
    if (partition.state == link::kPromoted && std::exchange(partition.is_promoting, false))
      partition.state = link::kDetaching;
  }
  for (const LinkTopic& topic : from.topics) {  // brokers may report the same topic
    if (std::ranges::count(link.topics, topic.name, &LinkTopic::name) == 0) link.topics.push_back(topic);
  }
  for (const LinkReturn& offer : from.returns) add(link, offer);
  std::ranges::copy(from.notes, std::back_inserter(link.notes));
  std::ranges::copy(from.failbacks, std::back_inserter(link.failbacks));
  link.no_failbacks = std::max(link.no_failbacks, from.no_failbacks);
  link.waived_ms = std::max(link.waived_ms, from.waived_ms);
  link.has_source |= from.has_source;
  link.is_waived |= from.is_waived;
}

std::optional<int64_t> sum_of(const std::vector<LinkPartition>& partitions,
                              std::optional<int64_t> LinkPartition::* field) {
  std::optional<int64_t> all;
  for (const LinkPartition& partition : partitions) {
    if (partition.*field) all = all.value_or(0) + *(partition.*field);
  }
  return all;
}

// A link that a broker refuses may have any definition.
Json field_of(const Json& definition, const char* name) {
  return definition.is_object() ? definition.value(name, Json()) : Json();
}

// The link that restores topics has no source.
bool reads_own_cluster(const LinkStatus& link, const std::string& own) {
  if (own.empty() || link.source().empty()) return false;
  return link.cluster_id == own || field_of(link.definition, "cluster_id") == own;
}

std::vector<ConfigResource> resources_of_brokers(const Metadata& metadata) {
  std::vector<ConfigResource> brokers(metadata.brokers.size());
  std::ranges::transform(metadata.brokers, brokers.begin(), [](const BrokerInfo& broker) {
    return ConfigResource{ConfigResource::Type::kBroker, std::to_string(broker.id)};
  });
  return brokers;
}

}  // namespace

std::vector<std::string> LinkStatus::source() const {
  std::vector<std::string> addresses;
  for (const Json& address : field_of(definition, "bootstrap")) {
    if (address.is_string()) addresses.push_back(address.get<std::string>());
  }
  return addresses;
}

size_t LinkStatus::failed() const {
  return static_cast<size_t>(std::ranges::count(partitions, "failed", &LinkPartition::state));
}

size_t LinkStatus::stalled() const {
  return static_cast<size_t>(std::ranges::count(partitions, "stalled", &LinkPartition::state));
}

std::optional<int64_t> LinkStatus::position() const { return sum_of(partitions, &LinkPartition::position); }

std::optional<int64_t> LinkStatus::kept() const { return sum_of(partitions, &LinkPartition::kept); }

bool LinkPartition::lacks_lag() const { return !lag && state != link::kPromoted; }

std::optional<int64_t> LinkStatus::lag() const {
  if (is_partial || std::ranges::any_of(partitions, &LinkPartition::lacks_lag)) return std::nullopt;
  return sum_of(partitions, &LinkPartition::lag);
}

std::optional<double> LinkStatus::lag_seconds() const {
  std::optional<double> longest;
  for (const LinkPartition& partition : partitions) longest = std::max(longest, partition.lag_seconds);
  return lag() || longest > 0 ? longest : std::nullopt;
}

std::set<std::string> LinkStatus::late_topics() const {
  constexpr double kLateSeconds = 60;
  std::set<std::string> late;
  for (const LinkPartition& one : partitions) {
    if (one.lacks_lag() || one.state == "stalled" || one.state == "failed" || one.lag_seconds > kLateSeconds)
      late.insert(one.topic);
  }
  return late;
}

Result<std::vector<LinkStatus>> merge_links(const std::vector<BrokerLinks>& told) {
  std::map<std::string, LinkStatus> links;
  for (const auto& [broker, text] : told) {
    const auto part = reports::read_parts<reports::Links>({text});
    if (!part)
      return fail(Errc::kCorruption, fmt::format("broker {} returned a malformed list of links: {}", broker,
                                                 part.error().message));
    for (const reports::Link& from : part->links) add(links[from.name], broker, from);
  }
  std::vector<LinkStatus> list;
  for (auto& [name, link] : links) {
    std::ranges::sort(link.partitions, {}, [](const LinkPartition& p) {
      return std::tie(p.topic, p.partition, p.source_topic, p.source_partition);
    });
    const auto as_pair = [](const LinkTopic& note) { return std::tie(note.name, note.reason); };
    std::ranges::sort(link.notes, {}, as_pair);
    link.notes.erase(std::ranges::unique(link.notes, {}, as_pair).begin(), link.notes.end());
    if (link.is_waived)
      link.reason += fmt::format("{}waived at {}, so nothing waits for its source",
                                 link.reason.empty() ? "" : "; ", to_rfc3339(link.waived_ms));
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

std::string audit_key(std::string_view link) { return fmt::format("tributary.audit.{}", link); }

std::vector<std::string> gatherings_of(const LinkStatus& link) {
  std::vector<std::string> names;
  const Json flows = field_of(link.definition, "flows");
  for (size_t i = 0; flows.is_array() && i < flows.size(); ++i) {
    if (field_of(flows[i], "mode") != "gather") continue;
    const Json name = field_of(flows[i], "name");
    names.push_back(name.is_string() ? name.get<std::string>() : std::to_string(i));
  }
  return names;
}

std::vector<ConfigChange> removal_of(const LinkStatus& link) {
  std::vector<ConfigChange> changes{
      {ConfigOperation::kDelete, link_key(link.name), {}},
      {ConfigOperation::kDelete, audit_key(link.name), {}},
      {ConfigOperation::kDelete, std::string(link::kLinkedConfigPrefix) + link.name, {}},
      {ConfigOperation::kDelete, std::string(link::kSeenIncarnationPrefix) + link.name, {}},
      {ConfigOperation::kDelete, link::standby_key(link.name), {}}};
  for (const std::string& flow : gatherings_of(link))
    changes.push_back({ConfigOperation::kDelete, rewind_key(link.name, flow), {}});
  return changes;
}

Result<std::vector<ConfigResource>> every_broker(Session& session) {
  return session.cluster().metadata(std::vector<std::string>{}).map(resources_of_brokers);
}

bool goes_on_without_broker(const Error& error, std::optional<Error>* unreached) {
  if (unreached == nullptr || error.code != Errc::kIo) return false;
  if (!*unreached) *unreached = error;
  return true;
}

Result<std::vector<LinkStatus>> read_links(Session& session, std::optional<Error>* unreached,
                                           const std::string& only) {
  // A broker answers the first key that it knows.
  std::vector keys{std::string(reports::kLinks)};
  if (!only.empty()) keys.insert(keys.begin(), std::string(reports::kOneLink) + only);
  TRIBUTARY_ASSIGN(const Metadata metadata, session.cluster().metadata(std::vector<std::string>{}));
  std::vector<BrokerLinks> told;
  for (const ConfigResource& broker : resources_of_brokers(metadata)) {
    const auto lists = describe_configs(session, {broker}, keys);
    if (!lists && goes_on_without_broker(lists.error(), unreached)) continue;
    if (!lists) return tl::unexpected(lists.error());
    // A long report takes several entries. Brokers other than Tributary have no entry and no links.
    for (const ConfigEntry& entry : lists->front()) {
      if (entry.value) told.push_back({parse_number<int32_t>(broker.name).value_or(-1), *entry.value});
    }
  }
  TRIBUTARY_ASSIGN(auto links, merge_links(told));
  std::erase_if(links, [&](const LinkStatus& link) { return !only.empty() && link.name != only; });
  for (LinkStatus& link : links) {
    link.is_replay = reads_own_cluster(link, metadata.cluster_id);
    link.is_partial = unreached != nullptr && unreached->has_value();
  }
  return links;
}

Result<int64_t> next_rewind(Session& session, const std::string& key) {
  TRIBUTARY_ASSIGN(const auto lists, describe_configs(session, {{ConfigResource::Type::kBroker, ""}}, {key}));
  int64_t before = 0;
  for (const ConfigEntry& entry : lists.front()) {
    const Json number = field_of(read_json<Json>(entry.value.value_or("")), "number");
    if (entry.name == key && number.is_number()) before = number.get<int64_t>();
  }
  return std::max(before + 1, int64_t{session.now()});
}

Result<bool> change_records(Session& session, const std::string& link,
                            const std::vector<ConfigChange>& changes, bool dry_run) {
  std::vector<ConfigOutcome> outcomes;
  TRIBUTARY_TRY(change_configs(session.cluster(), {{ConfigResource::Type::kBroker, ""}}, changes,
                               dry_run ? Commitment::kDryRun : Commitment::kReally, outcomes));
  for (const ConfigOutcome& outcome : outcomes) {
    if (outcome.error == wire::ErrorCode::kNone) continue;
    if (outcome.error == wire::ErrorCode::kInvalidUpdateVersion) return fail(Errc::kExists, outcome.message);
    session.report.failure(link, outcome.error, outcome.message);
    return false;
  }
  return true;
}

std::vector<ConfigChange> changes_of(const link::SettingsStep& step, const control::ConfigMap& present) {
  std::vector<ConfigChange> changes;
  for (const auto& [key, value] : step) {
    changes.push_back({value ? ConfigOperation::kSet : ConfigOperation::kDelete, key, value.value_or(""),
                       wire::checksum_of_setting(present.contains(key) ? &present.at(key) : nullptr)});
  }
  return changes;
}

Result<LinkStatus> find_link(Session& session, const std::string& name, std::optional<Error>* unreached) {
  TRIBUTARY_ASSIGN(auto links, read_links(session, unreached, name));
  if (links.empty() && (unreached == nullptr || !*unreached)) {
    TRIBUTARY_ASSIGN(links, read_links(session, unreached));
  }
  std::vector<std::string> names;
  names.reserve(links.size());
  for (LinkStatus& link : links) {
    if (link.name == name) return std::move(link);
    names.push_back(link.name);
  }
  if (unreached != nullptr && *unreached) return tl::unexpected(**unreached);
  const auto near = nearest(name, names);
  return fail(Errc::kNotFound,
              fmt::format("there is no link {}{}", name,
                          near ? fmt::format("; did you mean '{}'?", *near) : std::string()));
}

}  // namespace tributary::ops
