// Parses the metadata and the assignments of members of classic consumer groups: Kafka's consumer protocol,
// versions 0 to 3. Later versions are read as 3, as Kafka's clients do. Other people's clients write these
// bytes, so they may be malformed. The functions are pure.
#pragma once
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "tributary/base/bytes.h"

namespace tributary::ops {

struct TopicPartitions {
  std::string topic;
  std::vector<int32_t> partitions;

  bool operator==(const TopicPartitions&) const = default;
};

struct Subscription {
  std::vector<std::string> topics;
  std::vector<TopicPartitions> owned;
  std::optional<std::string> rack;
};

// Returns nothing if the bytes do not follow the protocol, and no partitions for an empty assignment.
std::optional<std::vector<TopicPartitions>> decode_assignment(ByteView bytes);
std::optional<Subscription> decode_subscription(ByteView bytes);

}  // namespace tributary::ops
