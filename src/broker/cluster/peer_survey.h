// While no controller answers, asks the other brokers what has become of this one. Either there is no
// controller at all, and this broker still leads. Or only this broker is cut off, and others have taken over.
// The shards get the result as a replica::Standing. Control thread.
#pragma once
#include <map>

#include "cluster/cluster_member.h"
#include "cluster/cluster_service.h"
#include "tributary/base/countdown.h"
#include "tributary/net/timer.h"
#include "tributary/replica/standing.h"

namespace tributary::broker {

class PeerSurvey {
 public:
  // Both must outlive this object.
  PeerSurvey(ClusterService& cluster, ClusterMember& member)
      : cluster_(cluster), member_(member), timer_(cluster.node.control) {}

  void start() { look(); }  // the shards have an image
  void close();

  // Calls `then` when all brokers have been asked anew, and the result is on its way to the shards.
  void when_renewed(std::function<void()> then);

  // Passes a client's request to a broker that knows the new leaders. `done` gets null if there is none, or
  // if it does not answer.
  template <typename Response, typename Request>
  void relay(const Request& request, int16_t version, std::function<void(const Response*)> done) {
    const auto informed = peers_.find(survey_.informed());
    if (informed == peers_.end()) return done(nullptr);
    informed->second.relay->call(informed->second.address, request, kRelayTimeoutMs, std::move(done), version,
                                 version);
  }

 private:
  static constexpr int64_t kRelayTimeoutMs = 1000;
  struct Peer {
    Endpoint address;
    std::shared_ptr<net::PeerChannel> survey, relay;
  };

  void look();
  bool has_controller() const;
  void forget_peers();
  void begin_round();
  void ask_offset(NodeId id);
  void ask_brokers(NodeId id, Offset offset);
  void end_question(NodeId id, bool answered);
  void end_round();
  void publish();
  void report(const replica::Standing& standing);

  ClusterService& cluster_;
  Node& node_ = cluster_.node;
  ClusterMember& member_;
  net::Timer timer_;
  std::map<NodeId, Peer> peers_;
  Countdown questions_;  // of this round
  std::vector<std::function<void()>> in_round_, for_next_round_;
  replica::Survey survey_;
  bool closed_ = false;
};

}  // namespace tributary::broker
