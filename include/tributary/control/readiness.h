// Decides from the metadata whether a broker has caught up since its start. Until then no other broker should
// stop: a partition with two replicas out of sync may refuse writes with acks=all. Pure functions.
#pragma once
#include "tributary/control/image.h"

namespace tributary::control {

// A replica that is being added does not count.
bool has_own_replica(const Image& image, NodeId self);
// True if the broker has no replicas, and no address of its own: it may have been started in another's place.
bool may_stand_in(const Image& image, NodeId self);
// Returns a broker whose replicas `self` may be meant to take over, and does not have yet; or kNoNode. One
// that had the address of `self` comes first.
NodeId broker_to_replace(const Image& image, NodeId self);
// Returns why the replicas on `self` are not ready after it has waited so long, or an empty text.
std::string missing_replicas(const Image& image, NodeId self, bool is_controller, int64_t waited_ms);

}  // namespace tributary::control
