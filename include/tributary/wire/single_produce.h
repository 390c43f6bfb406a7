// The Produce request for one batch with acks=all, and its outcome. Everything that the broker and the CLI
// produce by themselves goes through here, whether it blocks or runs on a shard.
#pragma once
#include "tributary/base/result.h"
#include "tributary/wire/messages/produce.h"

namespace tributary::wire {

// The last version that identifies the topic by its name.
inline constexpr int16_t kLastProduceByName = 12;

// The request points into `topic` and `batch`.
inline ProduceRequest single_produce(std::string_view topic, int32_t partition, ByteView batch,
                                     int32_t timeout_ms) {
  ProduceRequest request{.acks = -1, .timeout_ms = timeout_ms};
  auto& data = request.topic_data.emplace_back();
  data.name = topic;
  data.partition_data.push_back({.index = partition, .records = batch});
  return request;
}

inline Result<const ProduceResponse::PartitionProduceResponse*> single_outcome(
    const ProduceResponse& response) {
  if (response.responses.empty() || response.responses.front().partition_responses.empty())
    return fail(Errc::kIo, "the broker's Produce response lacks the partition");
  return &response.responses.front().partition_responses.front();
}

}  // namespace tributary::wire
