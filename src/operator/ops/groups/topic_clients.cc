#include "tributary/ops/topic_clients.h"

#include <fmt/format.h>

#include "common/activity_reports.h"
#include "groups/explain_lag.h"

namespace tributary::ops {
namespace {

void report_gap(Session& session, int32_t broker, std::string_view clients, std::string_view why) {
  session.report.failure(fmt::format("{} of broker {} may be missing", clients, broker), why);
}

std::vector<TopicProducer> sum_producers(Session& session,
                                         const ActivityReports<reports::TopicWriter>& reports) {
  std::map<std::tuple<std::string_view, std::string_view, std::string_view>, TopicProducer> sums;
  for (const auto& [broker, told] : reports) {
    if (told.front().is_partial)
      report_gap(session, broker, "producers", "the broker has too many producers to track");
    for (const reports::TopicWriter& row : told.front().items) {
      const TopicProducer none{row.client_id, row.principal, row.host, 0, 0, INT64_MAX};
      TopicProducer& sum = sums.try_emplace({row.client_id, row.principal, row.host}, none).first->second;
      sum.records_in += static_cast<double>(std::max<int64_t>(row.records_in, 0)) / 1e3;
      sum.bytes_in += static_cast<double>(std::max<int64_t>(row.bytes_in, 0)) / 1e3;
      sum.idle_ms = std::clamp<int64_t>(row.idle_ms, 0, sum.idle_ms);
    }
  }
  std::vector<TopicProducer> producers;
  producers.reserve(sums.size());
  for (auto& [key, sum] : sums) producers.push_back(std::move(sum));
  std::ranges::sort(producers, {}, [](const TopicProducer& one) {
    return std::tuple(-one.bytes_in, one.idle_ms, std::string_view(one.client_id));
  });
  return producers;
}

// A group counts only at its present coordinator.
Result<std::vector<TopicConsumer>> join_groups(Session& session,
                                               const ActivityReports<reports::TopicReader>& reports) {
  std::map<std::pair<int32_t, std::string_view>, const reports::TopicReader*> readers;
  for (const auto& [broker, told] : reports) {
    if (told.front().is_off) report_gap(session, broker, "groups", "its group.lag.interval.ms is 0");
    if (told.front().is_partial)
      report_gap(session, broker, "groups", "the broker has not measured the lag of all its groups");
    for (const reports::TopicReader& row : told.front().items) readers[{broker, row.group}] = &row;
  }
  std::vector<TopicConsumer> groups;
  if (readers.empty()) return groups;
  TRIBUTARY_ASSIGN(std::vector<ListedGroup> all, list_groups(session, {}));
  for (ListedGroup& group : all) {
    const auto found = readers.find({group.broker, group.name});
    if (found == readers.end()) continue;
    TopicConsumer& consumer = groups.emplace_back();
    consumer.group = std::move(group);
    if (found->second->records >= 0) consumer.lag = found->second->records;
    if (found->second->ms >= 0) consumer.lag_seconds = static_cast<double>(found->second->ms) / 1e3;
  }
  std::ranges::sort(groups, {}, [](const TopicConsumer& one) {
    return std::pair(-one.lag.value_or(-1), std::string_view(one.group.name));
  });
  return groups;
}

// A client pushes to any one broker. If the clients are too many for one question, the first ones are named.
Result<std::vector<reports::ClientMetric>> ask_client_metrics(
    Session& session, const std::string& topic, const TopicClients& clients,
    const ActivityReports<reports::TopicWriter>& writers) {
  std::vector<reports::SomeClients::Client> named;
  named.reserve(clients.groups.size() + clients.producers.size());
  for (const TopicConsumer& one : clients.groups)
    named.push_back({"", "", one.group.name.substr(0, kLongestAsked)});
  for (const TopicProducer& one : clients.producers)
    named.push_back({one.client_id.substr(0, kLongestAsked), one.host, ""});
  if (!named.empty()) named = split_for_questions(named).front();
  ActivityInquiry::Keys keys;
  for (const auto& [broker, told] : writers) {
    if (told.front().has_client_metrics) keys[broker] = {reports::kClientMetrics.key({topic, named})};
  }
  TRIBUTARY_ASSIGN(const auto answers, ActivityInquiry(session).ask<reports::ClientMetric>(keys));
  std::vector<reports::ClientMetric> metrics;
  for (const auto& [broker, told] : answers) {
    if (told.front().is_partial)
      session.report.note(
          fmt::format("broker {} has more metrics for these clients; see its /metrics", broker));
    metrics.insert(metrics.end(), told.front().items.begin(), told.front().items.end());
  }
  // A client that has changed its broker is known to both for a while.
  const auto series = [](const auto& one) {
    return std::tie(one.client_id, one.instance, one.name, one.labels);
  };
  std::ranges::sort(metrics, {}, [&](const auto& one) { return std::pair(series(one), one.age_ms); });
  metrics.erase(std::ranges::unique(metrics, {}, series).begin(), metrics.end());
  return metrics;
}

}  // namespace

Result<TopicClients> topic_clients(Session& session, const TopicClientsOptions& options) {
  TRIBUTARY_TRY(find_topic(session, options.topic));
  TRIBUTARY_ASSIGN(const Metadata brokers, session.cluster().metadata(std::vector<std::string>{}));
  ActivityInquiry inquiry(session);
  const auto ask_all = [&](const auto& question) {
    return ActivityInquiry::for_all(brokers, {question.key({options.topic})});
  };
  TRIBUTARY_ASSIGN(const auto writers, inquiry.ask<reports::TopicWriter>(ask_all(reports::kTopicWriters)));
  TRIBUTARY_ASSIGN(const auto readers, inquiry.ask<reports::TopicReader>(ask_all(reports::kTopicReaders)));
  for (const int32_t broker : inquiry.unknowing())
    report_gap(session, broker, "clients", "only current versions of Tributary report them");
  TopicClients clients{{}, sum_producers(session, writers)};
  TRIBUTARY_ASSIGN(clients.groups, join_groups(session, readers));
  std::vector<ListedGroup*> groups;
  groups.reserve(clients.groups.size());
  for (TopicConsumer& one : clients.groups) groups.push_back(&one.group);
  explain_lags(session, groups);
  TRIBUTARY_ASSIGN(clients.metrics, ask_client_metrics(session, options.topic, clients, writers));
  return clients;
}

Json to_json(const TopicConsumer& consumer) {
  return {{"group", consumer.group.name},
          {"state", consumer.group.state},
          {"lag", or_null(consumer.lag)},
          {"lag_seconds", or_null(consumer.lag_seconds)},
          {"reason", to_json(consumer.group.reason)}};
}

Json to_json(const TopicProducer& producer) {
  return {{"client_id", producer.client_id}, {"principal", producer.principal},
          {"host", producer.host},           {"records_in", producer.records_in},
          {"bytes_in", producer.bytes_in},   {"idle_ms", producer.idle_ms}};
}

Json to_json(const TopicClients& clients) {
  Json metrics = Json::array();
  for (const reports::ClientMetric& one : clients.metrics)
    metrics.push_back({{"client_id", one.client_id},
                       {"client_instance_id", one.instance.to_string()},
                       {"software", one.software},
                       {"name", one.name},
                       {"labels", one.labels},
                       {"value", one.value},
                       {"age_ms", one.age_ms}});
  return {
      {"groups", to_json(clients.groups)}, {"producers", to_json(clients.producers)}, {"metrics", metrics}};
}

}  // namespace tributary::ops
