// The inside of Broker: broker.cc starts and stops it, and broker_status.cc answers the admin port.
#pragma once
#include <thread>
#include "admin_access.h"
#include "api/services.h"
#include "api/silent_leaders.h"
#include "cluster/catch_up.h"
#include "cluster/node_listeners.h"

namespace tributary::broker {

struct Broker::Impl {
  explicit Impl(const BrokerOptions& given);

  Status open_node();
  Status open_services();
  Status start_services(const control::ImagePtr& image);
  Status begin_serving();
  void follow(const control::ImagePtr& image);
  void take_over(const config::Values& loaded);
  void stop_control(bool served);
  Status close_logs(bool served);

  const BrokerOptions options;
  const config::Values& values = *options.values;  // as at the start
  Random random = Random::from_system();
  Services services{options};
  Node& node = services.node;
  AdminAccess admin_access{*node.access_control};
  CatchUp catch_up{services.cluster};
  SilentLeaders silent_leaders{node};
  NodeDirectories directories;
  NodeListeners listeners{node, values, services.security};
  std::thread control_thread;
  bool stopped = false;
};

}  // namespace tributary::broker
