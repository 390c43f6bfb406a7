// Who reads a topic, and who writes to it. Only Tributary's brokers tell that.
#pragma once
#include "tributary/ops/groups.h"
#include "tributary/reports/activity.h"

namespace tributary::ops {

struct TopicClientsOptions {
  std::string topic;
};

// A group with offsets or assigned partitions in the topic. Its lag is that in this topic, as last measured.
struct TopicConsumer {
  ListedGroup group;
  std::optional<int64_t> lag;
  std::optional<double> lag_seconds;
};

// Connections with the same client id, user and address are one producer. It is listed for 15 minutes after
// its last batch. The rates are those of the last 10 to 20 seconds, with batches that are repeated or
// refused.
struct TopicProducer {
  std::string client_id, principal, host;
  double records_in = 0, bytes_in = 0;  // per second
  int64_t idle_ms = 0;
};

struct TopicClients {
  std::vector<TopicConsumer> groups;     // the largest lag first
  std::vector<TopicProducer> producers;  // the fastest first
  // What these clients have pushed about themselves (KIP-714), and what any client has about the topic.
  std::vector<reports::ClientMetric> metrics = {};
};

// A broker that does not tell all of its clients is a failure in the report.
Result<TopicClients> topic_clients(Session& session, const TopicClientsOptions& options);

Json to_json(const TopicConsumer& consumer);
Json to_json(const TopicProducer& producer);
Json to_json(const TopicClients& clients);

}  // namespace tributary::ops
