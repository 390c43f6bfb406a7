// Takes mirrors through the steps of a promotion (link/promotion.h), for the links that this broker
// coordinates, and topics through those of a recovery (link/recovery_order.h). Asks the leaders of their
// partitions for their progress, and writes the next step. Does nothing if there are no such topics. Control
// thread.
#pragma once
#include <memory>

#include "links/leader_poll.h"
#include "links/link_coordinator.h"
#include "links/link_report.h"
#include "links/link_service.h"
#include "tributary/link/recovery_order.h"

namespace tributary::broker {

class Promotions {
 public:
  explicit Promotions(LinkService& service);

  // This cluster's metadata has a new revision.
  void follow(control::ImagePtr image, std::shared_ptr<const link::MirrorTopics> mirrors);
  // Adds what the topics of a recovery wait for. Only the broker that coordinates it knows that.
  void report_recovery(LinkReport& report) const;

 private:
  link::PromotionView here() const { return {*mirrors_, *image_, node_.node_id}; }
  std::set<NodeId> leaders() const;
  void take(const reports::Parts& parts);

  Node& node_;
  control::ImagePtr image_;
  std::shared_ptr<const link::MirrorTopics> mirrors_;
  LinkCoordinator writer_, recovery_writer_;
  bool any_ = false;                                   // there are mirrors in such a step, of any link
  std::map<std::string, std::string> waits_, faults_;  // of the topics of a recovery
  LeaderPoll poll_;
};

}  // namespace tributary::broker
