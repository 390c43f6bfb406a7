// Asks brokers of this cluster for one of their reports, one after the other. Control thread.
#pragma once
#include <deque>
#include <set>

#include "shard/node.h"
#include "tributary/control/image.h"
#include "tributary/net/peer_channel.h"
#include "tributary/net/timer.h"
#include "tributary/net/while_alive.h"
#include "tributary/reports/report.h"
#include "tributary/wire/messages/describe_configs.h"

namespace tributary::broker {

class LeaderPoll {
 public:
  struct Calls {
    std::function<std::set<NodeId>()> leaders;        // the poll rests while there are none
    std::function<void(const reports::Parts&)> take;  // what those have told that have answered
  };
  LeaderPoll(Node& node, std::string purpose, std::string_view report, Calls calls);
  ~LeaderPoll();

  // The metadata has a new revision that may concern the poll.
  void follow(control::ImagePtr image);
  void ask_soon();

 private:
  void ask();
  void ask_next();
  void take(const wire::DescribeConfigsResponse* answer);
  void finish();
  void ask_in(std::chrono::milliseconds wait);

  Node& node_;
  const std::string purpose_;
  const std::string_view report_;
  const Calls calls_;
  control::ImagePtr image_;
  // One for each leader, because a new connection costs a TLS handshake and a login.
  std::map<NodeId, std::shared_ptr<net::PeerChannel>> channels_;
  std::shared_ptr<net::PeerChannel> channel_;  // to the leader that was asked last
  net::Timer timer_;
  bool is_asking_ = false;
  bool has_news_ = false;       // since this round began
  std::string fault_;           // of the last leader that was asked
  std::deque<NodeId> leaders_;  // still to be asked
  std::string resource_;
  wire::DescribeConfigsRequest request_;
  reports::Parts parts_;
  std::chrono::milliseconds pause_{};  // before the next round; it grows while the metadata stays the same
  net::WhileAlive while_alive_;
};

}  // namespace tributary::broker
