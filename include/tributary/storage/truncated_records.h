// The names of the folders in which a replica keeps committed records that it had to truncate. They end with
// -stray, so neither this broker nor Apache Kafka takes them for logs.
#pragma once
#include <optional>
#include <string>
#include <string_view>

#include "tributary/storage/log.h"

namespace tributary::storage {

struct TruncatedFolder {
  TopicPartition partition;  // a very long topic name is shortened
  TimestampMs created_ms = 0;
  bool operator==(const TruncatedFolder&) const = default;
};

// Returns the path TOPIC-N.truncated-MILLISECONDS-stray beside the log's directory.
std::string truncated_folder_of(const Log& log, TimestampMs now);
// Takes a name without a directory. Returns null for other names.
std::optional<TruncatedFolder> parse_truncated_folder(std::string_view name);

}  // namespace tributary::storage
