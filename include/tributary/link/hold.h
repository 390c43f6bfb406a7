// A cluster is held while it may not be the one that has the records of its id. Its links then copy nothing,
// other clusters' links read nothing from it, and it writes nothing to the archive. There are three causes:
//
// - It has started empty under an id that the archive knows.
// - A recovery has begun in it.
// - Another cluster has replaced it (archive/incarnation.h).
//
// Only an operator ends a hold, by a recovery or with `tributary archive resume`.
#pragma once
#include <cstdint>
#include <string>
#include <string_view>

namespace tributary::link {

// Among the defaults of all brokers, for a client that names it: why the cluster is held, or an empty text.
inline constexpr std::string_view kHoldKey = "tributary.hold";
// Likewise: the HoldKind, as a number.
inline constexpr std::string_view kHoldKindKey = "tributary.hold.kind";

enum class HoldKind : uint8_t {
  kNone = 0,
  kUndecided = 1,  // the object store has not yet shown whether there is a hold
  kStartedEmpty = 2,
  kRecovering = 3,
  kReplaced = 4,
};

struct HoldState {
  HoldKind kind = HoldKind::kNone;
  std::string reason = {};
  bool operator==(const HoldState&) const = default;
};

// The next six are in the cluster's dynamic configuration. This one says that it has not started empty, or
// that an operator has dealt with that.
inline constexpr std::string_view kNoHoldKey = "tributary.hold.ended";
// The archives for which kNoHoldKey counts, as a list of checksums of their names. A cluster that was first
// started with a wrong bucket or prefix is held when it gets the right one. Without it, any archive counts.
inline constexpr std::string_view kCheckedArchivesKey = "tributary.hold.archives";
// A recovery holds the cluster. The value is the id of the lost cluster.
inline constexpr std::string_view kOrderedHoldKey = "tributary.hold.ordered";
// The name of this cluster's incarnation. Without it, the name is kFirstIncarnation.
inline constexpr std::string_view kIncarnationKey = "tributary.hold.incarnation";
// What the last recovery has found, for the command that repeats it.
inline constexpr std::string_view kRecoveredKey = "tributary.hold.recovered";
// With the name of a link: the id of its source, the highest incarnation that it has seen there, and the
// checked archives of that one.
inline constexpr std::string_view kSeenIncarnationPrefix = "tributary.hold.seen.";

inline constexpr std::string_view kFirstIncarnation = "0";

// Returns the list for kCheckedArchivesKey that has only the archive with this name.
std::string checked_archive(std::string_view name);
// Returns `list` with the archives of `more` at its end. It keeps only the last few.
std::string join_archives(std::string_view list, std::string_view more);
// Returns whether the two lists have an archive in common. An empty list matches any.
bool archives_match(std::string_view one, std::string_view other);

// Topics that a recovery needs for a while. Links and the archive leave them out.
inline constexpr std::string_view kSideTopicPrefix = "__tributary_";

}  // namespace tributary::link
