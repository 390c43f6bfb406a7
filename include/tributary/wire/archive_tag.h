// A tagged field of our own in Fetch and ListOffsets, without a value: the client wants all that the archive
// has, whatever the topic's retention. Apache Kafka ignores it. The other own tags are in control/own_tag.h.
#pragma once
#include <cstdint>

namespace tributary::wire {

inline constexpr uint32_t kWholeArchiveTag = 10'010;

}  // namespace tributary::wire
