// A cluster is held while it may not be the one that has the records of its id. Its links then copy nothing,
// other clusters' links read nothing from it, and it writes nothing to the archive. There are three causes:
//
// - It has started empty under an id that the archive knows.
// - A recovery has begun in it.
// - Another cluster has replaced it (archive/incarnation.h).
//
// Only an operator ends a hold, by a recovery or with `tributary archive resume`.
#pragma once
#include <string_view>

namespace tributary::link {

// Among the defaults of all brokers, for a client that names it: why the cluster is held, or an empty text.
inline constexpr std::string_view kHoldKey = "tributary.hold";
// Its reason begins so until the broker knows whether there is a hold.
inline constexpr std::string_view kUndecided = "waiting for ";

// The next five are in the cluster's dynamic configuration. This one says that it has not started empty, or
// that an operator has dealt with that.
inline constexpr std::string_view kNoHoldKey = "tributary.hold.ended";
// A recovery holds the cluster. The value is the id of the lost cluster.
inline constexpr std::string_view kOrderedHoldKey = "tributary.hold.ordered";
// The name of this cluster's incarnation. Without it, the name is kFirstIncarnation.
inline constexpr std::string_view kIncarnationKey = "tributary.hold.incarnation";
// What the last recovery has found, for the command that repeats it.
inline constexpr std::string_view kRecoveredKey = "tributary.hold.recovered";
// With the name of a link: the id of its source, and the highest incarnation that it has seen there.
inline constexpr std::string_view kSeenIncarnationPrefix = "tributary.hold.seen.";

inline constexpr std::string_view kFirstIncarnation = "0";

// Topics that a recovery needs for a while. Links and the archive leave them out.
inline constexpr std::string_view kSideTopicPrefix = "__tributary_";

}  // namespace tributary::link
