// The records that clients have written to a held cluster's topic are set aside in another topic, while the
// restored one takes its place (recovery_order.h).
#pragma once
#include <fmt/format.h>

#include <algorithm>
#include <string>
#include <string_view>

#include "tributary/base/crc32c.h"
#include "tributary/link/hold.h"

namespace tributary::link {

inline constexpr std::string_view kAsidePrefix = "__tributary_aside_";
static_assert(kAsidePrefix.starts_with(kSideTopicPrefix));

inline std::string aside_of(std::string_view topic) {
  constexpr size_t kLongestPart = 220;  // leaves room for the prefix and a checksum
  std::string name(kAsidePrefix);
  name.append(topic.substr(0, kLongestPart));
  if (topic.size() > kLongestPart) name.append(std::to_string(crc32c(as_bytes(topic))));
  return name;
}

// The replay link that copies the records there, and then back. Unlike other replays, it keeps the batches of
// idempotent producers unchanged, so that the restored topic can check their next sequence numbers.
inline std::string aside_link(std::string_view topic) {
  constexpr size_t kMostOfTopic = 75;
  std::string name(topic.substr(0, kMostOfTopic));
  std::ranges::replace(name, '.', '-');
  return fmt::format("aside-{}-{:08x}", name, crc32c(as_bytes(topic)));
}

}  // namespace tributary::link
