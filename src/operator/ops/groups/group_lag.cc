#include "groups/group_lag.h"

#include <set>

#include "tributary/link/partition_lag.h"
#include "tributary/security/rule.h"
#include "tributary/wire/messages/metadata.h"

namespace tributary::ops {
namespace {

using link::PartitionLag;
using PartitionLags = std::map<PartitionId, PartitionLag>;

Offset position_of(const GroupPartition& row) { return row.committed.value_or(PartitionLag::kNoCommit); }

// Includes what has arrived since the coordinator has told the rest, so the lag is that of its moment.
int64_t finished_in(const GroupPartition& row) {
  if (!row.unfinished || !row.end) return 0;
  return std::max<int64_t>(std::max<int64_t>(*row.end - position_of(row), 0) - *row.unfinished, 0);
}

template <typename Keep>
void keep_rows(Metadata& topics, const GroupRows& rows, Keep keep) {
  for (TopicInfo& topic : topics.topics) {
    std::erase_if(topic.partitions, [&](const PartitionInfo& partition) {
      const auto row = rows.find({topic.name, partition.index});
      return row == rows.end() || !keep(row->second);
    });
  }
  std::erase_if(topics.topics, [](const TopicInfo& topic) { return topic.partitions.empty(); });
}

// Sets the errors of the rows that have no partition.
Result<Metadata> topics_of_rows(Cluster& cluster, GroupRows& rows) {
  std::set<std::string> names;
  for (const auto& [id, row] : rows) names.insert(id.first);
  TRIBUTARY_ASSIGN(Metadata topics, cluster.metadata(std::vector<std::string>(names.begin(), names.end())));
  for (auto& [id, row] : rows) {
    const TopicInfo* topic = topics.find(id.first);
    const bool has_error = topic != nullptr && topic->error != wire::ErrorCode::kNone;
    row.error = has_error ? topic->error : wire::ErrorCode::kUnknownTopicOrPartition;
  }
  keep_rows(topics, rows, [](const GroupPartition&) { return true; });
  return topics;
}

// Leaves only those partitions in `topics` whose leader has told it.
Status read_bound(Cluster& cluster, Metadata& topics, TimestampMs which,
                  std::optional<Offset> GroupPartition::* bound, GroupRows& rows) {
  TRIBUTARY_ASSIGN(const OffsetList offsets, list_offsets(cluster, topics, which));
  for (auto& [id, row] : rows) {
    const auto listed = offsets.find(id);
    if (listed == offsets.end()) continue;
    row.error = listed->second.error;
    if (listed->second.offset >= 0) row.*bound = listed->second.offset;
  }
  keep_rows(topics, rows, [&](const GroupPartition& row) { return (row.*bound).has_value(); });
  return {};
}

// Returns the bytes that came; null if there was nothing to fetch, or the leader has failed.
std::optional<size_t> fetch_first_records(Cluster& cluster, int32_t leader,
                                          const std::vector<PartitionId>& led, PartitionLags& lags) {
  constexpr int16_t kLastWithTopicNames = 12;
  wire::FetchRequest request;
  request.max_bytes = 1 << 20;
  request.isolation_level = static_cast<int8_t>(Isolation::kReadCommitted);
  std::map<PartitionId, PartitionLag::Read> reads;
  for (const PartitionId& id : led) {
    const auto read = lags.at(id).next_read();
    if (!read) continue;
    reads.emplace(id, *read);
    if (request.topics.empty() || request.topics.back().topic != id.first)
      request.topics.emplace_back().topic = id.first;
    request.topics.back().partitions.push_back(
        {.partition = id.second, .fetch_offset = read->from, .partition_max_bytes = read->max_bytes});
  }
  if (reads.empty()) return std::nullopt;
  const auto answer = cluster.ask<wire::FetchResponse>(leader, request, kLastWithTopicNames);
  if (!answer || (*answer)->responses.empty()) return std::nullopt;
  size_t bytes = 0;
  for (const auto& topic : (*answer)->responses) {
    for (const auto& one : topic.partitions) {
      bytes += one.records.value_or(ByteView{}).size();
      const auto read = reads.find({std::string(topic.topic), one.partition_index});
      if (read != reads.end()) lags.at(read->first).take(read->second, one);
    }
  }
  return bytes;
}

// If this fails, a lag is only too high by markers and aborted records.
void skip_markers(Cluster& cluster, const Metadata& topics, PartitionLags& lags) {
  std::map<int32_t, std::vector<PartitionId>> by_leader;
  for (const TopicInfo& topic : topics.topics) {
    for (const PartitionInfo& partition : topic.partitions) {
      if (partition.leader >= 0) by_leader[partition.leader].emplace_back(topic.name, partition.index);
    }
  }
  for (const auto& [leader, led] : by_leader) {
    size_t bytes = 0;
    for (size_t i = 0; i < PartitionLag::kMostFetches && bytes < PartitionLag::kMostFetchedBytes; ++i) {
      const auto fetched = fetch_first_records(cluster, leader, led, lags);
      if (!fetched) break;
      bytes += *fetched;
    }
  }
}

}  // namespace

void keep_readable(Cluster& cluster, Metadata& topics) {
  constexpr int32_t kRead = 1 << static_cast<int>(security::AclOperation::kRead);
  if (topics.topics.empty()) return;
  wire::MetadataRequest request;
  request.allow_auto_topic_creation = false;
  request.include_topic_authorized_operations = true;
  auto& asked = request.topics.emplace();
  for (const TopicInfo& topic : topics.topics) asked.emplace_back().name = topic.name;
  std::set<std::string> readable;
  if (const auto answer = cluster.ask<wire::MetadataResponse>(client::kAnyBroker, request)) {
    for (const auto& topic : (*answer)->topics) {
      if ((topic.topic_authorized_operations & kRead) != 0) readable.emplace(topic.name.value_or(""));
    }
  }
  std::erase_if(topics.topics, [&](const TopicInfo& topic) { return !readable.contains(topic.name); });
}

Result<GroupLagTotal> measure_lag(Cluster& cluster, GroupRows& rows) {
  TRIBUTARY_ASSIGN(Metadata topics, topics_of_rows(cluster, rows));
  TRIBUTARY_TRY(read_bound(cluster, topics, kLatest, &GroupPartition::end, rows));
  TRIBUTARY_TRY(read_bound(cluster, topics, kEarliest, &GroupPartition::start, rows));
  keep_rows(topics, rows,
            [](const GroupPartition& row) { return std::max(position_of(row), *row.start) < *row.end; });
  keep_readable(cluster, topics);
  const OffsetList local = list_offsets(cluster, topics, kEarliestLocal).value_or(OffsetList{});
  PartitionLags lags;
  for (const auto& [id, row] : rows) {
    PartitionLag& lag = lags[id];
    lag.add_committed(position_of(row));
    if (!row.start || !row.end) continue;
    const Offset local_start = local.contains(id) ? local.at(id).offset : -1;
    lag.set_bounds({*row.start, std::max(*row.start, local_start), *row.end}, 0);
  }
  skip_markers(cluster, topics, lags);
  link::LagSum sum;
  for (auto& [id, row] : rows) {
    if (row.error == wire::ErrorCode::kUnknownTopicOrPartition && !row.end) continue;
    const auto lag = lags.at(id).lag_of(position_of(row), 0, finished_in(row));
    sum.add(lag);
    if (lag) {
      row.lag = lag->records;
      row.deleted_unread = lag->deleted;
    } else if (row.error == wire::ErrorCode::kNone) {
      row.error = row.start ? wire::ErrorCode::kOffsetOutOfRange : wire::ErrorCode::kOffsetNotAvailable;
    }
  }
  return GroupLagTotal{sum.total(),
                       sum.deleted > 0 || sum.total() ? std::optional(sum.deleted) : std::nullopt};
}

}  // namespace tributary::ops
