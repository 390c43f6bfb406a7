#include "tributary/ops/pages.h"

#include <algorithm>
#include <future>

#include "groups/explain_lag.h"
#include "transactions/transactions.h"
#include "tributary/base/text.h"
#include "tributary/ops/configs.h"

namespace tributary::ops {
namespace {

constexpr size_t kPointsOfSparkline = 30;

bool lacks_a_replica(const PartitionInfo& partition) {
  return partition.isr.size() < partition.replicas.size();
}

TopicRow row_of(const TopicInfo& topic) {
  TopicRow row{topic.name, topic.id, topic.internal, topic.partitions.size(), topic.replication_factor()};
  for (const PartitionInfo& partition : topic.partitions) {
    row.leaderless += partition.leader < 0;
    row.under_replicated += partition.leader >= 0 && lacks_a_replica(partition);
  }
  return row;
}

void put_activity(std::vector<TopicRow>& rows, const std::map<std::string, TopicActivity>& activity) {
  for (TopicRow& row : rows) {
    if (const auto found = activity.find(row.name); found != activity.end()) row.activity = found->second;
  }
}

Status add_activity(Session& session, std::vector<TopicRow>& rows, const std::vector<std::string>& names) {
  if (rows.empty()) return {};
  TRIBUTARY_ASSIGN(const auto activity, read_topic_activity(session, names));
  put_activity(rows, activity);
  return {};
}

Result<std::vector<TopicRow>> topic_rows(Cluster& cluster, const TopicPageOptions& options) {
  TRIBUTARY_ASSIGN(const Metadata all, cluster.metadata(std::nullopt));
  std::vector<TopicRow> rows;
  rows.reserve(all.topics.size());
  for (const TopicInfo& topic : all.topics) {
    if ((options.internal || !topic.internal) && options.selects(topic.name)) rows.push_back(row_of(topic));
  }
  return rows;
}

// With many partitions each of the two questions takes long, so they are asked at the same time.
Result<std::vector<TopicRow>> topic_rows_by_size(Session& session, const TopicPageOptions& options) {
  Cluster other = session.cluster().until(Deadline::max());
  auto listed = std::async(std::launch::async, [&] { return topic_rows(other, options); });
  TRIBUTARY_ASSIGN(const auto activity, read_topic_activity(session, {}));
  TRIBUTARY_ASSIGN(std::vector<TopicRow> rows, listed.get());
  put_activity(rows, activity);
  std::ranges::sort(rows, {}, [](const TopicRow& row) {
    return std::pair(row.activity ? row.activity->size_bytes : -1, std::string_view(row.name));
  });
  return rows;
}

Status add_lags(Session& session, std::vector<GroupRow>& rows, size_t most_points) {
  std::vector<std::string> names;
  names.reserve(rows.size());
  for (const GroupRow& row : rows) names.push_back(row.group.name);
  TRIBUTARY_ASSIGN(auto activity, read_group_activity(session, names, most_points));
  for (GroupRow& row : rows) {
    if (const auto found = activity.find(row.group.name); found != activity.end())
      row.activity = std::move(found->second);
  }
  return {};
}

// Each leader is asked by itself, so that a silent one leaves only its own partitions without offsets.
void add_offsets(Session& session, const std::string& topic, int32_t leader,
                 std::vector<PartitionRow>& rows) {
  Metadata led;
  led.topics.emplace_back().name = topic;
  for (const PartitionRow& row : rows) {
    if (row.partition.leader == leader) led.topics.front().partitions.push_back(row.partition);
  }
  std::ranges::sort(led.topics.front().partitions, {}, &PartitionInfo::index);
  const auto starts = list_offsets(session.cluster(), led, kEarliest);
  const auto ends = starts ? list_offsets(session.cluster(), led, kLatest) : starts;
  if (!ends) session.report.failure(fmt::format("offsets of broker {}", leader), ends.error().message);
  for (PartitionRow& row : rows) {
    if (row.partition.leader != leader) continue;
    const ListedOffset unknown{wire::ErrorCode::kBrokerNotAvailable};
    row.start = ends ? starts->at({topic, row.partition.index}) : unknown;
    row.end = ends ? ends->at({topic, row.partition.index}) : unknown;
  }
}

}  // namespace

bool PageOptions::selects(std::string_view name) const {
  const auto upper = [](char c) { return c >= 'a' && c <= 'z' ? static_cast<char>(c - 'a' + 'A') : c; };
  return search.empty() || !std::ranges::search(name, search, {}, upper, upper).empty();
}

Result<Page<TopicRow>> topic_page(Session& session, const TopicPageOptions& options) {
  TRIBUTARY_ASSIGN(std::vector<TopicRow> rows, options.sort == "size"
                                                   ? topic_rows_by_size(session, options)
                                                   : topic_rows(session.cluster(), options));
  if (options.sort == "partitions")
    std::ranges::sort(rows, {}, [](const TopicRow& row) { return std::tie(row.partitions, row.name); });
  Page<TopicRow> page = page_of(std::move(rows), options);
  if (!options.activity || options.sort == "size") return page;
  std::vector<std::string> names;
  names.reserve(page.items.size());
  for (const TopicRow& row : page.items) names.push_back(row.name);
  TRIBUTARY_TRY(add_activity(session, page.items, names));
  return page;
}

Result<PartitionPage> partition_page(Session& session, const PartitionPageOptions& options) {
  TRIBUTARY_ASSIGN(TopicInfo topic, find_topic(session, options.topic));
  std::vector<TopicRow> summary{row_of(topic)};
  TRIBUTARY_TRY(add_activity(session, summary, {topic.name}));
  std::vector<PartitionRow> rows;
  for (PartitionInfo& partition : std::exchange(topic.partitions, {})) {
    const bool is_wanted = !options.unhealthy || partition.leader < 0 || lacks_a_replica(partition);
    if (is_wanted && options.selects(std::to_string(partition.index))) rows.push_back({std::move(partition)});
  }
  Page<PartitionRow> page = page_of(std::move(rows), options);
  std::set<int32_t> leaders;
  for (const PartitionRow& row : page.items) {
    leaders.insert(row.partition.leader);
    topic.partitions.push_back(row.partition);
  }
  for (const int32_t leader : leaders) add_offsets(session, topic.name, leader, page.items);
  std::ranges::sort(topic.partitions, {}, &PartitionInfo::index);
  TRIBUTARY_ASSIGN(const auto sizes, read_partition_sizes(session, topic));
  for (PartitionRow& row : page.items) {
    if (const auto size = sizes.find(row.partition.index); size != sizes.end()) row.size_bytes = size->second;
  }
  PartitionPage result{std::move(summary.front()), std::move(page)};
  if (const auto policy =
          read_config(session.cluster(), {ConfigResource::Type::kTopic, topic.name}, "cleanup.policy"))
    result.is_compacted = policy->find("compact") != std::string::npos;
  if (const auto is_copy = is_copy_of_source(session.cluster(), topic.name)) result.is_copy = *is_copy;
  return result;
}

Result<Page<GroupRow>> group_page(Session& session, const GroupPageOptions& options) {
  TRIBUTARY_ASSIGN(std::vector<ListedGroup> all, list_groups(session, {split(options.state, ','), {}}));
  std::vector<GroupRow> rows;
  for (ListedGroup& group : all) {
    if (options.selects(group.name)) rows.push_back({std::move(group)});
  }
  if (options.sort == "state")
    std::ranges::sort(rows, {},
                      [](const GroupRow& row) { return std::tie(row.group.state, row.group.name); });
  if (options.sort.starts_with("lag") && !rows.empty()) {
    TRIBUTARY_TRY(add_lags(session, rows, 1));
    std::ranges::sort(rows, {}, [by_time = options.sort == "lag_seconds"](const GroupRow& row) {
      const LagPoint last = row.activity ? row.activity->last : LagPoint{};
      return std::tuple(by_time ? last.lag_seconds.value_or(-1) : 0, last.lag.value_or(-1),
                        std::string_view(row.group.name));
    });
  }
  Page<GroupRow> page = page_of(std::move(rows), options);
  if (!options.activity || page.items.empty()) return page;
  TRIBUTARY_TRY(add_lags(session, page.items, kPointsOfSparkline));
  std::vector<ListedGroup*> shown;
  shown.reserve(page.items.size());
  for (GroupRow& row : page.items) shown.push_back(&row.group);
  explain_lags(session, shown);
  return page;
}

Json to_json(const TopicRow& row) {
  return {{"name", row.name},
          {"topic_id", row.id.is_zero() ? Json(nullptr) : Json(row.id.to_string())},
          {"internal", row.internal},
          {"partitions", row.partitions},
          {"replicas", row.replicas},
          {"under_replicated", row.under_replicated},
          {"leaderless", row.leaderless},
          {"activity", row.activity ? to_json(*row.activity) : Json(nullptr)}};
}

Json to_json(const PartitionRow& row) {
  return {{"partition", row.partition.index},
          {"leader", null_if_negative(row.partition.leader)},
          {"epoch", null_if_negative(row.partition.epoch)},
          {"replicas", row.partition.replicas},
          {"isr", row.partition.isr},
          {"offline_replicas", row.partition.offline},
          {"start_offset", null_if_negative(row.start.offset)},
          {"end_offset", null_if_negative(row.end.offset)},
          {"error", error_json(row.end.error == wire::ErrorCode::kNone ? row.start.error : row.end.error)},
          {"size_bytes", or_null(row.size_bytes)}};
}

Json to_json(const GroupRow& row) {
  return {{"group", row.group.name},
          {"coordinator", row.group.broker},
          {"state", row.group.state},
          {"type", row.group.type},
          {"protocol_type", row.group.protocol_type},
          {"reason", to_json(row.group.reason)},
          {"activity", row.activity ? to_json(*row.activity) : Json(nullptr)}};
}

Json to_json(const PartitionPage& page) {
  Json json = to_json(page.page);
  json["topic"] = to_json(page.topic);
  json["is_compacted"] = or_null(page.is_compacted);
  json["is_copy"] = or_null(page.is_copy);
  return json;
}

}  // namespace tributary::ops
