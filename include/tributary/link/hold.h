// A cluster that starts empty under an id that the archive knows has lost its records. Until an operator has
// chosen between recovering and starting anew, it is held: its links copy nothing, other clusters' links read
// nothing from it, and it writes nothing to the archive.
#pragma once
#include <string_view>

namespace tributary::link {

// In the cluster's dynamic configuration: it is not held, and never will be.
inline constexpr std::string_view kNoHoldKey = "tributary.hold.ended";
// Among the defaults of all brokers, for a client that names it: why the cluster is held, or an empty text.
inline constexpr std::string_view kHoldKey = "tributary.hold";
// Its reason begins so until the broker knows whether there is a hold.
inline constexpr std::string_view kUndecided = "waiting for ";
// Topics that a recovery needs for a while. Links and the archive leave them out.
inline constexpr std::string_view kSideTopicPrefix = "__tributary_";

}  // namespace tributary::link
