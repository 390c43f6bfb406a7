#include "replication/peer_check.h"

#include "replication/shard_replicas.h"
#include "shard/shard.h"
#include "tributary/base/assert.h"

namespace tributary::broker {

namespace {

PeerFetchOptions check_options(const Shard& shard, NodeId peer) {
  PeerFetchOptions options;
  options.role = fmt::format("checking the replicas on broker {}", raw(peer));
  options.client_id = fmt::format("broker-{}-check-{}", raw(shard.node().node_id), shard.index());
  options.asks_versions = true;
  return options;
}

}  // namespace

PeerCheck::PeerCheck(Shard& shard, NodeId peer, Done done)
    : PeerFetch(shard, check_options(shard, peer), shard.replicas().fetches()),
      peer_(peer),
      done_(std::move(done)) {}

void PeerCheck::begin(replica::Partition& partition, const replica::CopyCheck& check) {
  const Key key{partition.topic_id(), partition.name().partition};
  TRIBUTARY_ASSERT(!checks_.contains(key), "the earlier check would go on");
  add(key, partition.name().topic, partition, checks_.emplace(key, check).first->second);
}

void PeerCheck::cancel(const Key& key) {
  remove(key);
  checks_.erase(key);
}

Result<Endpoint> PeerCheck::where() const { return address_of_broker(peer_); }

void PeerCheck::act(const Key& key, replica::Partition& partition, const replica::FetchAction& action) {
  const Outcome outcome{action.offset, checks_.at(key).differs(), action.why};
  cancel(key);
  done_(partition, outcome);
}

}  // namespace tributary::broker
