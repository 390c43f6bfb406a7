#include "cluster/controller_reports.h"

namespace tributary::broker {

ControllerReports::ControllerReports(ClusterService& cluster, ClusterMember& member, std::string client_id,
                                     std::chrono::milliseconds retry_after)
    : cluster_(cluster),
      member_(member),
      retry_after_(retry_after),
      channel_(member.make_channel(std::move(client_id))),
      retry_(cluster.node.control) {}

void ControllerReports::close() {
  closed_ = true;
  retry_.cancel();
  channel_->close();
}

void ControllerReports::follow_controller() {
  if (asking_) channel_->abandon("another node has become the controller");
}

void ControllerReports::pump() {
  node_.control.assert_owner();
  if (closed_ || asking_ || resting_ || empty()) return;
  const auto controller = member_.controller();
  if (!controller || member_.life().epoch() < 0) return later();
  asking_ = true;
  send(*channel_, *controller);
}

void ControllerReports::finished(Next next) {
  node_.control.assert_owner();
  asking_ = false;
  next == Next::kAtOnce ? pump() : later();
}

void ControllerReports::later() {
  resting_ = true;
  retry_.after(retry_after_, [this] {
    resting_ = false;
    pump();
  });
}

}  // namespace tributary::broker
