// A tombstone in __consumer_offsets does not tell its reason. So when a topic is deleted, the coordinator
// repeats each of its offsets with this as metadata, right before the tombstone. A restore gives those back.
#pragma once
#include <string_view>

namespace tributary::wire {

inline constexpr std::string_view kOffsetOfDeletedTopic = "tributary.topic.deleted";

}  // namespace tributary::wire
