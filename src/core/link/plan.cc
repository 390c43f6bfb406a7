#include "tributary/link/plan.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "planner.h"
#include "tributary/base/crc32c.h"
#include "tributary/base/json.h"
#include "tributary/base/name_patterns.h"
#include "tributary/control/supported_features.h"
#include "tributary/link/hold.h"
#include "tributary/wire/schema_topics.h"

namespace tributary::link {
namespace {

constexpr std::string_view kIsStillMirror =
    "it is still a mirror in the source cluster; promote it there first";

std::vector<std::string> origins_of(const SourceTopic& there) {
  if (!there.mirror || there.mirror->state == MirrorTopicState::kPromoted) return {};
  std::vector<std::string> origins = there.mirror->origins;
  origins.push_back(there.mirror->cluster_id);
  return origins;
}

bool has_end(const FlowDefinition& flow) { return flow.end || flow.replay; }

// Also if there were other clusters in between.
bool is_restored_from(const SourceTopic& there, const std::string& cluster_id) {
  if (!there.mirror || !there.mirror->describes(there.id)) return false;
  const MirrorTopic& record = *there.mirror;
  if (record.link != kArchiveLink)
    return record.is_restored && record.predecessor.starts_with(cluster_id + "/");
  return record.cluster_id == cluster_id ||
         std::ranges::count(record.ancestors, cluster_id, &Ancestor::cluster_id) > 0;
}

}  // namespace

Planner::Planner(const LinkDefinition& link, const SourceCatalog& source, const Destination& here)
    : link_(link),
      source_(source),
      here_(here),
      settings_(here.image.find_config(control::ResourceType::kBroker, "")),
      stored_(LinkAccounts::read(link.name, settings_)),
      accounts_(stored_.topics),
      starts_(link, settings_) {}

Plan Planner::run(std::span<const ChosenTopic> topics) {
  plan_.fault = fault_of_source(topics);
  if (!plan_.fault.empty()) return std::move(plan_);
  plan_.has_all_sources = !source_.brokers.empty();
  plan_.copies_groups_by_default = !control::broker_below(here_.image, control::kFailbackLevel);
  for (const ChosenTopic& chosen : topics) {
    if (const auto there = source_.topics.find(chosen.topic); there != source_.topics.end())
      plan_topic(chosen, there->second);
  }
  for (const auto& [topic, there] : counterparts_)
    if (!is_own_source())
      plan_.counterparts[topic] = there->mirror && !has_left_its_source(there->mirror->state);
  // Brokers that have just started may not know their topics yet.
  if (!source_.brokers.empty()) {
    close_accounts();
    refuse_left_over();
    follow_orders();
    warn_of_idle_flows(topics);
    plan_.starts = starts_.changes();
  }
  for (const auto& [topic, layout] : layouts_)
    plan_.notes.emplace(std::string(kGatherConfigPrefix) + topic, to_json(layout));
  plan_.without_ends = starts_.without_ends();
  return std::move(plan_);
}

std::string Planner::setting(const std::string& key) const {
  if (settings_ == nullptr) return {};
  const auto found = settings_->find(key);
  return found == settings_->end() ? "" : found->second;
}

// The link remembers its source until an operator gives it another address or cluster_id.
std::string Planner::fault_of_source(std::span<const ChosenTopic> topics) {
  if (is_own_source())
    return std::ranges::all_of(link_.flows, &has_end)
               ? ""
               : "its source is this cluster itself; only flows with an end can copy from there";
  plan_.is_held = !source_.hold.value_or("").empty();
  if (plan_.is_held) return "the source is awaiting recovery, and reports: " + *source_.hold;
  const std::string key = std::string(kLinkedConfigPrefix) + link_.name, noted = setting(key);
  const std::string aim =
      fmt::format("{:08x} ", crc32c(as_bytes(json_text(nlohmann::json{link_.bootstrap, link_.cluster_id}))));
  const std::string known = noted.starts_with(aim)      ? noted.substr(aim.size())
                            : !link_.cluster_id.empty() ? link_.cluster_id
                                                        : std::string(here_.mirrors.cluster_of(link_.name));
  const auto is_restored = [&](const ChosenTopic& chosen) {
    const auto there = source_.topics.find(chosen.topic);
    return there != source_.topics.end() && is_restored_from(there->second, known);
  };
  const bool is_named = !link_.cluster_id.empty() && link_.cluster_id == source_.cluster_id;
  if (!known.empty() && known != source_.cluster_id && !is_named && std::ranges::none_of(topics, is_restored))
    return fmt::format(
        "the source is cluster {}, but the link copies from cluster {}; restore its topics there, or set the "
        "link's cluster_id to switch to the new cluster",
        source_.cluster_id, known);
  if (std::string fault = fault_of_incarnation(); !fault.empty()) return fault;
  if (!source_.cluster_id.empty() && noted != aim + source_.cluster_id)
    plan_.notes.emplace(key, aim + source_.cluster_id);
  return {};
}

// A source that cannot reach its archive, or has none or a wrong one, does not know that it should be held.
std::string Planner::fault_of_incarnation() {
  if (!source_.hold) return {};
  const std::string key = std::string(kSeenIncarnationPrefix) + link_.name, noted = setting(key);
  const std::string cluster = source_.cluster_id + " ";
  const std::string rest = noted.starts_with(cluster) ? noted.substr(cluster.size()) : "";
  const size_t space = std::min(rest.find(' '), rest.size());
  const std::string seen = rest.substr(0, space), archives = rest.substr(std::min(space + 1, rest.size()));
  const bool is_same = source_.incarnation == seen && archives_match(archives, source_.archives);
  if (source_.incarnation > seen || (is_same && !source_.archives.empty() && source_.archives != archives))
    plan_.notes.emplace(key, fmt::format("{}{} {}", cluster, source_.incarnation, source_.archives));
  if (source_.incarnation > seen || is_same) return {};
  plan_.is_held = true;
  const std::string_view cause =
      source_.incarnation.empty()
          ? "has started empty and without its archive; configure its archive, and recover it"
      : !archives_match(archives, source_.archives)
          ? "has started empty, with a different bucket or prefix than before; correct them, and recover it"
          : "has been replaced by another cluster; stop it, or point the link to its successor";
  return fmt::format(
      "the source {}. To copy from it as it is, run 'tributary config unset --broker-defaults {}' here",
      cause, key);
}

void Planner::plan_topic(const ChosenTopic& chosen, const SourceTopic& there) {
  PlannedTopic planned{chosen, there, {}, origins_of(there)};
  if (there.mirror)
    planned.lineage = there.mirror->lineage_of(chosen.topic, there.id, there.partitions.size());
  const bool mirrors = link_.flows[chosen.flow].mode == FlowMode::kMirror;
  if (link_.flows[chosen.flow].name == kFailbackFlow) {
    // A recovery may have restored the copy.
    const auto own = std::ranges::find(planned.lineage, here_.cluster_id, &Ancestor::cluster_id);
    const bool is_direct = there.mirror && there.mirror->cluster_id == here_.cluster_id;
    if (!is_direct && own == planned.lineage.end()) return;
    planned.into = is_direct ? there.mirror->topic : own->topic;
    if (!here_.image.find_topic(planned.into)) return;
  } else if (mirrors) {
    planned.into = choose_home(planned);
  }
  planned_.insert(planned.into);
  chosen_.insert(account_name(planned));
  warn_of_displaced_flows(chosen);
  if (there.mirror && there.mirror->is_restoring()) {
    // A replay names its offsets, and a recovery replays a topic that it has made read-only.
    if (!link_.flows[chosen.flow].replay) {
      const std::string why = fmt::format("waiting until the source has restored {}", chosen.topic);
      wait_for(planned.into, why);
      return refuse(planned.into, why);
    }
    planned.origins.clear();
  }
  // Without this check, two clusters would copy each other's copies for ever.
  if (std::ranges::count(planned.origins, here_.cluster_id) > 0) return leave_out(planned);
  planned.start = starts_.find(chosen, there);
  open_account(planned);
  is_fed_ = false;
  mirrors ? mirror(planned) : gather(planned);
  if (std::ranges::count(there.partitions, kNoNode, &SourceTopic::Partition::leader) > 0)
    plan_.has_all_sources = false;
  if (is_fed_) return;
  const auto refused = plan_.refused.find(planned.into);
  plan_.targets[planned.into].waits_for =
      refused != plan_.refused.end() ? refused->second : fmt::format("{} is not being copied", chosen.topic);
}

// The source lacks a topic, or does not give it to the link.
void Planner::wait_for(const std::string& into, const std::string& why) {
  plan_.targets[into].waits_for = why;
  plan_.has_all_sources = false;
}

void Planner::note_fed(const control::TopicImage& topic) {
  is_fed_ = true;
  Target& target = plan_.targets[topic.name];
  if (std::exchange(target.id, topic.id) == topic.id) return;
  for (size_t i = 0; i < topic.partitions.size(); ++i) {
    if (topic.partitions[i].leader == here_.self) target.led.push_back(static_cast<int32_t>(i));
  }
}

void Planner::warn_of_displaced_flows(const ChosenTopic& chosen) {
  const FlowDefinition& first = link_.flows[chosen.flow];
  for (const auto& [flow, topic] : chosen.displaced) {
    const std::string why =
        first.mode == FlowMode::kMirror
            ? fmt::format("that topic is the mirror of {}; choose another target topic with 'into'",
                          chosen.topic)
            : fmt::format(
                  "flow {} already does; join their filters with 'or', or exclude the topic from one flow",
                  first.name);
    plan_.warnings.push_back(fmt::format("flow {} does not copy {} into {}, because {}",
                                         link_.flows[flow].name, topic, chosen.into, why));
  }
}

// Reports why a topic that came from this cluster is not copied.
void Planner::leave_out(const PlannedTopic& planned) {
  const std::string& into = planned.into;
  const auto& copy = planned.there.mirror;
  if (const control::TopicPtr original = here_.image.find_topic(copy->topic_id);
      original && link_.flows[planned.flow].mode == FlowMode::kMirror) {
    const MirrorTopic* own = here_.mirrors.find(original->name);
    if (own == nullptr || own->state == MirrorTopicState::kPromoted) {
      counterparts_.emplace(original->name, &planned.there);
      plan_.returns.emplace(original->name, fail(Errc::kBusy, std::string(kIsStillMirror)));
    }
  }
  if (!here_.image.find_topic(into)) return;
  if (link_.flows[planned.flow].mode == FlowMode::kGather) {
    if (account_of(planned) == nullptr) return;
    const std::string why = fmt::format(
        "its source {0} is failing back; copying continues after you run 'tributary link promote {1} --topic "
        "{0}' there",
        planned.topic, planned.there.mirror->link);
    wait_for(into, why);
    return refuse(into, why);
  }
  plan_.returns.emplace(into, fail(Errc::kBusy, std::string(kIsStillMirror)));
  const MirrorTopic* record = here_.mirrors.find(into);
  if (record == nullptr || record->link != link_.name || !is_copied(record->state)) return;
  refuse(into,
         copy->cluster_id == here_.cluster_id && copy->topic != into
             ? fmt::format(
                   "the source topic is now a copy of this cluster's topic {}; delete this mirror when you "
                   "no longer need its records, and then run 'tributary config unset --broker-defaults {}{}'",
                   copy->topic, kMirrorConfigPrefix, into)
             : "the source topic is itself a copy of this cluster's topic; run 'tributary link "
               "failover' in the cluster that has the newer records");
}

// The most likely reason is a mistake in a pattern.
void Planner::warn_of_idle_flows(std::span<const ChosenTopic> topics) {
  std::set<size_t> busy;
  for (const ChosenTopic& chosen : topics) {
    busy.insert(chosen.flow);
    for (const auto& [flow, topic] : chosen.displaced) busy.insert(flow);
  }
  for (size_t i = 0; i < link_.flows.size(); ++i) {
    const FlowDefinition& flow = link_.flows[i];
    if (flow.name != kSchemasFlow && flow.name != kFailbackFlow && !busy.contains(i))
      plan_.warnings.push_back(
          fmt::format("flow {} matches no topic of the source (topics: {}); check the pattern{}", flow.name,
                      fmt::join(flow.topics, ", "),
                      link_.credentials.empty() ? "" : ", and the user's permissions at the source"));
  }
}

void Planner::refuse_for_good(const std::string& topic, std::string why) {
  plan_.stuck.insert(topic);
  refuse(topic, std::move(why));
}

// Reports this link's mirrors that no longer have a source, because clients still cannot write to them.
void Planner::refuse_left_over() {
  here_.mirrors.for_each_of(link_.name, [this](const std::string& name, const MirrorTopic& mirror) {
    if (!is_copied(mirror.state) || planned_.contains(name)) return;
    if (!here_.image.find_topic(name)) return;
    refuse(name,
           source_.topics.contains(mirror.topic)
               ? fmt::format("no flow of the link selects the source topic {} anymore", mirror.topic)
               : fmt::format("the source no longer has topic {}, or the link is not authorized to see it",
                             mirror.topic));
  });
}

void Planner::refuse_leaderless(const control::TopicImage& topic) {
  const auto without = std::ranges::count(topic.partitions, kNoNode, &control::PartitionImage::leader);
  if (without == 0) return;
  refuse(topic.name, fmt::format("{} of its {} partitions have no leader in this cluster", without,
                                 topic.partitions.size()));
}

Lineage Planner::lineage_here(const control::TopicImage& topic) const {
  const MirrorTopic* record = here_.mirrors.find(topic.name);
  return descend({std::string(here_.cluster_id), topic.name, topic.id},
                 record ? record->lineage_of(topic.name, topic.id, topic.partitions.size()) : Lineage{});
}

std::vector<ChosenTopic> choose_topics(const LinkDefinition& link, const SourceCatalog& source) {
  std::vector<ChosenTopic> chosen;
  // The index in `chosen`, by the name here and, for gathering, the topic there.
  std::map<std::pair<std::string, std::string>, size_t> taken;
  std::set<std::string_view> mirrored;  // topics there
  for (size_t i = 0; i < link.flows.size(); ++i) {
    const FlowDefinition& flow = link.flows[i];
    const auto patterns = NamePatterns::compile(flow.topics, flow.exclude);
    for (const auto& [name, topic] : source.topics) {
      if (!patterns || !patterns->match(name) || (name.starts_with(kSideTopicPrefix) && !flow.replay))
        continue;
      if (flow.name == kFailbackFlow && mirrored.contains(name)) continue;
      if (flow.mode == FlowMode::kMirror) mirrored.insert(name);
      std::string into = destination_of(link, flow, name);
      // Only who names the topic means to replace the schemas of this cluster.
      if (into == wire::kSchemasTopic && has_schemas_flow(link) && std::ranges::count(flow.topics, name) == 0)
        continue;
      const bool mirrors = flow.mode == FlowMode::kMirror;
      // The failback flow finds the name here later, so it displaces no other.
      const bool has_name = mirrors && flow.name != kFailbackFlow;
      const auto [at, is_new] =
          taken.try_emplace({mirrors && !has_name ? "" : into, has_name ? "" : name}, chosen.size());
      if (is_new) chosen.push_back({i, name, std::move(into)});
      ChosenTopic& first = chosen[at->second];
      if (mirrors ? first.topic != name : selects_more(flow, link.flows[first.flow]))
        first.displaced.emplace_back(i, name);
    }
  }
  return chosen;
}

Plan make_plan(const LinkDefinition& link, const SourceCatalog& source, std::span<const ChosenTopic> topics,
               const Destination& here) {
  return Planner(link, source, here).run(topics);
}

// Uses rendezvous hashing: if a broker joins or leaves, only the links that it gets or had are moved.
NodeId coordinator_of(std::string_view link, const control::Image& image) {
  NodeId chosen = kNoNode;
  uint32_t most = 0;
  for (const auto& [id, broker] : image.brokers()) {
    if (!broker->active() || !control::is_tributary(broker->features)) continue;
    const uint32_t weight = crc32c(as_bytes(fmt::format("{}/{}", link, raw(id))));
    if (chosen != kNoNode && weight <= most) continue;
    chosen = id;
    most = weight;
  }
  return chosen;
}

}  // namespace tributary::link
