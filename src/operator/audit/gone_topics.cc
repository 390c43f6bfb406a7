// A topic that the source has deleted stays owed. Its account says that it existed, and if the link has never
// seen it, the source's archive does. It is unchecked unless that archive says where it ended.
#include "owed_topics.h"
#include "tributary/archive/gaps.h"
#include "tributary/ops/archives.h"

namespace tributary::audit {
namespace {

// Its records live on in the topic that has the name now.
bool lives_on(const Side& source, const std::string& topic, const Uuid& id) {
  if (source.topic(topic) == nullptr) return false;
  return id.is_zero() || std::ranges::count(source.lineage(topic), id, &link::Ancestor::topic_id) > 0;
}

// It was a mirror, and the topic that has the name now has the records of the same source.
bool is_mirrored_again(const Side& source, const std::string& name, const reports::StoredTopic& topic) {
  const auto record = link::parse_mirror_topic(topic.record);
  return record && !has_left_its_source(record->state) && lives_on(source, name, record->topic_id);
}

// Links do not copy records back to the cluster that they came from.
bool was_mirror_of(const Side& target, const reports::StoredTopic& topic) {
  const auto record = link::parse_mirror_topic(topic.record);
  const std::string& id = target.metadata().cluster_id;
  return record && record->link != link::kArchiveLink && !has_left_its_source(record->state) &&
         (record->cluster_id == id || std::ranges::count(record->origins, id) > 0);
}

// A later topic of its name was restored from it. A failback has then replaced that one's ancestors.
bool has_successor(const std::vector<reports::StoredTopic>& all, const reports::StoredTopic& topic) {
  return std::ranges::any_of(all, [&](const reports::StoredTopic& other) {
    const auto record = link::parse_mirror_topic(other.record);
    if (!record || !other.unfinished_copy_of.empty()) return false;
    return record->link == link::kArchiveLink ? record->topic_id.to_string() == topic.id
                                              : record->predecessor.ends_with("/" + topic.id);
  });
}

bool has_archive(Side& side) {
  std::optional<Error> unreached;
  const auto status = ops::read_archive_status(side.session(), &unreached);
  return status ? !status->cluster_id.empty() : status.error().code != Errc::kUnsupported;
}

// Returns the time from which on a topic of this name would have got an account.
std::optional<TimestampMs> owed_since(const Route& route, const std::string& link, const OwedTopic& owed) {
  const auto flow = route.accounts.flows.find(owed.flow->name);
  if (flow == route.accounts.flows.end()) return std::nullopt;
  const auto account = route.accounts.topics.find({link, owed.into, owed.topic});
  return std::max({flow->second.since_ms, route.accounts.waiver.time_ms,
                   account == route.accounts.topics.end() ? 0 : account->second.reset_ms});
}

bool is_accounted(const Route& route, const std::string& link, const OwedTopic& owed, const Uuid& id) {
  const link::MirrorTopic* mirror = route.target.mirror(owed.into);
  if (mirror != nullptr && (mirror->topic_id == id || has_left_its_source(mirror->state))) return true;
  const auto account = route.accounts.topics.find({link, owed.into, owed.topic});
  return account != route.accounts.topics.end() &&
         std::ranges::count(account->second.generations, id, &link::Generation::topic_id) > 0;
}

// Adds the topics that were created and deleted while the link was away.
Status add_unseen(Route& route, const FlowPatterns& patterns, const Subject& link,
                  std::vector<GoneTopic>& gone) {
  Side& source = route.source;
  const auto read = [&]<typename Item>(const std::string& name, std::type_identity<Item>) {
    return source.ask_store(
        [&] { return ops::read_archive_contents<Item>(source.session(), link.cluster_id + "/" + name); });
  };
  TRIBUTARY_ASSIGN(const auto names, read("", std::type_identity<std::string>()));
  for (const std::string& name : names) {
    const std::vector<OwedTopic> selected = patterns.select(name);
    if (selected.empty()) continue;
    TRIBUTARY_ASSIGN(const auto stored, read(name, std::type_identity<reports::StoredTopic>()));
    for (const reports::StoredTopic& topic : stored) {
      const Uuid id = Uuid::parse(topic.id).value_or(Uuid{});
      if (lives_on(source, name, id) || is_mirrored_again(source, name, topic) ||
          was_mirror_of(route.target, topic) || has_successor(stored, topic) ||
          !topic.unfinished_copy_of.empty())
        continue;
      for (const OwedTopic& owed : selected) {
        const auto since = owed_since(route, link.link, owed);
        if (since && topic.written > *since && !is_accounted(route, link.link, owed, id))
          gone.push_back({owed, {link.cluster_id, id, topic.partitions, {}, topic.written, topic.deleted}});
      }
    }
  }
  return {};
}

// Returns null if no leader has marked the end.
Result<std::optional<Offset>> archived_end(Side& source, const Subject& subject) {
  const std::string prefix =
      archive::PartitionAddress{subject.cluster_id, subject.topic, subject.topic_id, subject.partition}
          .prefix();
  TRIBUTARY_ASSIGN(const archive::Listing listing, source.ask_store([&] {
    return ops::list_archive(source.session(), {prefix + "end-", "", ""});
  }));
  archive::SegmentListing marks;
  for (const auto& [key, size] : listing.objects)
    marks.add(std::string_view(key).substr(prefix.size()), size);
  return marks.last_end ? std::optional(marks.last_end->offset) : std::nullopt;
}

// Returns the last position of the subject in its gathered target.
Result<std::optional<link::SourcePosition>> last_position(Route& route, const Subject& subject) {
  const client::TopicInfo* target = route.target.topic(subject.into);
  if (target == nullptr) return std::nullopt;
  for (const client::PartitionInfo& partition : target->partitions) {
    const PartitionId here{subject.into, partition.index};
    TRIBUTARY_ASSIGN(const Log now, Result<Log>(route.here.at(here)));
    GatheredLog& log = route.gathered.try_emplace(here, route.target, here).first->second;
    TRIBUTARY_TRY(log.follow(now, true));
    const auto found =
        log.last().find({subject.cluster_id, subject.topic, subject.topic_id, subject.partition});
    if (found != log.last().end()) return found->second;
  }
  return std::nullopt;
}

// Returns the source's offset at which the subject's mirror ends.
Result<Offset> mirrored_end(Route& route, const Subject& subject) {
  const auto here = route.here.find({subject.into, subject.partition});
  if (here == route.here.end()) return 0;
  TRIBUTARY_ASSIGN(const Log log, Result<Log>(here->second));
  return route.target.mirror(subject.into)->shifts_of(subject.partition).there(log.end);
}

// Whoever deletes a mirror, or promotes it, gives up what it lacks. That does not cover a topic whose copy
// had not begun.
bool is_still_owed(const Route& route, const OwedTopic& owed, const link::Generation& generation) {
  const link::MirrorTopic* mirror = route.target.mirror(owed.into);
  return owed.flow->mode == link::FlowMode::kGather || !generation.starts ||
         (mirror != nullptr && mirror->topic_id == generation.topic_id && link::is_copied(mirror->state) &&
          route.target.topic(owed.into) != nullptr);
}

std::string how_to_restore(const Subject& subject, bool can_continue) {
  const std::string command =
      fmt::format("tributary restore {} --topic-id {}", subject.topic, subject.topic_id.to_string());
  if (can_continue) return fmt::format("After '{}' in {}, the link copies them", command, subject.cluster);
  return fmt::format(
      "'{} --into NAME' in {} restores them, but a flow that selects NAME copies its earlier records again",
      command, subject.cluster);
}

Status check_gone_partition(Route& route, const GoneTopic& gone, const Subject& subject) {
  const auto report = [&](Range offsets, std::string reason) {
    if (!offsets.empty())
      route.audit.findings.push_back({Kind::kMissing, Stage::kLink, subject, offsets, std::move(reason)});
  };
  std::optional<link::SourcePosition> last;
  if (gone.owed.flow->mode == link::FlowMode::kGather) {
    TRIBUTARY_ASSIGN(last, last_position(route, subject));
  }
  // The audit of a topic with the same name reports these.
  if (last && route.source.topic(subject.topic) == nullptr) {
    for (const auto& [from, until] : last->omitted.missed)
      report({from, until}, "the source deleted these records before the link could read them");
  }
  if (last && gone.owed.flow->end == last->done_until) return {};
  const Offset start = std::max<Offset>(gone.generation.start_of(static_cast<size_t>(subject.partition)), 0);
  Offset read = last ? last->next : start;
  const link::MirrorTopic* mirror = route.target.mirror(subject.into);
  const bool is_mirrored = mirror != nullptr && mirror->topic_id == subject.topic_id;
  if (is_mirrored) {
    TRIBUTARY_ASSIGN(const Offset mirrored, mirrored_end(route, subject));
    read = std::max(read, mirrored);
  }
  if (gone.generation.late_ms > 0 && !route.accounts.waiver.covers(gone.generation.late_ms))
    report({0, start}, "the source deleted these records before the link first saw the topic");
  std::optional<Offset> end;
  if (route.source_has_archive) {
    TRIBUTARY_ASSIGN(end, archived_end(route.source, subject));
  }
  const std::string way_out =
      fmt::format("to accept the loss, run 'tributary link waive {}' in {}", subject.link, subject.target);
  if (!end)
    return fail(Errc::kNotFound, fmt::format("the source has deleted the topic with the ID {}, and no "
                                             "archive shows whether it had records from offset {} on; {}",
                                             subject.topic_id.to_string(), read, way_out));
  const bool can_continue = route.source.topic(subject.topic) == nullptr && (last || is_mirrored);
  report({read, *end},
         fmt::format("the source deleted the topic before the link had read these records. {}; {}",
                     how_to_restore(subject, can_continue), way_out));
  return {};
}

}  // namespace

std::vector<GoneTopic> find_gone_topics(Route& route, const link::LinkDefinition& running,
                                        const Subject& link) {
  const FlowPatterns patterns(running);
  std::vector<GoneTopic> gone;
  for (const auto& [name, account] : route.accounts.topics) {
    const std::vector<OwedTopic> selected = patterns.select(name.topic);
    const auto owed = std::ranges::find(selected, name.into, &OwedTopic::into);
    if (owed == selected.end()) continue;
    for (const link::Generation& one : account.generations) {
      if (is_still_owed(route, *owed, one) && !lives_on(route.source, name.topic, one.topic_id) &&
          !route.accounts.waiver.covers(one.gone_ms))
        gone.push_back({*owed, one});
    }
  }
  route.source_has_archive = has_archive(route.source);
  if (const Status added = route.source_has_archive ? add_unseen(route, patterns, link, gone) : Status{};
      !added)
    route.audit.findings.push_back({Kind::kUnchecked,
                                    Stage::kLink,
                                    link,
                                    {},
                                    "topics that the source has deleted: " + added.error().message});
  const TimestampMs now = route.source.session().now();
  std::erase_if(gone, [&](const GoneTopic& one) {
    const TimestampMs gone_ms = one.generation.gone_ms > 0 ? one.generation.gone_ms : now;
    const auto cleanup =
        route.target.topic(one.owed.into) != nullptr ? route.target.cleanup(one.owed.into) : Cleanup{};
    const int64_t retention_ms = cleanup ? cleanup->retention_ms : -1;
    return gone_ms < route.scope.from.value_or(0) || (retention_ms >= 0 && now - gone_ms > retention_ms);
  });
  return gone;
}

void check_gone_topic(Route& route, const GoneTopic& gone, const Subject& link) {
  Subject subject = link;
  subject.flow = gone.owed.flow->name;
  subject.cluster_id = gone.generation.cluster_id;
  subject.topic = gone.owed.topic;
  subject.topic_id = gone.generation.topic_id;
  subject.into = gone.owed.into;
  for (subject.partition = 0; subject.partition < gone.generation.partitions; ++subject.partition) {
    if (!takes_partition(*gone.owed.flow, static_cast<size_t>(subject.partition))) continue;
    if (const Status checked = check_gone_partition(route, gone, subject); !checked)
      route.audit.findings.push_back({Kind::kUnchecked, Stage::kLink, subject, {}, checked.error().message});
  }
}

}  // namespace tributary::audit
