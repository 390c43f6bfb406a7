// The settings of one log, resolved from topic, broker and default values. Names and meanings are those of
// Kafka's topic configs. Sizes are in bytes and times in milliseconds; -1 means "no limit" where it does in
// Kafka.
#pragma once
#include <cstdint>
#include <optional>

#include "tributary/base/ids.h"
#include "tributary/wire/record_batch.h"

namespace tributary::storage {

struct LogConfig {
  int64_t segment_bytes = 1 << 30;
  int64_t segment_ms = 7LL * 24 * 3600 * 1000;
  int64_t segment_jitter_ms = 0;
  int32_t segment_index_bytes = 10 << 20;
  int32_t index_interval_bytes = 4096;
  int64_t retention_ms = 7LL * 24 * 3600 * 1000;
  int64_t retention_bytes = -1;
  // Of a topic with remote.storage.enable the two above count for what is here. An archive has the rest, and
  // consumers can read it within these limits.
  bool remote_storage = false;
  bool remote_copy_disabled = false;  // consumers still read the archive, but retention does not wait for it
  int64_t total_retention_ms = -1;
  int64_t total_retention_bytes = -1;
  int64_t max_message_bytes = 1048588;
  int64_t max_decompressed_message_bytes = 2147483639;  // of one record, without its length
  wire::TimestampType timestamp_type = wire::TimestampType::kCreateTime;
  int64_t timestamp_before_max_ms = INT64_MAX;
  int64_t timestamp_after_max_ms = 3600 * 1000;
  int64_t flush_messages = INT64_MAX;
  int64_t flush_ms = INT64_MAX;
  int64_t file_delete_delay_ms = 60'000;
  bool delete_policy = true;
  bool compact_policy = false;
  double min_cleanable_dirty_ratio = 0.5;
  int64_t delete_retention_ms = 24LL * 3600 * 1000;
  int64_t min_compaction_lag_ms = 0;
  int64_t max_compaction_lag_ms = INT64_MAX;
  std::optional<wire::Codec> codec;  // compression.type; null: "producer", keeps the producer's codec
  int compression_level = wire::kDefaultLevel;
  int32_t min_insync_replicas = 1;
  // These are settings of the broker, the same for every log.
  int64_t producer_id_expiration_ms = 24LL * 3600 * 1000;
  size_t max_producers = 100'000;  // per partition; beyond it the longest idle one is evicted
  // The maximum size of one decompressed batch, and of one that a client sends.
  size_t inflated_limit = 512 << 20, produced_inflated_limit = 100 << 20;

  // The age at which a segment is closed. A compacted log may close it earlier, so that it is cleaned within
  // max.compaction.lag.ms.
  int64_t longest_segment_ms() const {
    return compact_policy && max_compaction_lag_ms < segment_ms ? max_compaction_lag_ms : segment_ms;
  }

  bool operator==(const LogConfig&) const = default;
};

// The limits of what consumers can read. -1: no limit.
struct Retention {
  int64_t ms = -1, bytes = -1;

  static Retention of(const LogConfig& config);
  bool keeps_more_than(const Retention& other) const;  // by one of the limits
  bool operator==(const Retention&) const = default;
};

// A tiered partition at the moment when its retention was raised.
struct RaisedRetention {
  TimestampMs time = 0;
  Offset log_start = 0;
  uint64_t log_bytes = 0;
  Retention before;
  std::optional<Retention> before_lowering = {};  // null: it had not been lowered shortly before
};

}  // namespace tributary::storage
