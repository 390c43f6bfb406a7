#include "records/delivery_faults.h"

#include <fmt/format.h>

#include "tributary/base/parse_number.h"
#include "tributary/client/kafka_error.h"
#include "tributary/link/failback.h"
#include "tributary/ops/configs.h"
#include "tributary/ops/health.h"
#include "tributary/ops/links.h"

namespace tributary::cli {
namespace {

constexpr std::chrono::seconds kInquiryTimeout{3};  // other records wait meanwhile

bool is_wait(rd_kafka_resp_err_t code) {
  return code == RD_KAFKA_RESP_ERR__MSG_TIMED_OUT || code == RD_KAFKA_RESP_ERR_NOT_ENOUGH_REPLICAS ||
         code == RD_KAFKA_RESP_ERR_NOT_ENOUGH_REPLICAS_AFTER_APPEND;
}

}  // namespace

DeliveryFaults::DeliveryFaults(const Cluster& cluster) : cluster_(cluster.with_timeout(kInquiryTimeout)) {}

std::string DeliveryFaults::explain(const RecordView& record, rd_kafka_resp_err_t code) {
  const auto [known, is_new] =
      known_.try_emplace({std::string(record.topic), record.partition, code, record.key.has_value()});
  if (is_new) {
    const std::string cause = find_cause(record, code);
    known->second = cause.empty() ? describe(code) : fmt::format("{}: {}", name_of(code), cause);
  }
  return known->second;
}

std::string DeliveryFaults::find_cause(const RecordView& record, rd_kafka_resp_err_t code) {
  if (is_wait(code)) {
    const auto obstacle = find_obstacle(std::string(record.topic), record.partition);
    const std::string cause = obstacle ? *obstacle : obstacle.error().message;
    const bool unknown = cause.empty() || (!obstacle && obstacle.error().code == Errc::kCancelled);
    return unknown ? "no acknowledgement within --delivery-timeout" : cause;
  }
  if (code == RD_KAFKA_RESP_ERR__UNKNOWN_PARTITION)
    return explain_partition(std::string(record.topic)).value_or("");
  if (code < RD_KAFKA_RESP_ERR_NO_ERROR) return {};
  return find_refusal(record, static_cast<wire::ErrorCode>(code)).value_or("");
}

Result<std::string> DeliveryFaults::find_obstacle(std::string topic, int32_t partition) {
  TRIBUTARY_ASSIGN(const Metadata metadata, cluster_.metadata(std::vector<std::string>{topic}));
  const TopicInfo* found = metadata.find(topic);
  if (found == nullptr || found->error != wire::ErrorCode::kNone)
    return client::describe(found == nullptr ? wire::ErrorCode::kUnknownTopicOrPartition : found->error, {});
  TRIBUTARY_ASSIGN(const std::string min_isr, topic_config(topic, "min.insync.replicas"));
  const auto needed = parse_number<size_t>(min_isr).value_or(1);
  for (const PartitionInfo& info : found->partitions) {
    if (partition >= 0 && info.index != partition) continue;
    const std::string name = fmt::format("{} partition {}", topic, info.index);
    if (info.leader < 0) return name + " has no leader";
    if (info.isr.size() < std::min(needed, info.replicas.size())) {
      return fmt::format("{} has {} in-sync replicas, but min.insync.replicas is {}", name, info.isr.size(),
                         needed);
    }
    TRIBUTARY_ASSIGN(std::string fault, find_disk_fault(info.leader, topic, info.index));
    if (!fault.empty()) return fault;
  }
  const std::string block = link::failback_key(topic);
  auto settings = read_config_values(cluster_, {ConfigResource::Type::kBroker, ""}, {block});
  if (!settings || (*settings)[block].empty()) return std::string();
  if (const auto order = link::parse_failback_order((*settings)[block]); order && !order->blocks_writes())
    return std::string();
  return std::string("a failback blocks writes to the topic; see 'tributary cluster health'");
}

// This also fails if the leader cannot be reached.
Result<std::string> DeliveryFaults::find_disk_fault(int32_t leader, const std::string& topic,
                                                    int32_t partition) {
  wire::DescribeLogDirsRequest request;
  auto& asked = request.topics.emplace().emplace_back();
  asked.topic = topic;
  asked.partitions = {partition};
  const auto answer = cluster_.ask<wire::DescribeLogDirsResponse>(leader, request);
  if (!answer && ends_the_run(answer.error())) return tl::unexpected(answer.error());
  if (!answer) return std::string();
  for (const auto& result : (*answer)->results) {
    const LogDir log_dir = to_log_dir(leader, result);
    if (!result.topics.empty() && log_dir.full())
      return fmt::format("log directory {} of broker {} is full", log_dir.path, leader);
  }
  return std::string();
}

Result<std::string> DeliveryFaults::find_refusal(const RecordView& record, wire::ErrorCode code) {
  const std::string topic(record.topic);
  switch (code) {
    case wire::ErrorCode::kMessageTooLarge:
      return explain_size(topic, "max.message.bytes",
                          ". A compressed batch must also fit the broker's max.decompressed.batch.bytes");
    case wire::ErrorCode::kRecordListTooLarge:
      return explain_size(topic, "segment.bytes");
    case wire::ErrorCode::kInvalidRecord:
      return explain_invalid_record(topic, record.key.has_value());
    case wire::ErrorCode::kInvalidTimestamp:
      return explain_timestamp(topic);
    case wire::ErrorCode::kInvalidRequest:
      return explain_mirror(topic);
    case wire::ErrorCode::kInvalidTopicException:
      return explain_topic(topic);
    default:
      return std::string();
  }
}

Result<std::string> DeliveryFaults::explain_size(const std::string& topic, const std::string& limit,
                                                 std::string_view more) {
  TRIBUTARY_ASSIGN(const std::string bytes, topic_config(topic, limit));
  if (bytes.empty()) return std::string();
  return fmt::format("the topic's {} is {}; raise it or send smaller records{}", limit, bytes, more);
}

// One bad record fails its whole batch.
Result<std::string> DeliveryFaults::explain_invalid_record(const std::string& topic, bool has_key) {
  TRIBUTARY_ASSIGN(const std::string policy, topic_config(topic, "cleanup.policy"));
  const bool is_compacted = policy.find("compact") != std::string::npos;
  if (is_compacted && !has_key)
    return std::string("the topic is compacted and rejects records without a key");
  std::vector<std::string> rules;
  for (const auto& [part, option] : {std::pair("key", "--key-subject"), std::pair("value", "--subject")}) {
    const std::string demand = topic_config(topic, fmt::format("schema.validation.{}", part)).value_or("");
    if (demand == "registered" || demand == "subject")
      rules.push_back(
          fmt::format("the topic's schema.validation.{1} is '{2}', so each {1} of a batch needs such a "
                      "schema; give {3} {0}-{1}",
                      topic, part, demand, option));
  }
  if (is_compacted)
    rules.emplace_back("the topic is compacted, and another record of the same batch has no key");
  return fmt::to_string(fmt::join(rules, "; or "));
}

Result<std::string> DeliveryFaults::explain_timestamp(const std::string& topic) {
  const std::string before = "message.timestamp.before.max.ms", after = "message.timestamp.after.max.ms";
  TRIBUTARY_ASSIGN(const std::string oldest, topic_config(topic, before));
  TRIBUTARY_ASSIGN(const std::string newest, topic_config(topic, after));
  if (oldest.empty() || newest.empty()) return std::string();
  return fmt::format("a timestamp in the batch is too old or too new; the topic's {} is {} and its {} is {}",
                     before, oldest, after, newest);
}

Result<std::string> DeliveryFaults::explain_topic(const std::string& topic) {
  TRIBUTARY_ASSIGN(const Metadata metadata, cluster_.metadata(std::vector<std::string>{topic}));
  const TopicInfo* found = metadata.find(topic);
  return std::string(found != nullptr && found->internal ? "only brokers can write to an internal topic"
                                                         : "");
}

Result<std::string> DeliveryFaults::explain_partition(const std::string& topic) {
  TRIBUTARY_ASSIGN(const Metadata metadata, cluster_.metadata(std::vector<std::string>{topic}));
  const TopicInfo* found = metadata.find(topic);
  if (found == nullptr || found->partitions.empty()) return std::string();
  return fmt::format("the topic's last partition is {}", found->partitions.back().index);
}

Result<std::string> DeliveryFaults::explain_mirror(const std::string& topic) {
  TRIBUTARY_ASSIGN(const std::string text,
                   read_config(cluster_, {ConfigResource::Type::kBroker, ""}, mirror_key(topic)));
  const Json mirror = read_json<Json>(text);
  if (!mirror.is_object() || mirror.value("state", "") == "promoted") return std::string();
  return fmt::format(
      "the topic is a mirror that only link {} writes to; "
      "'link promote' or 'link failover' makes it writable",
      mirror.value("link", ""));
}

Result<std::string> DeliveryFaults::topic_config(const std::string& topic, const std::string& key) {
  auto value = read_config(cluster_, {ConfigResource::Type::kTopic, topic}, key);
  // A missing right to read settings is not why the record has failed.
  if (!value && lacks_a_right(cluster_, client::kAnyBroker, value.error())) return std::string();
  return value;
}

}  // namespace tributary::cli
