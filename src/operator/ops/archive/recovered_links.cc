#include "archive/recovered_links.h"

#include <fmt/ranges.h>

#include <algorithm>
#include <ranges>

#include "topics/declared_facts.h"
#include "tributary/link/mirror_topic.h"
#include "tributary/link/plan.h"
#include "tributary/ops/link_schemas.h"
#include "tributary/ops/links.h"
#include "tributary/ops/wait_notes.h"

namespace tributary::ops {
namespace {

struct AwaitedLink {
  std::string from, to;
  Session *source, *target;
  const std::vector<std::string>* deleted_topics = nullptr;  // of a source that is being recovered

  std::string subject() const { return fmt::format("link {} -> {}", from, to); }
};

std::vector<AwaitedLink> links_around(Session& session, const RecoverOptions& options,
                                      const std::vector<std::string>& deleted_topics) {
  std::vector<AwaitedLink> links;
  for (const Neighbour& other : options.neighbours) {
    if (other.is_source) links.push_back({other.name, options.name, other.session, &session});
    if (other.is_target)
      links.push_back({options.name, other.name, &session, other.session, &deleted_topics});
  }
  return links;
}

std::vector<link::ChosenTopic> choose_from(const Metadata& source, const link::LinkDefinition& definition) {
  link::SourceCatalog catalog;
  for (const TopicInfo& topic : source.topics)
    if (!topic.internal) catalog.topics[topic.name];
  return link::choose_topics(definition, catalog);
}

// Returns for each topic that the link selects whether the source has it from the link's target.
Result<std::map<std::string, bool>> find_copies_of_target(const AwaitedLink& awaited,
                                                          const LinkStatus& status) {
  TRIBUTARY_ASSIGN(const auto definition, link::parse_link(status.name, json_text(status.definition)));
  TRIBUTARY_ASSIGN(const Metadata here, awaited.target->cluster().metadata(std::vector<std::string>{}));
  TRIBUTARY_ASSIGN(const Metadata there, awaited.source->cluster().metadata(std::nullopt));
  TRIBUTARY_ASSIGN(const auto defaults, read_broker_defaults(*awaited.source));
  const auto records = link::MirrorTopics::read(&defaults, {});
  std::map<std::string, bool> topics;
  for (const link::ChosenTopic& chosen : choose_from(there, definition)) {
    const link::MirrorTopic* record = records->find(chosen.topic);
    topics[chosen.topic] =
        record != nullptr && record->state != link::MirrorTopicState::kPromoted && !record->is_restoring() &&
        (record->cluster_id == here.cluster_id || std::ranges::count(record->origins, here.cluster_id) > 0);
  }
  return topics;
}

// Such a link copies nothing until a failback.
bool is_way_back(const AwaitedLink& awaited, const LinkStatus& link) {
  const auto topics = find_copies_of_target(awaited, link);
  return !link.cluster_id.empty() && topics && !topics->empty() &&
         std::ranges::all_of(*topics, [](const auto& topic) { return topic.second; });
}

// Returns the mirrors whose source topics were deleted on purpose. They have nothing to do with the loss.
std::set<std::string> mirrors_of_deleted(const AwaitedLink& awaited, const LinkStatus& link) {
  const auto defaults = read_broker_defaults(*awaited.target);
  const auto there = awaited.source->cluster().metadata(std::nullopt);
  if (!defaults || !there) return {};
  const auto records = link::MirrorTopics::read(&*defaults, {});
  std::set<std::string> names;
  for (const LinkTopic& refused : link.topics) {
    const link::MirrorTopic* record = records->find(refused.name);
    if (record != nullptr && record->link == link.name && is_copied(record->state) &&
        there->find(record->topic) == nullptr &&
        (awaited.deleted_topics == nullptr || std::ranges::count(*awaited.deleted_topics, record->topic) > 0))
      names.insert(refused.name);
  }
  return names;
}

OffsetList starts_of_sources(Cluster& source, const std::set<std::string>& topics) {
  if (topics.empty()) return {};
  return source.metadata(std::vector(topics.begin(), topics.end()))
      .and_then([&](const Metadata& found) { return list_offsets(source, found, kEarliest); })
      .value_or(OffsetList{});
}

// A partition knows its lag a moment before it finds out that its next records are deleted.
std::string why_about_to_stop(const AwaitedLink& awaited, const LinkStatus& link) {
  const auto definition = link::parse_link(link.name, json_text(link.definition));
  if (!definition || std::ranges::any_of(definition->flows, &link::FlowDefinition::archive)) return {};
  const auto is_behind = [](const LinkPartition& one) {
    return (one.state == "gathering" || one.state == "mirroring") && one.position && one.lag > 0;
  };
  std::set<std::string> topics;
  for (const LinkPartition& one : link.partitions)
    if (is_behind(one)) topics.insert(one.source_topic);
  OffsetList starts = starts_of_sources(awaited.source->cluster(), topics);
  for (const LinkPartition& one : link.partitions) {
    if (is_behind(one) && starts[{one.source_topic, one.source_partition}].offset > *one.position)
      return fmt::format("{}-{}: its source no longer has offset {}", one.topic, one.partition,
                         *one.position);
  }
  return {};
}

// A link is running, and reports some partitions, before all brokers have begun their copies.
Result<std::string> why_not_started(const AwaitedLink& awaited, const LinkStatus& link) {
  TRIBUTARY_ASSIGN(const auto definition, link::parse_link(link.name, json_text(link.definition)));
  TRIBUTARY_ASSIGN(auto is_copy, find_copies_of_target(awaited, link));
  TRIBUTARY_ASSIGN(const Metadata there, awaited.source->cluster().metadata(std::nullopt));
  std::set<std::tuple<std::string, std::string, int64_t>> started;
  std::set<std::string> promoted;
  for (const LinkPartition& one : link.partitions) {
    started.emplace(one.topic, one.source_topic, one.source_partition);
    if (one.state == "promoted") promoted.insert(one.topic);
  }
  for (const link::ChosenTopic& chosen : choose_from(there, definition)) {
    const link::FlowDefinition& flow = definition.flows[chosen.flow];
    if (is_copy[chosen.topic] || promoted.contains(chosen.into) ||
        spares_schemas(link, flow, chosen.topic, chosen.into))
      continue;
    for (const PartitionInfo& partition : there.find(chosen.topic)->partitions) {
      const bool is_selected =
          flow.partitions.empty() || std::ranges::count(flow.partitions, partition.index) > 0;
      if (is_selected && !started.contains({chosen.into, chosen.topic, partition.index}))
        return fmt::format("it has not started to copy {}-{}", chosen.topic, partition.index);
    }
  }
  return "";
}

// Returns why the link does not run yet; empty if it does. Only a source that has answered tells a lag.
std::string why_not_running(const AwaitedLink& awaited, const Result<LinkStatus>& link) {
  if (!link) return link.error().message;
  if (link->state == "paused") return {};
  const auto ended = link->state == "degraded" ? mirrors_of_deleted(awaited, *link) : std::set<std::string>{};
  const auto has_ended = [&](const LinkTopic& refused) { return ended.contains(refused.name); };
  if (link->state != "running" && (ended.empty() || !std::ranges::all_of(link->topics, has_ended)))
    return link->reason.empty() ? link->state : link->reason;
  if (link->partitions.empty() && ended.empty())
    return is_way_back(awaited, *link) ? "" : "it copies no partition";
  for (const LinkPartition& one : link->partitions) {
    if (ended.contains(one.topic)) continue;
    const bool has_fault = one.state == "failed" || one.state == "stalled" || one.state == "stopped";
    const bool is_at_rest = one.state == "promoted" || one.state == "paused" || one.state == "done";
    if (has_fault || (!is_at_rest && !one.lag))
      return fmt::format("{}-{}: {}", one.topic, one.partition,
                         one.reason.empty() ? "its source has not responded" : one.reason);
  }
  const auto why = why_not_started(awaited, *link);
  if (!why) return why.error().message;
  return why->empty() ? why_about_to_stop(awaited, *link) : *why;
}

std::string way_out(const AwaitedLink& awaited, const Result<LinkStatus>& link) {
  if (!link) return "See 'tributary platform status'";
  if (link->state == "held") return "It continues automatically once that cluster is also recovered";
  if (link->state == "unreachable")
    return fmt::format("It continues automatically once it can reach {}", awaited.from);
  auto is_copy = find_copies_of_target(awaited, *link).value_or(std::map<std::string, bool>{});
  const Metadata there = awaited.source->cluster().metadata(std::nullopt).value_or(Metadata{});
  // The last partition of a topic tells their number.
  for (const LinkPartition& one : std::views::reverse(link->partitions)) {
    if (one.state == "stopped" && is_copy[one.source_topic])
      return fmt::format(
          "{0} in {1} and {2} in {3} are mirrors of each other. Make the one with more records writable: "
          "'tributary link failover {3} --topic {0}' in {1}, or 'tributary link failover {1} --topic {2}' in "
          "{3}",
          one.topic, awaited.to, one.source_topic, awaited.from);
    const TopicInfo* topic = there.find(one.source_topic);
    if (topic != nullptr && one.source_partition >= std::ssize(topic->partitions))
      return fmt::format("Run 'tributary topic add-partitions {} -p {}' in {}", one.source_topic,
                         one.source_partition + 1, awaited.from);
  }
  return fmt::format("It may need manual action: see 'tributary link describe {}' in {}", awaited.from,
                     awaited.to);
}

void note_failovers(Session& session, const AwaitedLink& awaited, const LinkStatus& link) {
  std::set<std::string> topics;
  for (const LinkPartition& one : link.partitions)
    if (one.state == "promoted") topics.insert(one.source_topic);
  if (!topics.empty())
    session.report.note(
        fmt::format("these topics have failed over to {0}: {2}. Their consumers there get the records that "
                    "{1} has lost, so do not process those records as leftovers. To fail back, first run "
                    "'tributary link failback {0}' in {1}",
                    awaited.to, awaited.from, fmt::join(topics, ", ")));
}

// A partition either stops before such offsets, or has counted them.
void report_missed(Session& session, const AwaitedLink& awaited, const LinkStatus& link) {
  std::set<std::string> names;
  for (const LinkPartition& one : link.partitions)
    if (one.state == "failed") names.insert(one.source_topic);
  OffsetList starts = starts_of_sources(awaited.source->cluster(), names);
  for (const LinkPartition& one : link.partitions) {
    const std::string what = fmt::format("{} partition {}", one.source_topic, one.source_partition);
    const Offset start = starts[{one.source_topic, one.source_partition}].offset;
    if (one.position && start > *one.position) {
      session.report.failure(
          one.topic,
          fmt::format("{} no longer has offsets {} to {} of {}, and the archive had no copy of them",
                      awaited.from, *one.position, start - 1, what));
    } else if (one.lost > 0) {
      session.report.failure(
          one.topic, fmt::format("{} no longer had {} offsets of {}, and the archive had no copy of them",
                                 awaited.from, one.lost, what));
    }
  }
}

}  // namespace

Result<bool> await_links(Session& session, const RecoverOptions& options,
                         const std::vector<std::string>& deleted_topics) {
  bool have_all = true;
  const Deadline end = session.cluster().deadline();
  WaitNotes notes(session.report);
  for (const AwaitedLink& awaited : links_around(session, options, deleted_topics)) {
    auto link = find_link(*awaited.target, awaited.from);
    std::string why = why_not_running(awaited, link);
    while (!why.empty() && (link || !is_final(link.error())) && Cluster::pause(end)) {
      notes.say(fmt::format("waiting for the {}: {}", awaited.subject(), why));
      link = find_link(*awaited.target, awaited.from);
      why = why_not_running(awaited, link);
    }
    if (!link && link.error().code == Errc::kCancelled) return tl::unexpected(link.error());
    if (link && awaited.target == &session) report_missed(session, awaited, *link);
    if (link && awaited.source == &session) note_failovers(session, awaited, *link);
    if (awaited.target == &session)
      have_all &=
          why.empty() && link->state == "running" && link->reason.empty() &&
          std::ranges::count(link->partitions, 0, &LinkPartition::lost) == std::ssize(link->partitions);
    if (why.empty() && link->state == "paused") {
      session.report.note(fmt::format("the {} is paused; to resume it, run 'tributary link resume {}' in {}",
                                      awaited.subject(), awaited.from, awaited.to));
    } else if (why.empty()) {
      session.report.note(fmt::format("the {} is running{}", awaited.subject(),
                                      link->state == "degraded" ? ", except for the mirrors of deleted topics"
                                      : link->partitions.empty() ? ", and copies nothing until a failback"
                                                                 : ""));
    } else {
      session.report.failure(awaited.subject(), fmt::format("{}. {}", why, way_out(awaited, link)));
    }
  }
  return have_all;
}

}  // namespace tributary::ops
