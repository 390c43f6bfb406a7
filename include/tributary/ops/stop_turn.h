// Lets brokers that were told to stop take turns, so that clients can go on writing.
//
// A broker shows the others what it intends, as a problem of its node, and then looks at what they intend. So
// of two that want to stop, at least one sees the other. The one with the higher id gives way.
#pragma once
#include <string>
#include <string_view>

#include "tributary/client/cluster.h"

namespace tributary::ops {

inline constexpr std::string_view kStopsNext = "stopping";
inline constexpr std::string_view kWaitsToStop = "waits_to_stop";

struct StopTurn {
  enum class Step {
    kWait,   // show kWaitsToStop, and ask again
    kClaim,  // show kStopsNext, and ask again
    kStop,
  };
  Step step = Step::kWait;
  std::string reason = {};     // of kWait
  bool reaches_itself = true;  // at the address that it advertises
};

// Asks all nodes, which takes up to ten seconds.
StopTurn ask_stop_turn(client::ClusterOptions cluster, int32_t broker);

}  // namespace tributary::ops
