#include "tributary/ops/send_record.h"

#include <librdkafka/rdkafka.h>

#include "tributary/base/parse_number.h"
#include "tributary/client/kafka_error.h"
#include "tributary/ops/configs.h"
#include "tributary/ops/topics.h"
#include "tributary/wire/messages/produce.h"
#include "tributary/wire/record_batch.h"

namespace tributary::ops {
namespace {

constexpr int16_t kProduceByName = 12;

Result<PartitionInfo> partition_for(const TopicInfo& topic, const SendOptions& options, TimestampMs now) {
  const auto count = static_cast<int32_t>(topic.partitions.size());
  int32_t index = options.partition;
  if (index == -1 && options.key && count > 0)
    index = rd_kafka_msg_partitioner_murmur2(nullptr, options.key->data(), options.key->size(), count,
                                             nullptr, nullptr);
  // Without a key, any partition will do that has a leader.
  for (int32_t tried = 0; options.partition == -1 && !options.key && tried < count; ++tried) {
    index = static_cast<int32_t>((now + tried) % count);
    if (topic.partitions[static_cast<size_t>(index)].leader >= 0) break;
  }
  const PartitionInfo* partition = topic.find(index);
  if (partition == nullptr)
    return fail(Errc::kInvalidArgument,
                fmt::format("{} has no partition {}; it has {}", topic.name, index, count));
  if (partition->leader < 0)
    return fail(Errc::kBusy, fmt::format("{} partition {} has no leader; see: tributary cluster health",
                                         topic.name, index));
  return *partition;
}

std::vector<uint8_t> batch_of(const SendOptions& options, TimestampMs now) {
  const auto view = [](const std::optional<std::string>& text) {
    return text ? std::optional(as_bytes(*text)) : std::nullopt;
  };
  std::vector<wire::Header> headers;
  headers.reserve(options.headers.size());
  for (const auto& [key, value] : options.headers) headers.push_back({key, view(value)});
  wire::BatchBuilder builder({});
  builder.append(now, view(options.key), view(options.value), headers);
  return builder.build();
}

// The leader would refuse these, too, but a dry run does not ask it.
Status check_topic_takes(Cluster& cluster, const SendOptions& options, size_t size) {
  const ConfigResource topic{ConfigResource::Type::kTopic, options.topic};
  TRIBUTARY_ASSIGN(const std::string limit, read_config(cluster, topic, "max.message.bytes"));
  if (size > parse_number<size_t>(limit).value_or(SIZE_MAX))
    return fail(Errc::kInvalidArgument,
                fmt::format("the record has {} bytes, but max.message.bytes of {} is {}", size, options.topic,
                            limit));
  TRIBUTARY_ASSIGN(const std::string policy, read_config(cluster, topic, "cleanup.policy"));
  if (!options.key && policy.find("compact") != std::string::npos)
    return fail(Errc::kInvalidArgument,
                fmt::format("{} is compacted, so a record needs a key", options.topic));
  return {};
}

Status append_batch(Cluster& cluster, int32_t leader, ByteView batch, SentRecord& sent) {
  wire::ProduceRequest request;
  request.acks = -1;
  request.timeout_ms = cluster.timeout_ms() / 2;
  auto& topic = request.topic_data.emplace_back();
  topic.name = sent.topic;
  auto& partition = topic.partition_data.emplace_back();
  partition.index = sent.partition;
  partition.records = batch;
  const auto answer = cluster.ask<wire::ProduceResponse>(leader, request, kProduceByName);
  const auto unsure = [](const std::string& why) {
    return fail(Errc::kIo,
                why + "; the record may have been written, so look for it before you send it again");
  };
  if (!answer) return unsure(answer.error().message);
  if ((*answer)->responses.empty() || (*answer)->responses.front().partition_responses.empty())
    return unsure("the broker's response lacks the partition");
  const auto& outcome = (*answer)->responses.front().partition_responses.front();
  if (const wire::ErrorCode code = outcome.error_code; code != wire::ErrorCode::kNone) {
    const std::string why = describe(code, outcome.error_message.value_or(""));
    const bool was_appended = code == wire::ErrorCode::kRequestTimedOut ||
                              code == wire::ErrorCode::kNotLeaderOrFollower ||
                              code == wire::ErrorCode::kNotEnoughReplicasAfterAppend;
    return was_appended ? unsure(why) : fail(Errc::kUnsupported, why);
  }
  sent.offset = outcome.base_offset;
  if (outcome.log_append_time_ms >= 0) sent.timestamp = outcome.log_append_time_ms;
  return {};
}

}  // namespace

Result<SentRecord> send_record(Session& session, const SendOptions& options) {
  TRIBUTARY_ASSIGN(const TopicInfo topic, find_topic(session, options.topic));
  if (topic.internal) return fail(Errc::kUnsupported, fmt::format("only brokers write to {}", topic.name));
  const TimestampMs now = session.now();
  TRIBUTARY_ASSIGN(const PartitionInfo partition, partition_for(topic, options, now));
  const std::vector<uint8_t> batch = batch_of(options, now);
  TRIBUTARY_TRY(check_topic_takes(session.cluster(), options, batch.size()));
  SentRecord sent{topic.name, partition.index, std::nullopt, now, batch.size()};
  if (!options.dry_run) {
    TRIBUTARY_TRY(append_batch(session.cluster(), partition.leader, batch, sent));
  } else if (!options.key && options.partition == -1 && topic.partitions.size() > 1) {
    session.report.note("the record has no key, so it may go to any partition");
  }
  return sent;
}

Json to_json(const SentRecord& sent) {
  return {{"topic", sent.topic},
          {"partition", sent.partition},
          {"offset", or_null(sent.offset)},
          {"timestamp", sent.timestamp},
          {"size", sent.size}};
}

}  // namespace tributary::ops
