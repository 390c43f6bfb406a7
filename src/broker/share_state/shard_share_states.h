// The share coordinators of one shard, and the way from this shard to any share coordinator. Runs on the
// shard's thread.
#pragma once
#include "tributary/share/state.h"

namespace tributary::broker {

class ShardShareStates {
 public:
  // Asks the key's coordinator, on whichever broker, and creates __share_group_state if necessary. It tries
  // again after retriable errors, for share.coordinator.write.timeout.ms. `done` runs once on this shard,
  // never within the call; if the shard stops first, it is destroyed without a call. Commands that are under
  // way together may arrive in any order.
  void send(share::Command command, share::Done done);
};

}  // namespace tributary::broker
