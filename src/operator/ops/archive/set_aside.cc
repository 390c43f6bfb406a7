#include "archive/set_aside.h"

#include <algorithm>

#include "archive/replay_parts.h"
#include "topics/declared_facts.h"
#include "tributary/link/aside_topic.h"
#include "tributary/link/mirror_topic.h"
#include "tributary/ops/topic_verbs.h"
#include "tributary/ops/wait_notes.h"

namespace tributary::ops {
namespace {

using link::aside_link;

// All records of a topic to which clients cannot write. Positions are stored with the copies, so none is
// copied twice, however often the link is defined.
struct WholeCopy {
  std::string link;
  TopicInfo from;
  std::string into;
  Positions ends = {};  // of `from`, when the copy is done
};

std::string whole_copy_definition(const WholeCopy& copy, const Metadata& source) {
  link::ReplayDefinition replay;
  replay.topic_id = copy.from.id;
  replay.placement.partitions = static_cast<int32_t>(source.topics.front().partitions.size());
  for (const auto& [id, end] : copy.ends)
    if (end > 0) replay.offsets[id.second] = {0, end};
  ReplayOptions options;
  options.keep_timestamps = true;
  return json_of_replay(options,
                        {.topic = copy.from.name, .into = copy.into, .source = source, .definition = replay});
}

// Compaction needs keys. Without it, retention would delete the old records.
std::string way_out(const WholeCopy& copy, const std::string& reason) {
  if (reason.find("max.message.bytes") != std::string::npos)
    return fmt::format("Raise it with 'tributary topic alter-config {}', and repeat the command", copy.into);
  if (reason.find("has no key") == std::string::npos) return "Remove that cause, and repeat the command";
  return fmt::format(
      "To keep all records, run 'tributary topic alter-config {} -s cleanup.policy=delete -s retention.ms=-1 "
      "-s "
      "retention.bytes=-1', and repeat the command. Send the records without a key again with one, before "
      "you "
      "turn compaction on again: it drops them",
      copy.into);
}

// Returns what the link still has to do; empty if nothing.
Result<std::string> rest_of_copy(const WholeCopy& copy, const std::vector<LinkStatus>& links) {
  const auto link = std::ranges::find(links, copy.link, &LinkStatus::name);
  if (link == links.end()) return "the brokers begin";
  Positions left = copy.ends;
  for (const LinkPartition& one : link->partitions) {
    const auto end = left.find({one.source_topic, one.source_partition});
    if (end == left.end()) continue;
    if (one.state == "failed")
      return fail(Errc::kUnsupported,
                  fmt::format("cannot copy {} partition {} into {}: {}. {}", one.source_topic,
                              one.source_partition, copy.into, one.reason, way_out(copy, one.reason)));
    // The last offset counts only when the copy is committed.
    end->second = std::max<Offset>(end->second - one.position.value_or(0), one.state == "done" ? 0 : 1);
  }
  Offset offsets = 0;
  for (const auto& [id, rest] : left) offsets += rest;
  if (offsets == 0) return "";
  return fmt::format("offsets left: {}{}", offsets, link->reason.empty() ? "" : "; " + link->reason);
}

// Returns what the copy waits for; empty if it is done. A leader may have records that it has not
// acknowledged yet, so the ends of the logs count.
Result<std::string> advance_copy(Session& session, WholeCopy& copy, const std::vector<LinkStatus>& links) {
  Cluster& cluster = session.cluster();
  TRIBUTARY_ASSIGN(const Metadata source, cluster.metadata(std::vector{copy.from.name}));
  const TopicInfo* topic = source.find(copy.from.name);
  if (topic == nullptr || topic->id != copy.from.id)
    return fail(Errc::kExists,
                fmt::format("somebody has deleted {} meanwhile; repeat the command", copy.from.name));
  TRIBUTARY_ASSIGN(OffsetList stable, list_offsets(cluster, source, kLatest, Isolation::kReadCommitted));
  TRIBUTARY_ASSIGN(const OffsetList ends, list_log_ends(cluster, source));
  for (const auto& [id, end] : ends) {
    if (end.error != wire::ErrorCode::kNone)
      return fmt::format("partition {}: {}", id.second, wire::error_name(end.error));
    if (stable[id].offset != end.offset)
      return fmt::format(
          "partition {} waits for its replicas, or for an open transaction to end or time out. 'tributary "
          "txn list -t {}' shows open transactions, and 'tributary txn abort ID' ends one",
          id.second, id.first);
    copy.ends[id] = end.offset;
  }
  if (std::ranges::all_of(copy.ends, [](const auto& end) { return end.second == 0; })) return "";
  const std::string wanted = whole_copy_definition(copy, source);
  TRIBUTARY_ASSIGN(const std::string defined,
                   read_config(cluster, {ConfigResource::Type::kBroker, ""}, link_key(copy.link)));
  if (defined == wanted) return rest_of_copy(copy, links);
  TRIBUTARY_ASSIGN(const bool is_set, change_records(session, copy.link,
                                                     {{ConfigOperation::kSet, link_key(copy.link), wanted}}));
  if (!is_set)
    return fail(Errc::kUnsupported, fmt::format("cannot copy {} into {}", copy.from.name, copy.into));
  return "the brokers begin";
}

// Gets each copy as soon as it is done, or cannot go on.
using CopyEnded = std::function<Status(const WholeCopy&, const Status& outcome)>;

// The copies go on while brokers fail, and so does this. Brokers try a failed copy again, so a failure whose
// cause was just removed does not last.
Status make_copies(Session& session, std::vector<WholeCopy>& copies, const CopyEnded& ended) {
  const Deadline deadline = std::chrono::steady_clock::now() + std::chrono::seconds(5);
  std::set<std::string> done;
  for (WaitNotes notes(session.report); done.size() < copies.size(); Cluster::pause(Deadline::max())) {
    const auto links = read_links(session);
    for (WholeCopy& copy : copies) {
      if (done.contains(copy.link)) continue;
      const auto rest = links.and_then([&](const auto& all) { return advance_copy(session, copy, all); });
      const bool has_failed = !rest && rest.error().code == Errc::kUnsupported;
      if (!rest && !has_failed && rest.error().code != Errc::kIo && rest.error().code != Errc::kBusy)
        return tl::unexpected<Error>(rest.error());
      if (rest ? rest->empty() : has_failed && std::chrono::steady_clock::now() > deadline) {
        done.insert(copy.link);
        TRIBUTARY_TRY(ended(copy, rest.map([](const std::string&) {})));
      } else if (!has_failed) {
        notes.say(fmt::format("copying {} into {}: {}", copy.from.name, copy.into,
                              rest ? *rest : rest.error().message));
      }
    }
  }
  return {};
}

// An interrupted restore may have marked the topic as its own. Links do not read such a topic.
Status close_topic(Session& session, const TopicInfo& topic) {
  TopicCreateOptions aside;
  aside.topics.names = {link::aside_of(topic.name)};
  aside.partitions = static_cast<int32_t>(topic.partitions.size());
  aside.replicas = static_cast<int16_t>(topic.replication_factor());
  aside.configs = {"cleanup.policy=delete", "retention.ms=-1", "retention.bytes=-1",
                   "message.timestamp.type=CreateTime", "max.message.bytes=2147483647"};
  aside.if_not_exists = true;
  TRIBUTARY_ASSIGN(const auto created, topic_create(session, aside));
  const auto is_refused = [](const CreatedTopic& one) {
    return one.error != wire::ErrorCode::kNone && one.error != wire::ErrorCode::kTopicAlreadyExists;
  };
  if (std::ranges::any_of(created, is_refused))
    return fail(Errc::kUnsupported, fmt::format("cannot set the new records of {} aside", topic.name));
  TRIBUTARY_ASSIGN(const Json record, read_restore_record(session.cluster(), topic.name));
  if (text_in(record, "state") == "paused")
    TRIBUTARY_TRY(
        change_records(session, topic.name, {{ConfigOperation::kDelete, mirror_key(topic.name), {}}}));
  return {};
}

// Returns the topics that have the records, by the names of those that they came from.
Result<std::map<std::string, TopicInfo>> find_asides(Session& session,
                                                     const std::vector<std::string>& topics) {
  TRIBUTARY_ASSIGN(const Metadata all, session.cluster().metadata(std::nullopt));
  std::map<std::string, TopicInfo> asides;
  for (const std::string& topic : topics)
    if (const TopicInfo* aside = all.find(link::aside_of(topic))) asides.emplace(topic, *aside);
  return asides;
}

// The records keep their partitions.
Status widen(Session& session, const std::string& name, const TopicInfo& aside) {
  TRIBUTARY_ASSIGN(const TopicInfo topic, find_topic(session, name));
  if (topic.partitions.size() >= aside.partitions.size()) return {};
  TRIBUTARY_ASSIGN(const auto outcomes,
                   topic_add_partitions(session, {.topics = {{name}},
                                                  .total = static_cast<int32_t>(aside.partitions.size())}));
  if (!outcomes.empty() && outcomes.front().error == wire::ErrorCode::kNone) return {};
  return fail(Errc::kUnsupported, fmt::format("cannot put the records of {} back", aside.name));
}

Status delete_aside(Session& session, const WholeCopy& copy) {
  TRIBUTARY_ASSIGN(const auto outcomes,
                   topic_delete(session, {.topics = {{copy.from.name}}, .if_exists = true}));
  if (outcomes.empty() || outcomes.front().error == wire::ErrorCode::kNone) return {};
  return fail(Errc::kBusy, fmt::format("clients cannot write to {} yet; repeat the command", copy.into));
}

// After their topics: an interrupted command may have left only the link.
Status delete_aside_links(Session& session, const std::vector<std::string>& topics) {
  TRIBUTARY_ASSIGN(const auto defaults, read_broker_defaults(session));
  for (const std::string& topic : topics) {
    LinkStatus link;
    link.name = aside_link(topic);
    if (defaults.contains(link_key(link.name)))
      TRIBUTARY_TRY(change_records(session, link.name, removal_of(link)));
  }
  return {};
}

}  // namespace

Result<std::set<std::string>> find_set_aside(Session& session, const std::vector<std::string>& topics) {
  TRIBUTARY_ASSIGN(const auto asides, find_asides(session, topics));
  std::set<std::string> names;
  for (const auto& [name, aside] : asides) names.insert(name);
  return names;
}

Status set_aside(Session& session, std::span<RestoreOrder> orders) {
  std::vector<WholeCopy> copies;
  for (const RestoreOrder& order : orders) {
    if (!order.sets_aside) continue;
    const TopicInfo& topic = order.replaces->topics.front();
    TRIBUTARY_TRY(close_topic(session, topic));
    copies.push_back({aside_link(topic.name), topic, link::aside_of(topic.name)});
  }
  TRIBUTARY_TRY(
      make_copies(session, copies, [](const WholeCopy&, const Status& outcome) { return outcome; }));
  auto copy = copies.begin();
  for (RestoreOrder& order : orders)
    if (order.sets_aside) order.saved = std::move((copy++)->ends);
  return {};
}

Status put_back(Session& session, std::span<const RestoreOrder> orders) {
  std::vector<std::string> names;
  for (const RestoreOrder& order : orders) names.push_back(order.into);
  TRIBUTARY_ASSIGN(const auto asides, find_asides(session, names));
  TRIBUTARY_ASSIGN(const auto before, read_broker_defaults(session));
  const auto records = link::MirrorTopics::read(&before, {});
  std::vector<WholeCopy> copies;
  for (const auto& [name, aside] : asides) {
    const link::MirrorTopic* record = records->find(name);
    const bool is_mirror = record != nullptr && record->is_restored;
    if (is_mirror && before.contains(link_key(aside_link(name)))) {
      session.report.failure(name,
                             fmt::format("it is a mirror again, so what clients had written to it stays in "
                                         "{}. Save those records, and delete the link {} and that topic",
                                         aside.name, aside_link(name)));
      std::erase(names, name);
      continue;
    }
    if (!is_mirror) TRIBUTARY_TRY(widen(session, name, aside));
    copies.push_back({aside_link(name), aside, name});
  }
  const auto open_topic = [&](const WholeCopy& copy, const Status& outcome) -> Status {
    if (!outcome) {
      session.report.failure(copy.into, "its producers still wait; " + outcome.error().message);
      std::erase(names, copy.into);
      return {};
    }
    TRIBUTARY_TRY(delete_aside(session, copy));
    if (std::ranges::any_of(copy.ends, [](const auto& end) { return end.second > 0; }))
      session.report.note(fmt::format(
          "{}: the records that clients wrote before the restore follow the restored ones, with new offsets",
          copy.into));
    return {};
  };
  TRIBUTARY_TRY(make_copies(session, copies, open_topic));
  return delete_aside_links(session, names);
}

}  // namespace tributary::ops
