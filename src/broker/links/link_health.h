// Shows in the health of the cluster which links have partitions that wait for an operator. Control thread.
#pragma once
#include "links/link_report.h"
#include "tributary/net/timer.h"
#include "tributary/net/while_alive.h"

namespace tributary::broker {

class LinkHealth {
 public:
  explicit LinkHealth(LinkService& service) : service_(service), timer_(service.node.control) {}

  void set_active(bool has_links);

 private:
  void check();
  void take(const LinksReport& report);

  LinkService& service_;
  net::Timer timer_;
  bool has_links_ = false, is_running_ = false;
  net::WhileAlive while_alive_;
};

}  // namespace tributary::broker
