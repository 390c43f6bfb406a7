// A link reports its mirrors even while it copies nothing. The positions of a gathering are only in its log.
#include "archive/copied_offsets.h"

#include "topics/declared_facts.h"
#include "tributary/base/name_patterns.h"
#include "tributary/link/definition.h"
#include "tributary/link/mirror_topic.h"
#include "tributary/link/position.h"
#include "tributary/ops/batches.h"
#include "tributary/ops/links.h"

namespace tributary::ops {
namespace {

using GatheredEnds = std::map<link::SourceKey, Offset>;

// Returns whether one of the positions names all sources.
Result<bool> read_gathered_ends(Cluster& cluster, const BatchRange& range, GatheredEnds& ends) {
  bool is_complete = false;
  std::optional<link::PositionBatch> last;
  Offset at = 0;
  LeaderEpoch epoch = kNoLeaderEpoch;
  const auto take = [&] {
    is_complete |= last->is_complete();
    for (const link::SourcePosition& one : last->sources) ends[one.source] = one.next;
  };
  TRIBUTARY_TRY(read_batches(cluster, range, [&](const wire::BatchView& batch) -> Status {
    if (last && last->is_followed_by(batch, at, epoch)) take();
    at = batch.base_offset();
    epoch = batch.leader_epoch();
    TRIBUTARY_ASSIGN(last, link::decode_position(batch));
    if (last && last->is_complete()) take();
    return {};
  }));
  return is_complete;
}

// Looks back from the end of each partition, in growing steps.
Result<GatheredEnds> find_gathered_ends(Cluster& cluster, const std::string& name) {
  constexpr Offset kFirstStep = 1'000;
  TRIBUTARY_ASSIGN(const Metadata topic, visible_topics(cluster, {name}));
  TRIBUTARY_ASSIGN(OffsetList starts, list_offsets(cluster, topic, kEarliest));
  TRIBUTARY_ASSIGN(const OffsetList ends, list_offsets(cluster, topic, kLatest));
  GatheredEnds found;
  for (const auto& [id, end] : ends) {
    const Offset start = starts[id].offset;
    if (start < 0 || end.offset < 0)
      return fail(Errc::kBusy, fmt::format("{} partition {} is unavailable", id.first, id.second));
    BatchRange range{id, topic.topics.front().find(id.second)->leader, end.offset, end.offset};
    bool is_complete = false;
    for (Offset step = kFirstStep; !is_complete && range.from > start; step *= 8) {
      range.from = std::max(start, end.offset - step);
      TRIBUTARY_ASSIGN(is_complete, read_gathered_ends(cluster, range, found));
    }
  }
  return found;
}

Result<std::set<std::string>> gathered_into(const LinkStatus& status,
                                            const std::vector<std::string>& topics) {
  TRIBUTARY_ASSIGN(const auto link, link::parse_link(status.name, json_text(status.definition)));
  std::set<std::string> names;
  for (const link::FlowDefinition& flow : link.flows) {
    if (flow.mode != link::FlowMode::kGather) continue;
    TRIBUTARY_ASSIGN(const NamePatterns patterns, NamePatterns::compile(flow.topics, flow.exclude));
    for (const std::string& topic : topics)
      if (patterns.match(topic)) names.insert(link::destination_of(link, flow, topic));
  }
  return names;
}

Status add_copied_offsets(const Neighbour& target, const RecoverOptions& options,
                          const std::vector<std::string>& topics, std::vector<CopiedOffset>& known) {
  TRIBUTARY_ASSIGN(const LinkStatus link, find_link(*target.session, options.name));
  TRIBUTARY_ASSIGN(const auto gathered, gathered_into(link, topics));
  TRIBUTARY_ASSIGN(const auto defaults, read_broker_defaults(*target.session));
  const auto mirrors = link::MirrorTopics::read(&defaults, {});
  for (const LinkPartition& one : link.partitions) {
    if (gathered.contains(one.topic)) continue;
    const link::MirrorTopic* record = mirrors->find(one.topic);
    const std::string id =
        record == nullptr || record->topic_id.is_zero() ? "" : record->topic_id.to_string();
    known.push_back({{one.source_topic, one.source_partition}, id, {target.name, one.topic, one.position}});
  }
  const std::string& lost = options.cluster.empty() ? options.id : options.cluster;
  for (const std::string& name : gathered) {
    TRIBUTARY_ASSIGN(const GatheredEnds ends, find_gathered_ends(target.session->cluster(), name));
    for (const auto& [source, end] : ends) {
      if (source.cluster_id == lost || source.cluster_id == options.id)
        known.push_back(
            {{source.topic, source.partition}, source.topic_id.to_string(), {target.name, name, end}});
    }
  }
  return {};
}

}  // namespace

Result<CopiedOffsets> read_copied_offsets(Session& session, const RecoverOptions& options,
                                          const std::vector<std::string>& topics) {
  CopiedOffsets copied;
  for (const Neighbour& other : options.neighbours) {
    const Status read = other.is_target ? add_copied_offsets(other, options, topics, copied.known) : Status{};
    if (read) continue;
    if (read.error().code == Errc::kCancelled) return tl::unexpected(read.error());
    session.report.note(fmt::format("{} did not report what it has copied from {}: {}", other.name,
                                    options.name, read.error().message));
    copied.silent.push_back(other.name);
  }
  return copied;
}

}  // namespace tributary::ops
