// Where a member of a cluster gets the metadata log from: it follows the controllers (observer_source.h), or
// it is one of them (controller/quorum_node.h). Control thread.
#pragma once
#include <functional>
#include <optional>
#include <string>

#include "cluster/quorum_health.h"
#include "tributary/base/endpoint.h"
#include "tributary/control/metadata_follower.h"
#include "tributary/net/peer_channel.h"

namespace tributary::broker {

class MetadataSource {
 public:
  struct Events {
    // Records may have been committed, or another node may have become the active controller.
    std::function<void()> on_progress;
    // These get what went wrong and is being retried, for the log.
    std::function<void(const std::string&)> on_connection_fault;
    std::function<void(const std::string&)> on_log_fault;
    std::function<void(Status)> on_end;  // the source cannot go on
  };

  virtual ~MetadataSource() = default;
  void set_events(Events events) { events_ = std::move(events); }
  QuorumHealth& health() { return health_; }

  // Opens the directory. Nothing is replayed into an image that others see.
  virtual Status open() = 0;
  virtual void start() = 0;
  // Replays what is committed. The member publishes its images.
  virtual control::MetadataFollower& follower() = 0;
  virtual quorum::Quorum& quorum() = 0;
  // Returns where the active controller can be reached, or null while none is known.
  virtual std::optional<Endpoint> controller() const = 0;
  // Returns the controller of this process, if it has one.
  virtual std::optional<net::PeerChannel::LocalPeer> local_controller() { return std::nullopt; }
  // Returns true if the follower has everything that was committed as of the controller's last response.
  virtual bool caught_up() const = 0;
  virtual Status close() = 0;

 protected:
  Events events_;
  QuorumHealth health_;
};

}  // namespace tributary::broker
