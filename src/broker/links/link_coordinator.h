// Requests the changes that a link's plan needs from the controller: it records and creates mirrored topics,
// adds partitions, and copies the source's settings. Only on the broker that coordinates the link. Control
// thread.
#pragma once
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>
#include "tributary/net/timer.h"

#include "cluster/remote_controller.h"
#include "links/link_service.h"
#include "tributary/base/countdown.h"
#include "tributary/link/plan.h"
#include "tributary/net/while_alive.h"

namespace tributary::broker {

class LinkCoordinator {
 public:
  // `plan_again` is called if there was more to do while the controller was busy, and some time after it has
  // refused something.
  LinkCoordinator(LinkService& service, std::string link, std::function<void()> plan_again);

  // `image` is what the plan was made from. Returns false if the controller is still busy with the plan
  // before.
  bool carry_out(link::Plan plan, const control::Image& image);
  // Returns the topics here that the controller does not create or extend as the link needs, and why.
  std::map<std::string, std::string> refused() const;
  // Returns the topics whose settings the controller does not accept from the source, and why.
  const std::map<std::string, std::string>& refused_settings() const { return said_.settings; }

 private:
  struct Faults {
    std::map<std::string, std::string> topics;    // topics that were not created or extended
    std::map<std::string, std::string> settings;  // by topic
    std::string cluster;                          // why no topic can be created
  };
  struct Order;
  using OrderPtr = std::shared_ptr<Order>;

  void alter_configs(const OrderPtr& order, const control::Image& image);
  void make_topics(const OrderPtr& order);
  void make_partitions(const OrderPtr& order);
  void delete_topics(const OrderPtr& order);
  template <typename Response, typename Items>
  std::function<void(const Response*)> take(const OrderPtr& order, Items Response::* items);
  void note(const wire::IncrementalAlterConfigsResponse::AlterConfigsResourceResponse& result);
  void note(const wire::CreateTopicsResponse::CreatableTopicResult& result);
  void note(const wire::CreatePartitionsResponse::CreatePartitionsTopicResult& result);
  void note(const wire::DeleteTopicsResponse::DeletableTopicResult& result);
  void say_new_faults() const;
  void one_done();
  void rest(std::chrono::milliseconds time);

  RemoteController& controller_;
  const std::string link_;
  const std::function<void()> plan_again_;
  net::Timer rest_;
  Countdown outstanding_;  // requests; the back-off after a fault counts as one
  bool more_ = false;
  bool is_overtaken_ = false;     // the plan was made from settings that have changed since
  Faults faults_;                 // of the current order
  Faults said_;                   // of the previous order
  std::set<std::string> unmade_;  // topics that still have to be created
  net::WhileAlive while_alive_;
};

}  // namespace tributary::broker
