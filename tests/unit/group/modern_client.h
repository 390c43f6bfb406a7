// A member of the consumer, share or streams group "g", for tests. It must outlive its requests.
#pragma once
#include <fmt/format.h>

#include <set>

#include "memory_environment.h"
#include "tributary/group/coordinator.h"

namespace tributary::group {

struct Held {
  std::string source;  // a topic's id, or a subtopology
  int32_t partition;
  bool is_standby = false;
  auto operator<=>(const Held&) const = default;
};

// Subtopology 0 reads "t" and writes "shuffled". Subtopology 1 reads that, and has the changelog "counts".
inline wire::StreamsGroupHeartbeatRequest::Topology counting_topology() {
  return {.subtopologies = {
              {.subtopology_id = "0", .source_topics = {"t"}, .repartition_sink_topics = {"shuffled"}},
              {.subtopology_id = "1",
               .state_changelog_topics = {{.name = "counts"}},
               .repartition_source_topics = {{.name = "shuffled"}}}}};
}

struct ModernClient {
  std::string id;
  // All fields but ids, epochs and what is owned.
  wire::ConsumerGroupHeartbeatRequest consumer{.rebalance_timeout_ms = 60'000,
                                               .subscribed_topic_names = std::vector<std::string_view>{"t"}};
  std::optional<wire::StreamsGroupHeartbeatRequest> streams;
  bool shares = false;  // it takes its topics from `consumer`
  RequestInfo info{.version = 1, .client_id = "c", .client_host = "/h"};

  int32_t epoch = 0;
  std::set<Held> assigned;
  std::set<Held> owned;  // also what it has not revoked yet
  bool is_waiting = false;
  bool is_deaf = false;  // responses get lost

  // Of the last response.
  wire::ErrorCode error{};
  std::string message;
  int32_t interval_ms = 0;
  std::vector<int> statuses;
  std::vector<std::string> missing;                       // "topic:partitions"
  std::vector<std::string> endpoints, standby_endpoints;  // "host:topic:partitions"

  void run_streams(std::string_view process) {
    streams = {.rebalance_timeout_ms = 60'000, .topology = counting_topology(), .process_id = process};
    info.version = 0;
  }

  void send(Coordinator& coordinator) {
    is_waiting = true;
    if (shares) return send_share(coordinator);
    streams ? send_streams(coordinator) : send_consumer(coordinator);
  }

 private:
  template <typename Request>
  Request addressed(Request request) const {
    request.group_id = "g";
    request.member_id = id;
    request.member_epoch = epoch;
    return request;
  }

  template <typename Response>
  bool hear(const Response& response) {
    is_waiting = false;
    error = is_deaf ? wire::ErrorCode::kRequestTimedOut : response.error_code;
    message = response.error_message.value_or("");
    if (error != wire::ErrorCode::kNone) return false;
    epoch = response.member_epoch;
    interval_ms = response.heartbeat_interval_ms;
    return true;
  }

  void take(std::string_view source, const std::vector<int32_t>& partitions, bool is_standby) {
    for (const int32_t partition : partitions)
      owned.insert(*assigned.insert({std::string(source), partition, is_standby}).first);
  }

  void send_consumer(Coordinator& coordinator) {
    auto request = addressed(consumer);
    // Only after an error does it ask for its assignment, by sending all fields.
    if (epoch > 0 && error == wire::ErrorCode::kNone) request.rebalance_timeout_ms = -1;
    request.topic_partitions.emplace();
    for (const Held& held : owned)
      request.topic_partitions->push_back({*Uuid::parse(held.source), {held.partition}});
    coordinator.consumer_heartbeat(info, request,
                                   [this](const wire::ConsumerGroupHeartbeatResponse& response) {
                                     if (!hear(response) || !response.assignment) return;
                                     assigned.clear();
                                     for (const auto& topic : response.assignment->topic_partitions)
                                       take(topic.topic_id.to_string(), topic.partitions, false);
                                   });
  }

  // Sends its topics when they are new to the coordinator, or after an error.
  void send_share(Coordinator& coordinator) {
    auto request = addressed(wire::ShareGroupHeartbeatRequest());
    if (subscribed_ != consumer.subscribed_topic_names || epoch == 0 || error != wire::ErrorCode::kNone)
      request.subscribed_topic_names = subscribed_ = *consumer.subscribed_topic_names;
    coordinator.share_heartbeat(info, request, [this](const wire::ShareGroupHeartbeatResponse& response) {
      if (!hear(response) || !response.assignment) return;
      assigned.clear();
      for (const auto& topic : response.assignment->topic_partitions)
        take(topic.topic_id.to_string(), topic.partitions, false);
    });
  }

  void send_streams(Coordinator& coordinator) {
    auto request = addressed(*streams);
    if (epoch != 0) request.topology.reset();
    request.active_tasks = request.standby_tasks = request.warmup_tasks.emplace();
    for (const Held& held : sent_ = owned)
      (held.is_standby ? request.standby_tasks : request.active_tasks)
          ->push_back({held.source, {held.partition}});
    coordinator.streams_heartbeat(info, request, [this](const StreamsHeartbeat& response) {
      if (!hear(response)) return;
      note(response);
      if (!response.active_tasks) return;
      assigned.clear();
      for (const auto& tasks : *response.active_tasks) take(tasks.subtopology_id, tasks.partitions, false);
      for (const auto& tasks : *response.standby_tasks) take(tasks.subtopology_id, tasks.partitions, true);
    });
  }

  void note(const StreamsHeartbeat& response) {
    statuses.clear();
    for (const auto& status : *response.status) statuses.push_back(status.status_code);
    missing.clear();
    for (const auto& topic : response.missing.topics)
      missing.push_back(fmt::format("{}:{}", topic.name, topic.num_partitions));
    streams->endpoint_information_epoch = response.endpoint_information_epoch;
    if (!response.partitions_by_user_endpoint) return;
    endpoints.clear();
    standby_endpoints.clear();
    for (const auto& one : *response.partitions_by_user_endpoint) {
      for (const auto& topic : one.standby_partitions)
        standby_endpoints.push_back(
            fmt::format("{}:{}:{}", one.user_endpoint.host, topic.topic, topic.partitions.size()));
      for (const auto& topic : one.active_partitions)
        endpoints.push_back(
            fmt::format("{}:{}:{}", one.user_endpoint.host, topic.topic, topic.partitions.size()));
    }
  }

  std::set<Held> sent_;
  std::vector<std::string_view> subscribed_;
};

}  // namespace tributary::group
