// Decides which server to ask: the leader once it is known, otherwise one after another of the servers that
// may know it. It also decides how long to wait after a failure. The epoch never goes back. Reads no clock.
#pragma once
#include <optional>
#include <string>
#include <vector>

#include "tributary/base/random.h"
#include "tributary/quorum/quorum.h"
#include "tributary/wire/unknown_tags.h"

namespace tributary::quorum {

// What a response of a controller says about the leader. Several kinds of response have these fields.
template <typename Said>
LeaderAndEpoch leader_of(const Said& said) {
  return {NodeId{said.leader_id}, LeaderEpoch{said.leader_epoch}};
}
template <typename Response, typename Said>
std::optional<Endpoint> endpoint_in(const Response& response, const Said& said) {
  for (const auto& node : response.node_endpoints) {
    if (node.node_id == said.leader_id)
      return Endpoint{{}, std::string(node.host), static_cast<uint16_t>(node.port)};
  }
  return std::nullopt;
}

// Returns null if there is none on this listener.
std::optional<Endpoint> endpoint_on(const std::string& listener, const std::vector<Endpoint>& endpoints);

// Says that a server refuses this node because of its cluster id. `tags` are those of its response.
std::string other_cluster_at(const Endpoint& server, const wire::UnknownTags& tags,
                             const std::string& own_cluster);

class LeaderSearch {
 public:
  LeaderSearch(std::vector<Endpoint> bootstrap, std::string listener, LeaderEpoch epoch, Random& random)
      : bootstrap_(std::move(bootstrap)), listener_(std::move(listener)), epoch_(epoch), random_(random) {}

  LeaderAndEpoch leader() const { return {leader_, epoch_}; }
  const std::optional<Endpoint>& leader_endpoint() const { return endpoint_; }
  void set_bootstrap(std::vector<Endpoint> servers) { bootstrap_ = std::move(servers); }
  // Takes the voters from the log. They are more servers to ask, and they have the leader's address if a
  // response leaves it out.
  void set_voters(const std::vector<Voter>& voters) { voters_ = voters; }

  // Takes what a response says about the leader. Returns true if it is new; the leader can be asked at once.
  bool learn(LeaderAndEpoch said, const std::optional<Endpoint>& at);
  void forget_leader();

  bool has_servers() const { return endpoint_ || !bootstrap_.empty() || !voters_.empty(); }
  const Endpoint& target();
  const Endpoint& asked() const { return asked_; }  // the last target
  // After some failures the leader's address is looked for again: it may have moved.
  void failed(int64_t now_ms);
  // The server that was asked last has served the request, so it is the leader.
  void succeeded();
  int64_t wake_time() const { return not_before_; }

 private:
  std::optional<Endpoint> endpoint_of(NodeId node) const;

  std::vector<Endpoint> bootstrap_;
  std::string listener_;
  std::vector<Voter> voters_;
  NodeId leader_ = kNoNode;
  LeaderEpoch epoch_;
  std::optional<Endpoint> endpoint_;
  Endpoint asked_;
  size_t next_server_ = 0;
  int failures_ = 0;
  int64_t not_before_ = 0;
  Random& random_;
};

}  // namespace tributary::quorum
