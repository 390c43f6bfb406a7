#include "tributary/ops/spans.h"

#include <fmt/format.h>

#include <algorithm>

namespace tributary::ops {

Result<Spans> list_spans(Cluster& cluster, const Metadata& topics, const OffsetBound& bound,
                         Isolation isolation, Reach reach) {
  TRIBUTARY_ASSIGN(const OffsetList start, list_offsets(cluster, topics, kEarliest, isolation, reach));
  TRIBUTARY_ASSIGN(const OffsetList end, list_offsets(cluster, topics, kLatest, isolation));
  // A store that is silent would make each further question take as long.
  Metadata answering = topics;
  for (TopicInfo& topic : answering.topics) {
    std::erase_if(topic.partitions, [&](const PartitionInfo& partition) {
      return start.at({topic.name, partition.index}).error != wire::ErrorCode::kNone;
    });
  }
  OffsetList at_time;
  if (bound.kind == OffsetBound::Kind::kTimestamp) {
    TRIBUTARY_ASSIGN(at_time, list_offsets(cluster, answering, bound.value, isolation, reach));
  }
  Spans spans;
  for (const auto& [id, last] : end) {
    const ListedOffset& first = start.at(id);
    SpanOrError& entry =
        spans[id] = {last.error, {first.offset, last.offset, std::nullopt}, first.has_notes, first.notes};
    if (entry.error == wire::ErrorCode::kNone) entry.error = first.error;
    const auto found = at_time.find(id);
    if (found == at_time.end() || entry.error != wire::ErrorCode::kNone) continue;
    entry.error = found->second.error;
    // With a fault, the broker has searched only its log.
    if (entry.error == wire::ErrorCode::kNone && !found->second.notes.fault.empty())
      entry.error = wire::ErrorCode::kOffsetNotAvailable;
    if (entry.error != wire::ErrorCode::kNone) entry.notes.fault = found->second.notes.fault;
    if (found->second.offset >= 0) entry.span.at_timestamp = found->second.offset;
  }
  return spans;
}

void keep_partitions(Session& session, Metadata& topics, const std::vector<int32_t>& chosen) {
  if (chosen.empty()) return;
  for (TopicInfo& topic : topics.topics) {
    for (const int32_t index : chosen) {
      if (topic.find(index) == nullptr) {
        session.report.failure(fmt::format("{} partition {}", topic.name, index),
                               wire::ErrorCode::kUnknownTopicOrPartition,
                               fmt::format("the topic has {} partitions", topic.partitions.size()));
      }
    }
    std::erase_if(topic.partitions, [&](const PartitionInfo& partition) {
      return std::ranges::find(chosen, partition.index) == chosen.end();
    });
  }
}

}  // namespace tributary::ops
