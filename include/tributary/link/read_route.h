// Chooses the source's broker from which a partition is read. This is the leader. If the link has a rack, the
// leader may name a replica in that rack (KIP-392), which is then read until it fails; every five minutes the
// leader is asked again. After a failure, and while a promotion needs to know what the source has, the leader
// is read without telling it the rack. `now_ms` is from a monotonic clock.
#pragma once
#include <cstdint>

#include "tributary/base/ids.h"

namespace tributary::link {

struct ReadRoute {
  NodeId broker = kNoNode;
  bool tells_rack = false;  // so that the leader may name a replica there
  bool operator==(const ReadRoute&) const = default;
};

class ReadRouter {
 public:
  ReadRouter() = default;
  ReadRouter(NodeId leader, bool has_rack, int64_t now_ms)
      : leader_(leader), has_rack_(has_rack), route_{leader, has_rack}, since_ms_(now_ms) {}

  const ReadRoute& route() const { return route_; }

  // `preferred` is the replica that the leader names, or kNoNode.
  void on_answer(NodeId preferred, int64_t now_ms);
  // The replica has failed, or the next request is one that only a leader can answer.
  void back_to_leader(int64_t now_ms);

 private:
  void take(const ReadRoute& route, int64_t now_ms);

  NodeId leader_ = kNoNode;
  bool has_rack_ = false;
  ReadRoute route_;
  int64_t since_ms_ = 0;
};

}  // namespace tributary::link
