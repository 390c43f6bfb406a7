// The tagged fields of our own with which a client asks for the archive. Apache Kafka ignores them. The other
// own tags are in control/own_tag.h.
#pragma once
#include <cstdint>

namespace tributary::wire {

// In Fetch and ListOffsets, without a value: the client wants all that the archive has, whatever the topic's
// retention.
inline constexpr uint32_t kWholeArchiveTag = 10'010;
// In AlterUserScramCredentials, with the id of a cluster: the named users get the credentials that this
// cluster has archived.
inline constexpr uint32_t kArchivedUsersTag = 10'011;

}  // namespace tributary::wire
