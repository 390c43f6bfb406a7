// The base of reports that this node sends to the active controller on its own initiative. It sends one
// request at a time, with everything that has accumulated, and retries until the controller has received it.
// Control thread.
#pragma once
#include <chrono>
#include <memory>
#include <string>
#include "tributary/net/timer.h"

#include "cluster/cluster_member.h"
#include "cluster/cluster_service.h"

namespace tributary::broker {

class ControllerReports {
 public:
  virtual ~ControllerReports() = default;
  // Another node has become the active controller, and the previous one may never respond.
  void follow_controller();
  void close();

 protected:
  // Both must outlive this object.
  ControllerReports(ClusterService& cluster, ClusterMember& member, std::string client_id,
                    std::chrono::milliseconds retry_after);

  virtual bool empty() const = 0;
  // Sends everything that waits; finished() follows.
  virtual void send(net::PeerChannel& channel, const Endpoint& controller) = 0;
  // To be called when there may be something to send.
  void pump();
  enum class Next { kAtOnce, kLater };
  void finished(Next next);
  bool closed() const { return closed_; }

  ClusterService& cluster_;
  Node& node_ = cluster_.node;
  ClusterMember& member_;

 private:
  void later();

  const std::chrono::milliseconds retry_after_;
  std::shared_ptr<net::PeerChannel> channel_;
  net::Timer retry_;
  bool asking_ = false;
  bool resting_ = false;
  bool closed_ = false;
};

}  // namespace tributary::broker
