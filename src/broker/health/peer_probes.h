// Makes new connections to the other nodes, with TLS and the login, and asks whether they would serve this
// one. Open connections show nothing of that: they outlast certificates and passwords. Control thread.
#pragma once
#include <functional>
#include <map>
#include <memory>

#include "cluster/cluster_service.h"
#include "health/probe_messages.h"
#include "tributary/wire/messages/api_versions.h"

namespace tributary::broker {

// How a node connects to one kind of peer.
struct PeerRoute {
  std::string listener;
  client::Security security;
  std::string chain = {}, host = {};  // see ProbeQuestion
};

struct PeerRoutes {
  std::optional<PeerRoute> to_brokers, to_controllers;
  std::vector<Endpoint> seeds;  // where a node that knows no voters looks for the controllers
};

// A node with both roles is two peers.
struct PeerId {
  bool is_broker = false;
  NodeId node = kNoNode;  // negative for a seed, of which only the address is known

  bool is_seed() const { return raw(node) < 0; }
  std::string_view role() const { return is_broker ? "broker" : "controller"; }
  auto operator<=>(const PeerId&) const = default;
};

struct ProbedPeer {
  enum class Outcome : uint8_t { kUntried, kAdmitted, kRefused, kUnanswered };

  Endpoint address;  // without a host if the peer lacks the listener
  Outcome outcome = Outcome::kUntried;
  std::string cause = {};  // if it was not admitted
  bool failed_authentication = false;
  ProbeAnswer answer = {};
  int64_t tried_ms = 0;
  int64_t took_ms = 0;
  bool is_due = true;
  bool wants_probe = true;                         // see ProbeQuestion
  std::shared_ptr<net::PeerChannel> channel = {};  // while a probe is under way

  bool is_settled() const { return !is_due && !channel; }
};

class PeerProbes : public std::enable_shared_from_this<PeerProbes> {
 public:
  // `on_outcome` is called after each probe.
  PeerProbes(ClusterService& cluster, PeerRoutes routes, bool is_rehearsal, std::function<void()> on_outcome);

  // The voters, and on a broker also the brokers that are not fenced.
  const std::map<PeerId, ProbedPeer>& peers() const { return peers_; }
  bool is_settled() const;

  // Takes the peers from the metadata. New ones are due.
  void follow_cluster();
  void make_all_due();  // and has them try this node
  void make_due(const std::function<bool(PeerId, const ProbedPeer&)>& is_meant);
  void make_oldest_due(size_t count);  // of those that do not rest
  // A slow probe shows a busy machine, which more logins would slow down further. So if the peer has admitted
  // this node, the outcome holds for a while.
  bool rests(const ProbedPeer& peer) const;
  // Begins the probes that are due, a few at a time.
  void run();

 private:
  std::map<PeerId, Endpoint> find_peers() const;
  void begin(PeerId id, ProbedPeer& peer);
  void take(PeerId id, const net::PeerChannel& channel, const wire::ApiVersionsResponse* response);

  ClusterService& cluster_;
  Node& node_ = cluster_.node;
  const PeerRoutes routes_;
  const bool is_rehearsal_;
  const std::function<void()> on_outcome_;
  std::map<PeerId, ProbedPeer> peers_;
};

}  // namespace tributary::broker
