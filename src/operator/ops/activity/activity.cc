#include "tributary/ops/activity.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "activity/activity_sums.h"
#include "cluster/brokers.h"
#include "tributary/base/time_text.h"

namespace tributary::ops {
namespace {

Result<Metadata> brokers_only(Session& session) {
  return session.cluster().metadata(std::vector<std::string>{});
}

std::vector<std::string> names_to_ask(const std::vector<std::string>& names) {
  std::vector<std::string> list;
  for (const std::string& name : std::set(names.begin(), names.end())) {
    if (name.size() <= kLongestAsked) list.push_back(name);
  }
  return list;
}

// A broker keeps its samples in memory, so it has none from before its start.
void note_partial_sums(Session& session, const ClusterActivity& activity) {
  std::map<int32_t, std::pair<TimestampMs, TimestampMs>> lacking;
  for (const ActivitySample& sample : activity.samples) {
    for (const int32_t broker : sample.missing_brokers)
      lacking.try_emplace(broker, sample.time, 0).first->second.second = sample.time;
  }
  for (const BrokerActivity& broker : activity.brokers) {
    const auto span = lacking.find(broker.id);
    if (span == lacking.end()) continue;
    session.report.note(fmt::format(
        "the totals from {} to {} do not include broker {}: it has started since then, or its clock differs",
        to_rfc3339(span->second.first), to_rfc3339(span->second.second), broker.id));
  }
}

void put_rates(Json& json, const Rates& rates) {
  json["records_in"] = rates.records_in;
  json["bytes_in"] = rates.bytes_in;
  json["bytes_out"] = rates.bytes_out;
}

}  // namespace

Result<ClusterActivity> cluster_activity(Session& session, const ActivityOptions& options) {
  constexpr int32_t kMostMinutes = 30;
  if (options.minutes < 1 || options.minutes > kMostMinutes)
    return fail(Errc::kInvalidArgument,
                fmt::format("minutes must be from 1 to {}; brokers keep no older samples", kMostMinutes));
  TRIBUTARY_ASSIGN(const Metadata metadata, brokers_only(session));
  TRIBUTARY_ASSIGN(const auto registered, registered_brokers(session.cluster(), metadata));
  ActivityInquiry inquiry(session);
  ActivityInquiry::Keys questions;
  for (const RegisteredBroker& broker : registered) {
    if (broker.alive) {
      questions[broker.id].push_back(reports::kSamples.key({options.minutes}));
    } else {
      session.report.failure(fmt::format("the statistics of broker {} are missing", broker.id),
                             "the broker is not running, so the totals also omit its earlier traffic");
    }
  }
  TRIBUTARY_ASSIGN(const auto reports, inquiry.ask<reports::Sample>(questions));
  if (!inquiry.unknowing().empty())
    session.report.note(fmt::format(
        "only current versions of Tributary report their traffic, so the totals omit these brokers: {}",
        fmt::join(inquiry.unknowing(), ", ")));
  std::vector<int32_t> silent;
  for (const RegisteredBroker& broker : registered) {
    if (!reports.contains(broker.id)) silent.push_back(broker.id);
  }
  ClusterActivity activity = sum_samples(reports, silent);
  note_partial_sums(session, activity);
  return activity;
}

Result<std::map<std::string, TopicActivity>> read_topic_activity(Session& session,
                                                                 const std::vector<std::string>& topics) {
  TRIBUTARY_ASSIGN(const Metadata metadata, brokers_only(session));
  std::vector<std::string> questions;
  if (topics.empty()) questions.push_back(reports::kTopicTallies.key());
  for (const auto& piece : split_for_questions(names_to_ask(topics)))
    questions.push_back(reports::kTopicTallies.key({piece}));
  // A rate is the growth between two answers, so the time must not include the wait for a silent broker.
  const TimestampMs now = session.now();
  TRIBUTARY_ASSIGN(const auto reports, ActivityInquiry(session).ask<reports::TopicTally>(
                                           ActivityInquiry::for_all(metadata, questions)));
  return sum_topics(reports, now);
}

Result<std::map<int32_t, int64_t>> read_partition_sizes(Session& session, const TopicInfo& topic) {
  ActivityInquiry inquiry(session);
  TRIBUTARY_ASSIGN(const auto facts, ask_leader_facts(inquiry, topic, {}));
  std::map<int32_t, int64_t> sizes;
  for (const auto& [partition, told] : facts) sizes[partition] = told.size_bytes;
  return sizes;
}

Result<std::map<std::string, GroupActivity>> read_group_activity(Session& session,
                                                                 const std::vector<std::string>& groups,
                                                                 size_t most_points) {
  TRIBUTARY_ASSIGN(const Metadata metadata, brokers_only(session));
  const auto pieces = split_for_questions(names_to_ask(groups));
  std::vector<std::string> questions;
  questions.reserve(pieces.size());
  for (const auto& piece : pieces)
    questions.push_back(
        reports::kGroupLags.key({piece, static_cast<int64_t>(std::min<size_t>(most_points, INT32_MAX))}));
  TRIBUTARY_ASSIGN(const auto reports, ActivityInquiry(session).ask<reports::GroupLags>(
                                           ActivityInquiry::for_all(metadata, questions)));
  std::vector<int32_t> off;
  for (const auto& [broker, told] : reports) {
    if (told.front().is_off) off.push_back(broker);
  }
  if (!off.empty())
    session.report.note(fmt::format(
        "these brokers do not measure the lag of their groups, because group.lag.interval.ms is 0: {}",
        fmt::join(off, ", ")));
  return choose_lags(reports, pieces);
}

Json to_json(const ActivitySample& sample) {
  Json json = Json::object({{"time", sample.time}});
  put_rates(json, sample.rates);
  json["requests"] = sample.rates.requests;
  json["produce_p50_ms"] = or_null(sample.produce_p50_ms);
  json["produce_p99_ms"] = or_null(sample.produce_p99_ms);
  if (!sample.missing_brokers.empty()) json["missing_brokers"] = sample.missing_brokers;
  return json;
}

Json to_json(const BrokerActivity& broker) {
  Json json = Json::object({{"id", broker.id}});
  put_rates(json, broker.rates);
  json["produce_p99_ms"] = or_null(broker.produce_p99_ms);
  json["connections"] = broker.connections;
  json["size_bytes"] = or_null(broker.size_bytes);
  return json;
}

Json to_json(const ClusterActivity& activity) {
  return {{"interval_ms", activity.interval_ms},
          {"samples", to_json(activity.samples)},
          {"brokers", to_json(activity.brokers)}};
}

Json to_json(const TopicActivity& activity) {
  return {{"time", activity.time},
          {"size_bytes", activity.size_bytes},
          {"records", activity.records},
          {"records_in_total", activity.records_in_total},
          {"bytes_in_total", activity.bytes_in_total},
          {"bytes_out_total", activity.bytes_out_total}};
}

Json to_json(const LagPoint& point) {
  return {{"time", point.time}, {"lag", or_null(point.lag)}, {"lag_seconds", or_null(point.lag_seconds)}};
}

Json to_json(const GroupActivity& activity) {
  Json json = to_json(activity.last);
  json["deleted_unread"] = or_null(activity.deleted_unread);
  json["history"] = to_json(activity.history);
  return json;
}

}  // namespace tributary::ops
