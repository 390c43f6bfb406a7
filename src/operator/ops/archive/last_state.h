// What a recovery brings back besides that which `restore --all` does: the state of links, the configs of
// groups and of client metrics, and the deletion of declared things. It names what the archive cannot have.
#pragma once
#include "tributary/ops/recovery.h"

namespace tributary::ops {

struct LastState {
  const RecoverOptions& options;
  std::string cluster;  // the lost one's id
  Json items;           // as read_archived_settings() returns them
  std::vector<std::string> deleted_topics;

  bool is_whole() const;  // earlier versions archive less
};

// To be called before the topics are restored.
Status restore_last_state(Session& session, const LastState& state);
// Brokers create what their files declare, also what an operator had deleted in the lost cluster.
Status delete_revoked(Session& session, const LastState& state);

}  // namespace tributary::ops
