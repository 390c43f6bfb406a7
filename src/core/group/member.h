// A member of a classic group, and the session of a member or of a member id that has been handed out but not
// used yet. Owned by the group; one thread.
#pragma once
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "protocols.h"
#include "tributary/group/coordinator.h"

namespace tributary::group {

// The time at which a member is considered dead. Every request of the member extends it. This moves only the
// deadline, which the timer checks when it fires. Times are Environment::monotonic_ms.
struct Session {
  int64_t deadline_ms = 0;
  int64_t armed_for_ms = 0;
  std::unique_ptr<Timer> timer;
};

struct Member {
  std::string id;
  std::optional<std::string> instance_id;
  std::string client_id;
  std::string client_host;
  int32_t rebalance_timeout_ms = 0;
  int32_t session_timeout_ms = 0;
  Protocols protocols;
  std::vector<uint8_t> assignment;

  // The requests that wait for an answer. Change them only through the group, which counts them.
  Reply<wire::JoinGroupResponse> join_reply;
  Reply<wire::SyncGroupResponse> sync_reply;
  int16_t join_version = 0;

  // The member has not completed its first rebalance. Until then it is removed if its session expires, even
  // while it waits in a JoinGroup.
  bool is_new = false;
  // The member knows the current generation, but has not sent SyncGroup for it.
  bool owes_sync = false;
  Session session;

  bool awaits_join() const { return join_reply != nullptr; }
  bool awaits_sync() const { return sync_reply != nullptr; }
};

}  // namespace tributary::group
