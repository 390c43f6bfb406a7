#include "own_topic.h"

#include <fmt/format.h>

#include "tributary/base/clock.h"
#include "tributary/client/kafka_error.h"
#include "tributary/wire/messages/create_topics.h"
#include "tributary/wire/own_tags.h"
#include "tributary/wire/schema_topics.h"
#include "tributary/wire/single_produce.h"

namespace tributary::registry {
namespace {

using wire::ErrorCode;

// An id that a client has heard must survive the loss of power on all machines.
constexpr std::pair<std::string_view, std::string_view> kOwnTopicConfigs[] = {
    {"cleanup.policy", "compact"},
    {"flush.messages", "1"},
    {"max.message.bytes", wire::kLargestSchemaBatch},
    {"unclean.leader.election.enable", "false"}};

struct Creation {
  ErrorCode code;
  std::string why;
};

Result<Creation> ask_to_create(client::Cluster& cluster, int16_t replicas, bool validate_only) {
  wire::CreateTopicsRequest request;
  request.timeout_ms = cluster.timeout_ms() / 2;
  request.validate_only = validate_only;
  auto& topic = request.topics.emplace_back();
  topic.name = wire::kSchemasTopic;
  topic.num_partitions = 1;
  topic.replication_factor = replicas;
  const std::string majority = std::to_string((replicas + 1) / 2);
  for (const auto& [name, value] : kOwnTopicConfigs) topic.configs.push_back({.name = name, .value = value});
  topic.configs.push_back({.name = "min.insync.replicas", .value = majority});
  TRIBUTARY_ASSIGN(const auto answer, cluster.ask<wire::CreateTopicsResponse>(client::kAnyBroker, request));
  if (answer->topics.empty()) return fail(Errc::kIo, "the response to CreateTopics is empty");
  const auto& told = answer->topics.front();
  return Creation{told.error_code, client::describe(told.error_code, told.error_message.value_or(""))};
}

std::vector<uint8_t> batch_of(const std::vector<schema::Record>& records) {
  wire::BatchBuilder builder({.base_offset = 1});  // see kOnlyAtOffsetTag
  const TimestampMs now = SystemClock().wall_ms();
  for (const auto& [key, value] : records)
    builder.append(now, as_bytes(key), value ? std::optional(as_bytes(*value)) : std::nullopt);
  return builder.build();
}

Errc kind_of(ErrorCode code) {
  switch (code) {
    case ErrorCode::kInvalidUpdateVersion:
    case ErrorCode::kNotEnoughReplicas:
    case ErrorCode::kUnknownTopicId:
    case ErrorCode::kUnknownTopicOrPartition:
      return Errc::kBusy;
    case ErrorCode::kNotLeaderOrFollower:
    case ErrorCode::kRequestTimedOut:
    case ErrorCode::kNotEnoughReplicasAfterAppend:
    case ErrorCode::kKafkaStorageError:
      return Errc::kIo;
    case ErrorCode::kInvalidRequest:
      return Errc::kExists;
    default:
      return Errc::kUnsupported;
  }
}

}  // namespace

Result<bool> own_topic_exists(client::Cluster& cluster) {
  TRIBUTARY_ASSIGN(const Creation creation, ask_to_create(cluster, 1, true));
  if (creation.code == ErrorCode::kRequestTimedOut || creation.code == ErrorCode::kNotController)
    return fail(Errc::kIo,
                fmt::format("the controller cannot confirm whether _schemas exists: {}", creation.why));
  return creation.code == ErrorCode::kTopicAlreadyExists;
}

Status create_own_topic(client::Cluster& cluster, int16_t replicas) {
  TRIBUTARY_ASSIGN(const Creation creation, ask_to_create(cluster, replicas, false));
  if (creation.code == ErrorCode::kNone || creation.code == ErrorCode::kTopicAlreadyExists) return {};
  return fail(
      Errc::kBusy,
      fmt::format("cannot create the topic _schemas with {} replicas (offsets.topic.replication.factor): {}",
                  replicas, creation.why));
}

Status append_at(client::Cluster& cluster, const SchemaTopic& topic, Offset at,
                 const std::vector<schema::Record>& records) {
  const std::vector<uint8_t> batch = batch_of(records);
  std::array<uint8_t, sizeof(at)> offset{};
  store_be(offset.data(), at);
  auto request = wire::single_produce(topic.name, 0, batch, cluster.timeout_ms() / 2);
  request.topic_data.front().topic_id = topic.id;
  request.topic_data.front().partition_data.front().unknown_tags.add(wire::kOnlyAtOffsetTag, offset);
  TRIBUTARY_ASSIGN(const auto answer, cluster.ask<wire::ProduceResponse>(topic.leader, request));
  TRIBUTARY_ASSIGN(const auto* outcome, wire::single_outcome(*answer));
  const auto& told = *outcome;
  if (told.error_code == ErrorCode::kNone) return {};
  if (told.error_code == ErrorCode::kInvalidRecord)
    return fail(
        Errc::kUnsupported,
        fmt::format("broker {} leads _schemas, and is Apache Kafka, which cannot fence writers; move the "
                    "leadership to another broker",
                    topic.leader));
  return fail(kind_of(told.error_code),
              fmt::format("cannot write to the topic _schemas: {}",
                          client::describe(told.error_code, told.error_message.value_or(""))));
}

}  // namespace tributary::registry
