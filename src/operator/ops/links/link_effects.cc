#include "links/link_effects.h"

#include <fmt/format.h>

#include <set>

#include "common/wording.h"
#include "topics/config_preview.h"
#include "topics/declared_facts.h"
#include "tributary/base/name_patterns.h"
#include "tributary/base/parse_number.h"
#include "tributary/base/text.h"
#include "tributary/link/gathered_topics.h"
#include "tributary/link/mirror_topic.h"
#include "tributary/ops/groups.h"

namespace tributary::ops {
namespace {

// Returns the first flow that mirrors the topic, or null.
const link::FlowDefinition* mirror_flow(const link::LinkDefinition& link, const std::string& topic) {
  for (const link::FlowDefinition& flow : link.flows) {
    if (flow.mode == link::FlowMode::kMirror &&
        NamePatterns::compile(flow.topics, flow.exclude)->match(topic))
      return &flow;
  }
  return nullptr;
}

// A link cannot commit offsets for a group that has members. That is harmless if they read these topics.
void note_occupied_groups(Session& session, Session& side, const link::LinkDefinition& link,
                          const std::vector<std::string>& topics) {
  const auto selected = NamePatterns::compile(link.groups, link.exclude_groups);
  std::vector<std::string> names;
  for (const ListedGroup& group : list_groups(side, {}).value_or(std::vector<ListedGroup>{})) {
    if (group.state == "Empty" || !selected->match(group.name)) continue;
    const auto info = describe_group(side.cluster(), group.name);
    std::set<std::string> unread(topics.begin(), topics.end());
    for (const GroupMember& member : info ? info->members : std::vector<GroupMember>{})
      for (const std::string& topic : member.topics) unread.erase(topic);
    if (!unread.empty()) names.push_back(printable(group.name));
  }
  if (!names.empty())
    session.report.warn_last(fmt::format(
        "link {} cannot copy the offsets of {} while there are members in this cluster, so records that were "
        "consumed at the source may be consumed again; stop those members before the promotion",
        link.name, in_words(names)));
}

Result<std::vector<std::string>> groups_reading(Session& session, const std::vector<std::string>& topics,
                                                const NamePatterns& except) {
  TRIBUTARY_ASSIGN(const auto groups, list_groups(session, {}));
  std::vector<std::string> names;
  for (const ListedGroup& group : groups) {
    if (except.match(group.name)) continue;
    TRIBUTARY_ASSIGN(const auto offsets,
                     committed_offsets(session.cluster(), group.name, offset_kind_of(group.type)));
    if (std::ranges::any_of(offsets,
                            [&](const auto& one) { return std::ranges::count(topics, one.first.first) > 0; }))
      names.push_back(printable(group.name));
  }
  if (session.report.failed()) return fail(Errc::kBusy, session.report.remarks().front().text);
  return names;
}

}  // namespace

Result<ShortenedMirrors> find_shortened_mirrors(Session& session, const link::LinkDefinition& wanted) {
  ShortenedMirrors shortened;
  if (std::ranges::none_of(wanted.flows,
                           [](const auto& flow) { return flow.retention_ms.value_or(-1) >= 0; }))
    return shortened;
  TRIBUTARY_ASSIGN(const control::ConfigMap defaults, read_broker_defaults(session));
  TRIBUTARY_ASSIGN(const Metadata metadata, session.cluster().whole_metadata());
  std::vector<ConfigResource> mirrors;
  std::vector<int64_t> retentions;
  link::MirrorTopics::read(&defaults, {})
      ->for_each([&](const std::string& name, const link::MirrorTopic& one) {
        if (one.link != wanted.name || has_left_its_source(one.state) || metadata.find(name) == nullptr)
          return;
        const link::FlowDefinition* flow = mirror_flow(wanted, one.topic);
        const int64_t retention_ms = flow != nullptr ? flow->retention_ms.value_or(-1) : -1;
        if (retention_ms < 0) return;
        mirrors.push_back({ConfigResource::Type::kTopic, name});
        retentions.push_back(retention_ms);
      });
  if (mirrors.empty()) return shortened;
  TRIBUTARY_ASSIGN(const auto lists, describe_configs(session, mirrors, {"retention.ms"}));
  for (size_t i = 0; i < mirrors.size(); ++i) {
    const int64_t present =
        lists[i].empty() ? -1 : parse_number<int64_t>(lists[i].front().value.value_or("")).value_or(-1);
    if (present < 0 || retentions[i] < present) shortened[retentions[i]].push_back(mirrors[i].name);
  }
  return shortened;
}

Result<std::vector<std::string>> find_mirrors_leaving_archive(Session& session,
                                                              const link::LinkDefinition& wanted) {
  std::vector<std::string> topics;
  TRIBUTARY_ASSIGN(const auto links, read_links(session, nullptr, wanted.name));
  const auto link = std::ranges::find(links, wanted.name, &LinkStatus::name);
  if (link == links.end()) return topics;
  const auto present = link::parse_link(link->name, json_text(link->definition));
  if (!present || std::ranges::none_of(present->flows, &link::FlowDefinition::archive)) return topics;
  TRIBUTARY_ASSIGN(const control::ConfigMap defaults, read_broker_defaults(session));
  link::MirrorTopics::read(&defaults, {})
      ->for_each([&](const std::string& name, const link::MirrorTopic& one) {
        if (one.link != wanted.name || has_left_its_source(one.state) || one.has_own_retention) return;
        const link::FlowDefinition *before = mirror_flow(*present, one.topic),
                                   *after = mirror_flow(wanted, one.topic);
        if (before != nullptr && after != nullptr && before->archive && !after->archive)
          topics.push_back(name);
      });
  return topics;
}

void note_shortened_mirrors(Session& session, const link::LinkDefinition& wanted) {
  Session side;
  side.open(session.cluster().options());
  if (const auto topics = find_mirrors_leaving_archive(side, wanted); !topics) {
    session.report.warn_last("cannot determine whether the change deletes records from the link's mirrors: " +
                             topics.error().message);
  } else if (!topics->empty()) {
    session.report.warn_last(fmt::format(
        "without archive: true, the records that their source has only in its archive are deleted from {}",
        in_words(*topics)));
  }
  const auto shortened = find_shortened_mirrors(side, wanted);
  if (!shortened)
    return session.report.warn_last(
        "cannot determine which records retention_ms deletes from the link's mirrors: " +
        shortened.error().message);
  for (const auto& [retention_ms, topics] : *shortened) {
    std::vector<ConfigResource> resources;
    for (const std::string& topic : topics) resources.push_back({ConfigResource::Type::kTopic, topic});
    note_lost_records(session, resources,
                      {{ConfigOperation::kSet, "retention.ms", std::to_string(retention_ms)}});
  }
}

// Only the groups of this cluster are known here. One that has moved to the source still has its old offsets.
void note_uncopied_groups(Session& session, const LinkStatus& link, const std::vector<std::string>& topics) {
  const auto definition = link::parse_link(link.name, json_text(link.definition));
  if (!definition) return;
  Session side;
  side.open(session.cluster().until(std::chrono::steady_clock::now() + std::chrono::seconds(10)).options());
  if (!definition->groups.empty()) note_occupied_groups(session, side, *definition, topics);
  const auto groups = groups_reading(
      side, topics, *NamePatterns::compile(copied_groups(*definition), definition->exclude_groups));
  if (!groups) {
    session.report.warn_last(fmt::format("cannot determine which consumer groups link {} does not copy: {}",
                                         link.name, groups.error().message));
  } else if (!groups->empty()) {
    session.report.warn_last(fmt::format(
        "link {} does not copy the offsets of the consumer group{} {}. If such a group also consumes at the "
        "source, it consumes those records again in this cluster; then add it to the link's groups before "
        "the promotion",
        link.name, groups->size() == 1 ? "" : "s", in_words(*groups)));
  }
}

void note_repeated_aggregation(Session& session, const std::set<std::string>& topics) {
  if (topics.empty()) return;
  Session side;
  side.open(session.cluster().until(std::chrono::steady_clock::now() + std::chrono::seconds(10)).options());
  std::optional<Error> unreached;  // every broker has all definitions
  const auto links = read_links(side, &unreached);
  if (!links)
    return session.report.warn_last(
        "cannot determine whether an aggregation flow copies the deleted records again: " +
        links.error().message);
  link::GatheredTopics gathered;
  for (const LinkStatus& one : *links) {
    if (const auto definition = link::parse_link(one.name, json_text(one.definition)))
      gathered.add(*definition);
  }
  for (const std::string& topic : topics) {
    if (gathered.contains(topic))
      session.report.warn_last(fmt::format(
          "an aggregation flow writes into {}, and copies its deleted records again after the promotion. "
          "Consumers and other aggregation flows that have already read them get them twice",
          topic));
  }
}

}  // namespace tributary::ops
