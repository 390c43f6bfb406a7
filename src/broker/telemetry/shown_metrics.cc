// What clients have pushed, for Prometheus and the console. Clients choose only the values of labels, so they
// cannot break a scrape or pose as a metric of the broker.
#include "telemetry/client_metrics.h"

namespace tributary::broker {
namespace {

void show_client(MetricSink& sink, const telemetry::ClientReport& client) {
  const std::string instance = client.instance.to_string();
  sink.gauge("tributary_client_info", "Always 1, for each client whose metrics this broker has.",
             {{"client_instance_id", instance},
              {"client_id", client.client_id},
              {"principal", client.principal},
              {"host", client.host},
              {"software", client.software},
              {"consumergroup", client.group}},
             1);
  for (const auto& [key, point] : client.series) {
    const Labels labels = {{"name", key.name},
                           {"client_instance_id", instance},
                           {"client_id", client.client_id},
                           {"topic", key.topic},
                           {"labels", key.labels}};
    if (point.kind == telemetry::Point::Kind::kGauge) {
      sink.gauge("tributary_client_gauge", "Last value of a gauge that a client has pushed.", labels,
                 point.value);
    } else {
      sink.counter("tributary_client_counter_total",
                   "Sum of a counter that a client has pushed to this broker.", labels, point.value);
    }
  }
}

// A client may have a series for the topic, and one of the same name for all its topics.
std::string labels_with_topic(const telemetry::SeriesKey& key) {
  if (key.topic.empty()) return key.labels;
  return "topic=" + key.topic + (key.labels.empty() ? "" : ",") + key.labels;
}

}  // namespace

std::vector<telemetry::ReportPtr> ClientMetrics::current_reports() {
  const Lock lock(mutex_);
  return clients_.reports(now_ms());
}

bool ClientMetrics::has_reports() {
  const Lock lock(mutex_);
  return clients_.series() > 0;
}

reports::Activity<reports::ClientMetric> ClientMetrics::tell(const reports::SomeClients& asked) {
  constexpr size_t kMostRows = 2000;
  std::set<std::pair<std::string, std::string_view>> producers;
  std::set<std::string> groups;
  for (const auto& one : asked.clients) {
    if (one.group.empty()) producers.emplace(telemetry::plain_text(one.client_id), one.host);
    if (!one.group.empty()) groups.insert(telemetry::plain_text(one.group));
  }
  reports::Activity<reports::ClientMetric> told;
  for (const telemetry::ReportPtr& client : current_reports()) {
    const bool is_named =
        groups.contains(client->group) || producers.contains({client->client_id, client->host});
    for (const auto& [key, point] : client->series) {
      if (key.topic.empty() ? !is_named : key.topic != asked.topic) continue;
      told.is_partial = told.items.size() == kMostRows;
      if (told.is_partial) return told;
      told.items.push_back({client->instance, client->client_id, client->software, key.name,
                            labels_with_topic(key), point.value, now_ms() - client->pushed_ms});
    }
  }
  return told;
}

void ClientMetrics::show(MetricSink& sink) {
  for (const telemetry::ReportPtr& client : current_reports()) show_client(sink, *client);
  const Lock lock(mutex_);
  sink.gauge("kafka_server_client_metrics_instance_count",
             "Clients that have recently asked which metrics to push.", {},
             static_cast<double>(clients_.size()));
  sink.gauge("tributary_client_series", "Series of clients that this broker keeps; see telemetry.max.series.",
             {}, static_cast<double>(clients_.series()));
  const auto& dropped = clients_.dropped();
  for (const auto& [reason, count] : {std::pair{"too_many_clients", dropped.clients},
                                      {"too_many_series", dropped.series},
                                      {"unwanted", dropped.unwanted}})
    sink.counter("tributary_client_metrics_dropped_total",
                 "Dropped client telemetry: clients and series over the limits, and metrics that have no "
                 "subscription or are neither a gauge nor a sum.",
                 {{"reason", reason}}, static_cast<double>(count));
}

}  // namespace tributary::broker
