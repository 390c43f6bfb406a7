// What a broker that has lost its controller knows from the other brokers. It decides whether another broker
// may lead a partition that this one still seems to lead. It does no IO and reads no clock.
#pragma once
#include <map>
#include <vector>

#include "tributary/replica/in_sync_replicas.h"

namespace tributary::replica {

struct Standing {
  // The metadata up to this offset has fenced this broker, so that it leads nothing; -1: no broker says so.
  Offset fenced_at = -1;
  // These did not answer when they were last asked, and may still run.
  std::vector<NodeId> unheard;
  // Those of them that have not answered for some seconds.
  std::vector<NodeId> silent;
};

// Collects the answers of the other brokers.
class Survey {
 public:
  void note_answer(NodeId id, bool has_answered, int64_t now_ms);
  // The metadata of broker `id`, up to `offset`, has fenced this one. Returns true if that is news.
  bool note_fenced(NodeId id, Offset offset);
  // Its metadata is no newer than this broker's, or it does not say.
  void note_no_news(NodeId id);
  void forget(NodeId id) { unheard_since_ms_.erase(id); }

  NodeId informed() const { return informed_; }  // a broker that knows the new leaders, or kNoNode
  Standing standing(int64_t now_ms) const;

 private:
  std::map<NodeId, int64_t> unheard_since_ms_;
  Offset fenced_at_ = -1;
  NodeId informed_ = kNoNode;
};

// Returns whether the brokers in `unknown` could have elected one of them and committed records. That takes a
// replica that is in sync or eligible, and min.insync.replicas of them together.
bool could_take_over(const std::vector<NodeId>& unknown, const InSyncReplicas& replicas, int min_isr);

}  // namespace tributary::replica
