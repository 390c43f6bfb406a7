// Takes mirrors through the steps of a promotion or a failback (link/promotion.h), for the links that this
// broker coordinates, and topics through those of a recovery (link/recovery_order.h). Asks the leaders of
// their partitions for their progress, and writes the next step. Does nothing if there are no such topics.
// Control thread.
#pragma once
#include <deque>
#include <memory>
#include "tributary/net/timer.h"

#include "links/link_coordinator.h"
#include "links/link_report.h"
#include "links/link_service.h"
#include "tributary/link/recovery_order.h"
#include "tributary/net/peer_channel.h"
#include "tributary/net/while_alive.h"
#include "tributary/wire/messages/describe_configs.h"

namespace tributary::broker {

class Promotions {
 public:
  explicit Promotions(LinkService& service);
  ~Promotions();

  // This cluster's metadata has a new revision.
  void follow(control::ImagePtr image, std::shared_ptr<const link::MirrorTopics> mirrors);
  // Adds what the topics of a recovery wait for. Only the broker that coordinates it knows that.
  void report_recovery(LinkReport& report) const;

 private:
  link::PromotionView here() const { return {*mirrors_, *image_, node_.node_id}; }
  std::set<NodeId> leaders() const;
  void ask();
  void ask_next();
  void take(const wire::DescribeConfigsResponse* answer);
  void finish();
  void ask_again();
  void ask_in(std::chrono::milliseconds wait);

  LinkService& service_;
  Node& node_ = service_.node;
  control::ImagePtr image_;
  std::shared_ptr<const link::MirrorTopics> mirrors_;
  LinkCoordinator writer_, recovery_writer_;
  // One for each leader, because a new connection costs a TLS handshake and a login.
  std::map<NodeId, std::shared_ptr<net::PeerChannel>> channels_;
  std::shared_ptr<net::PeerChannel> channel_;  // to the leader that was asked last
  net::Timer timer_;
  bool any_ = false;            // there are mirrors in such a step, of any link
  bool asking_ = false;         // or waiting to ask
  std::string fault_;           // of the last leader that was asked
  std::deque<NodeId> leaders_;  // still to be asked
  std::string resource_;
  wire::DescribeConfigsRequest request_;
  link::LeadersWords said_;
  link::LeadersEnds ends_;
  std::vector<link::LeaderReport> reports_;            // of this round
  std::map<std::string, std::string> waits_, faults_;  // of the topics of a recovery
  net::WhileAlive while_alive_;
};

}  // namespace tributary::broker
