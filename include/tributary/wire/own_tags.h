// The tagged fields that this program adds to some of Kafka's messages and records. Apache Kafka ignores
// them.
#pragma once
#include <algorithm>
#include <optional>

#include "tributary/wire/unknown_tags.h"

namespace tributary::wire {

// Its meaning depends on the message or record.
inline constexpr uint32_t kOwnTag = 10'000;
inline constexpr uint32_t kInodesTag = 10'001;  // in heartbeats
// In Fetch and ListOffsets, without a value: the client wants all that the archive has, whatever the topic's
// retention.
inline constexpr uint32_t kWholeArchiveTag = 10'010;
// In AlterUserScramCredentials, with the id of a cluster: the named users get the credentials that this
// cluster has archived.
inline constexpr uint32_t kArchivedUsersTag = 10'011;
// In the quorum's responses with INCONSISTENT_CLUSTER_ID: the id of the server's cluster.
inline constexpr uint32_t kClusterIdTag = 10'020;
// In heartbeats: the ids of the log directories whose disks are full, one after the other.
inline constexpr uint32_t kFullDirectoriesTag = 10'060;
// For a partition in AlterPartition, without a value: the leader would rather leave the ISR itself than
// remove the others.
inline constexpr uint32_t kHandOverTag = 10'061;
// For a partition in a follower's Fetch, without a value: its disk had no space for the last records.
inline constexpr uint32_t kLacksSpaceTag = 10'062;

inline std::optional<ByteView> find_own_tag(const UnknownTags& tags, uint32_t tag = kOwnTag) {
  const auto all = tags.view();
  const auto own = std::ranges::find(all, tag, &UnknownTag::tag);
  return own == all.end() ? std::nullopt : std::optional(own->value);
}

}  // namespace tributary::wire
