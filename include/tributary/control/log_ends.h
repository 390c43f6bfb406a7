// How brokers tell the controller what their logs have, and how an operator asks what an election would do.
// Both travel in tagged fields of Kafka's messages.
#pragma once
#include <optional>
#include <vector>

#include "tributary/storage/log.h"
#include "tributary/wire/records/recovery.h"

namespace tributary::control {

// The type of ElectLeaders that changes nothing. Other controllers refuse it as unknown.
inline constexpr int8_t kPreviewElection = 100;

using LogEnd = wire::recovery::LogEnds::LogEnd;

// `leader_epoch` is the one in which the partition has no leader, so that the log does not change.
inline LogEnd log_end_of(const Uuid& topic, LeaderEpoch leader_epoch, const storage::Log& log,
                         Offset high_watermark) {
  LogEnd end;
  end.topic_id = topic;
  end.partition = log.name().partition;
  end.leader_epoch = raw(leader_epoch);
  end.last_epoch = raw(log.latest_epoch());
  end.last_epoch_start = log.end_offset_for_epoch(LeaderEpoch{end.last_epoch - 1}).end_offset;
  end.start_offset = log.start_offset();
  end.end_offset = log.end_offset();
  // A replica raises its high watermark to the log start, which means nothing if segments were lost.
  end.high_watermark = log.loss() ? log.loss()->committed : high_watermark;
  end.loss = log.loss() ? static_cast<int8_t>(log.loss()->kind) : int8_t{0};
  return end;
}

template <typename Message>
std::vector<uint8_t> encode_tag(const Message& message) {
  wire::Writer out;
  message.encode(out, 0);
  return out.to_vector();
}

// Returns null if there is no value, or if it is malformed.
template <typename Message>
std::optional<Message> decode_tag(const std::optional<ByteView>& value) {
  if (!value) return std::nullopt;
  Message message;
  wire::Reader in(*value);
  return message.decode(in, 0) ? std::optional(std::move(message)) : std::nullopt;
}

}  // namespace tributary::control
