#include "tributary/link/plan.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <set>

#include "topic_settings.h"
#include "tributary/base/crc32c.h"
#include "tributary/base/name_patterns.h"
#include "tributary/config/validate.h"
#include "tributary/control/supported_features.h"
#include "tributary/control/topic_names.h"
#include "tributary/link/start_points.h"

namespace tributary::link {
namespace {

constexpr std::array<std::string_view, 19> kMirroredConfigs{"cleanup.policy",
                                                            "compression.gzip.level",
                                                            "compression.lz4.level",
                                                            "compression.type",
                                                            "compression.zstd.level",
                                                            "delete.retention.ms",
                                                            "index.interval.bytes",
                                                            "max.compaction.lag.ms",
                                                            "max.message.bytes",
                                                            "message.timestamp.after.max.ms",
                                                            "message.timestamp.before.max.ms",
                                                            "message.timestamp.type",
                                                            "min.cleanable.dirty.ratio",
                                                            "min.compaction.lag.ms",
                                                            "retention.bytes",
                                                            "retention.ms",
                                                            "segment.bytes",
                                                            "segment.jitter.ms",
                                                            "segment.ms"};

// The clusters that a topic's records came through before they came to the source.
std::vector<std::string> origins_of(const SourceTopic& there) {
  if (!there.mirror || there.mirror->state == MirrorTopicState::kPromoted) return {};
  std::vector<std::string> origins = there.mirror->origins;
  origins.push_back(there.mirror->cluster_id);
  return origins;
}

bool has_end(const FlowDefinition& flow) { return flow.end || flow.replay; }

bool takes(const FlowDefinition& flow, size_t partition) {
  if (flow.replay) return flow.replay->offsets.contains(static_cast<int32_t>(partition));
  return flow.partitions.empty() ||
         std::ranges::find(flow.partitions, static_cast<int64_t>(partition)) != flow.partitions.end();
}

// Returns the first partition here that reads this partition of the source, and the one behind the last.
std::pair<size_t, size_t> readers_of(const FlowDefinition& flow, size_t partition, size_t partitions_here) {
  if (!takes(flow, partition)) return {0, 0};
  const size_t count = flow.replay ? static_cast<size_t>(flow.replay->placement.partitions) : partitions_here;
  if (flow.replay && flow.replay->placement.spreads()) return {0, count};
  return {partition % count, partition % count + 1};
}

// Returns why the replay does not fit the topics any more. `topic` is null if the target does not exist.
std::string misfit_of(const ReplayDefinition& replay, const SourceTopic& there,
                      const control::TopicImage* topic) {
  if (!replay.topic_id.is_zero() && !there.id.is_zero() && replay.topic_id != there.id)
    return "the replay's source was deleted and created again; delete the link";
  if (topic != nullptr && std::ssize(topic->partitions) < replay.placement.partitions)
    return fmt::format(
        "it has {} partitions, but the replay was made for {}; delete the link, and replay again",
        topic->partitions.size(), replay.placement.partitions);
  return {};
}

class Planner {
 public:
  Planner(const LinkDefinition& link, const SourceCatalog& source, const Destination& here)
      : link_(link),
        source_(source),
        here_(here),
        starts_(link, here.image.find_config(control::ResourceType::kBroker, "")) {}

  Plan run(std::span<const ChosenTopic> topics) {
    plan_.fault = fault_of_source();
    if (!plan_.fault.empty()) return std::move(plan_);
    for (const ChosenTopic& chosen : topics) {
      const auto there = source_.topics.find(chosen.topic);
      if (there == source_.topics.end()) continue;
      planned_.insert(chosen.into);
      if (came_from_here(there->second)) {
        leave_out(chosen.into);
        continue;
      }
      start_ = starts_.find(chosen, there->second);
      link_.flows[chosen.flow].mode == FlowMode::kMirror ? mirror(chosen, there->second)
                                                         : gather(chosen, there->second);
    }
    // Brokers that have just started may not know their topics yet.
    if (!source_.brokers.empty()) {
      refuse_left_over();
      plan_.idle_flows = idle_flows(topics);
      plan_.starts = starts_.changes();
    }
    plan_.without_ends = starts_.without_ends();
    return std::move(plan_);
  }

 private:
  bool is_own_source() const { return source_.cluster_id == here_.cluster_id; }

  std::string fault_of_source() const {
    if (is_own_source() && !std::ranges::all_of(link_.flows, &has_end))
      return "its source is this cluster itself; only flows with an end can copy from there";
    const std::string_view known =
        link_.cluster_id.empty() ? here_.mirrors.cluster_of(link_.name) : link_.cluster_id;
    if (known.empty() || known == source_.cluster_id) return {};
    return fmt::format("the source is cluster {}, but the link copies from cluster {}", source_.cluster_id,
                       known);
  }

  // Returns whether the topic's records passed through this cluster, whatever the topic was called on the
  // way. Without this check, two clusters would copy each other's copies for ever.
  bool came_from_here(const SourceTopic& there) const {
    const std::vector<std::string> origins = origins_of(there);
    return std::ranges::find(origins, here_.cluster_id) != origins.end();
  }

  // Reports why a topic that came from this cluster is not copied.
  void leave_out(const std::string& into) {
    if (!here_.image.find_topic(into)) return;
    plan_.returns.emplace(into, fail(Errc::kInvalidArgument,
                                     "it is still a mirror in the source cluster; promote it there first"));
    const MirrorTopic* record = here_.mirrors.find(into);
    if (record != nullptr && record->link == link_.name && is_copied(record->state))
      plan_.refused.emplace(into, "the source's topic is itself a copy of this cluster's");
  }

  // The most likely reason is a mistake in a pattern.
  std::vector<std::string> idle_flows(std::span<const ChosenTopic> topics) const {
    std::vector<std::string> idle;
    for (size_t i = 0; i < link_.flows.size(); ++i) {
      const FlowDefinition& flow = link_.flows[i];
      if (std::ranges::find(topics, i, &ChosenTopic::flow) == topics.end())
        idle.push_back(fmt::format("flow {} matches no topic of the source (topics: {}); check the pattern{}",
                                   flow.name, fmt::join(flow.topics, ", "),
                                   link_.credentials.empty() ? "" : ", and the user's rights at the source"));
    }
    return idle;
  }

  // Reports this link's mirrors that no longer have a source, because clients still cannot write to them.
  void refuse_left_over() {
    here_.mirrors.for_each([this](const std::string& name, const MirrorTopic& mirror) {
      if (mirror.link != link_.name || !is_copied(mirror.state) || planned_.contains(name)) return;
      if (!here_.image.find_topic(name)) return;
      plan_.refused.emplace(
          name, source_.topics.contains(mirror.topic)
                    ? fmt::format("no flow of the link selects the source's topic {} any more", mirror.topic)
                    : fmt::format("the source has no topic {} any more, or does not show it to this link",
                                  mirror.topic));
    });
  }

  void mirror(const ChosenTopic& chosen, const SourceTopic& there) {
    const MirrorTopic* record = here_.mirrors.find(chosen.into);
    const control::TopicPtr topic = here_.image.find_topic(chosen.into);
    const bool is_own = record == nullptr || record->state == MirrorTopicState::kPromoted;
    if (topic && is_own && there.mirror && there.mirror->cluster_id == here_.cluster_id)
      plan_.returns.emplace(chosen.into, way_back(chosen, there, *topic));
    std::string refused = record != nullptr ? fault_of(*record, chosen, there, topic != nullptr)
                          : topic           ? "a topic of this name exists here and is not a mirror"
                                            : control::target_name_fault(chosen.into).value_or("");
    if (!refused.empty()) {
      plan_.refused.emplace(chosen.into, std::move(refused));
      return;
    }
    if (record != nullptr && has_left_its_source(record->state)) return;
    keep_record(record, chosen, there);
    if (record == nullptr || !is_copied(record->state)) return;
    if (!topic) return make_topic(chosen, there);
    follow_configs(chosen.into, there);
    feed(chosen, there, *topic, record->state == MirrorTopicState::kPromoting);
  }

  Result<MirrorTopic> way_back(const ChosenTopic& chosen, const SourceTopic& there,
                               const control::TopicImage& topic) const {
    const MirrorTopic& copied = *there.mirror;
    const auto no = [](std::string why) { return fail(Errc::kInvalidArgument, std::move(why)); };
    if (copied.topic != topic.name || copied.topic_id != topic.id)
      return no(fmt::format("the source copied another topic: {} with id {}", copied.topic,
                            copied.topic_id.to_string()));
    if (copied.ends.empty() || copied.ends.front() < 0)
      return no("the source does not know up to which offset both clusters have the same records");
    if (there.partitions.size() < topic.partitions.size())
      return no(fmt::format("it has {} partitions here, but only {} at the source", topic.partitions.size(),
                            there.partitions.size()));
    MirrorTopic record{link_.name,
                       link_.flows[chosen.flow].name,
                       source_.cluster_id,
                       chosen.topic,
                       there.id,
                       MirrorTopicState::kReturning,
                       ""};
    record.ends = copied.ends;
    return record;
  }

  // Returns why the mirror cannot continue. If it was deleted here, it may begin again with any source topic.
  std::string fault_of(const MirrorTopic& record, const ChosenTopic& chosen, const SourceTopic& there,
                       bool exists) const {
    if (record.link.empty()) return record.reason;
    if (record.link != link_.name && record.state == MirrorTopicState::kPromoted && !exists)
      return fmt::format(
          "link {} once promoted a topic of this name; to copy it again, run: tributary config unset "
          "--broker-defaults {}{}",
          record.link, kMirrorConfigPrefix, chosen.into);
    if (record.link != link_.name || record.topic != chosen.topic)
      return fmt::format("it is a mirror of {} and belongs to link {}", record.topic, record.link);
    if (has_left_its_source(record.state)) return {};
    if (exists && !record.topic_id.is_zero() && !there.id.is_zero() && record.topic_id != there.id)
      return fmt::format(
          "the source's topic was deleted and created again (id {}, copied was {}); delete the topic here to "
          "copy the new one",
          there.id.to_string(), record.topic_id.to_string());
    return {};
  }

  // The record is written before the topic exists, so that no client writes to it. Its id may follow later.
  void keep_record(const MirrorTopic* record, const ChosenTopic& chosen, const SourceTopic& there) {
    MirrorTopic wanted = record != nullptr ? *record : MirrorTopic{};
    wanted.link = link_.name;
    wanted.flow = link_.flows[chosen.flow].name;
    wanted.cluster_id = source_.cluster_id;
    wanted.topic = chosen.topic;
    if (!there.id.is_zero()) wanted.topic_id = there.id;
    wanted.origins = origins_of(there);
    if (record == nullptr || wanted != *record) plan_.records.emplace(chosen.into, std::move(wanted));
  }

  void make_topic(const ChosenTopic& chosen, const SourceTopic& there) {
    if (auto settings = settings_of(chosen.into, there)) {
      plan_.topics.push_back(
          {chosen.into, static_cast<int32_t>(there.partitions.size()), std::move(*settings)});
    } else if (!there.configs_fault.empty()) {
      plan_.refused.emplace(chosen.into, there.configs_fault);
    }
  }

  // Returns null if the settings are not known yet.
  std::optional<std::map<std::string, std::string>> settings_of(const std::string& topic,
                                                                const SourceTopic& there) {
    if (!there.configs_fault.empty()) plan_.remarks.emplace(topic, there.configs_fault);
    if (!there.configs) return std::nullopt;
    AdaptedSettings adapted = adapt_settings(*there.configs);
    if (!adapted.remark.empty()) plan_.remarks.emplace(topic, std::move(adapted.remark));
    return std::move(adapted.values);
  }

  void follow_configs(const std::string& topic, const SourceTopic& there) {
    const auto settings = settings_of(topic, there);
    if (!settings) return;
    const control::ConfigMap* own = here_.image.find_config(control::ResourceType::kTopic, topic);
    for (const std::string_view name : kMirroredConfigs) {
      const auto value_in = [&](const auto& configs) {
        const auto at = configs.find(std::string(name));
        return at == configs.end() ? std::nullopt : std::optional(at->second);
      };
      auto wanted = value_in(*settings), present = own != nullptr ? value_in(*own) : std::nullopt;
      // Compares the normal forms, because the controller changes nothing if only the form differs.
      if (present) present = config::normalize_topic_config(name, *present).value_or(*present);
      if (wanted != present) plan_.configs.push_back({topic, std::string(name), std::move(wanted)});
    }
  }

  void feed(const ChosenTopic& chosen, const SourceTopic& there, const control::TopicImage& topic,
            bool promoting) {
    if (topic.partitions.size() > there.partitions.size()) {
      plan_.refused.emplace(chosen.into, fmt::format("it has {} partitions here, but only {} at the source",
                                                     topic.partitions.size(), there.partitions.size()));
      return;
    }
    if (topic.partitions.size() < there.partitions.size())
      plan_.partitions.emplace(chosen.into, static_cast<int32_t>(there.partitions.size()));
    refuse_leaderless(topic);
    for (size_t i = 0; start_ && i < topic.partitions.size(); ++i) {
      if (topic.partitions[i].leader != here_.self) continue;
      const auto index = static_cast<int32_t>(i);
      plan_.feeds.push_back({chosen.flow, chosen.topic, there.id, index, there.partitions[i].leader,
                             there.partitions[i].epoch, topic.id, index, promoting, start_->of(i)});
    }
  }

  void refuse_leaderless(const control::TopicImage& topic) {
    const auto without = std::ranges::count(topic.partitions, kNoNode, &control::PartitionImage::leader);
    if (without == 0) return;
    plan_.refused.emplace(topic.name, fmt::format("{} of its {} partitions have no leader in this cluster",
                                                  without, topic.partitions.size()));
  }

  // Plans a gathered topic. Any client may have created it, and clients may write to it.
  void gather(const ChosenTopic& chosen, const SourceTopic& there) {
    const FlowDefinition& flow = link_.flows[chosen.flow];
    if (here_.mirrors.find(chosen.into) != nullptr) {
      plan_.refused.emplace(chosen.into, "it is a mirror, so nothing else can be gathered into it");
      return;
    }
    if (is_own_source() && chosen.into == chosen.topic) {
      plan_.refused.emplace(chosen.into, "a topic cannot be copied into itself");
      return;
    }
    if (refuses_name(chosen.into)) return;
    const control::TopicPtr topic = here_.image.find_topic(chosen.into);
    if (!flow.dead_letter.empty() && !refuses_name(flow.dead_letter) &&
        !here_.image.find_topic(flow.dead_letter))
      want_topic(flow.dead_letter, 1);
    if (std::string why = flow.replay ? misfit_of(*flow.replay, there, topic.get()) : ""; !why.empty()) {
      plan_.refused.emplace(chosen.into, std::move(why));
      return;
    }
    if (!topic)
      return want_topic(chosen.into, flow.replay ? static_cast<size_t>(flow.replay->placement.partitions)
                                                 : there.partitions.size());
    refuse_leaderless(*topic);
    const std::vector<std::string> origins = origins_of(there);
    const Rewind rewind =
        read_rewind(link_.name, flow.name, here_.image.find_config(control::ResourceType::kBroker, ""));
    for (size_t i = 0; start_ && i < there.partitions.size(); ++i) {
      for (auto [into, end] = readers_of(flow, i, topic->partitions.size()); into < end; ++into) {
        if (topic->partitions[into].leader != here_.self) continue;
        plan_.feeds.push_back({chosen.flow, chosen.topic, there.id, static_cast<int32_t>(i),
                               there.partitions[i].leader, there.partitions[i].epoch, topic->id,
                               static_cast<int32_t>(into), false, start_->of(i), rewind, origins});
      }
    }
  }

  bool refuses_name(const std::string& name) {
    const auto fault = control::target_name_fault(name);
    if (fault) plan_.refused.emplace(name, *fault);
    return fault.has_value();
  }

  // The new topic gets as many partitions as the largest of the topics that are copied into it.
  void want_topic(const std::string& name, size_t partitions) {
    const auto wanted = std::ranges::find(plan_.topics, name, &Plan::NewTopic::name);
    const auto count = static_cast<int32_t>(partitions);
    if (wanted == plan_.topics.end()) {
      plan_.topics.push_back({name, count, {}});
    } else {
      wanted->partitions = std::max(wanted->partitions, count);
    }
  }

  const LinkDefinition& link_;
  const SourceCatalog& source_;
  const Destination& here_;
  StartPoints starts_;
  std::optional<TopicStart> start_;  // of the topic being planned for
  std::set<std::string> planned_;    // names here, whatever came of them
  Plan plan_;
};

}  // namespace

std::vector<ChosenTopic> choose_topics(const LinkDefinition& link, const SourceCatalog& source) {
  std::vector<ChosenTopic> chosen;
  std::set<std::string> mirrors;                           // by their names here
  std::set<std::pair<std::string, std::string>> gathered;  // name here, topic there
  for (size_t i = 0; i < link.flows.size(); ++i) {
    const FlowDefinition& flow = link.flows[i];
    const auto patterns = NamePatterns::compile(flow.topics, flow.exclude);
    for (const auto& [name, topic] : source.topics) {
      if (!patterns || !patterns->match(name)) continue;
      std::string into = destination_of(link, flow, name);
      const bool is_new =
          flow.mode == FlowMode::kMirror ? mirrors.insert(into).second : gathered.emplace(into, name).second;
      if (is_new) chosen.push_back({i, name, std::move(into)});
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
    const bool knows = std::ranges::find(broker->features, control::kTributaryFeature,
                                         &control::FeatureRange::name) != broker->features.end();
    if (!broker->active() || !knows) continue;
    const uint32_t weight = crc32c(as_bytes(fmt::format("{}/{}", link, raw(id))));
    if (chosen != kNoNode && weight <= most) continue;
    chosen = id;
    most = weight;
  }
  return chosen;
}

std::span<const std::string_view> mirrored_configs() { return kMirroredConfigs; }

}  // namespace tributary::link
