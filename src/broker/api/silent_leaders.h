// Tells producers that a leader's machine has gone silent. Their connections to it stay open, so they would
// ask for the new leaders only when a request times out. The protocol has no message for this; but a batch
// that is refused with NOT_LEADER_OR_FOLLOWER makes every producer ask, and send it again.
//
// Idempotent producers are left alone: Java's cannot write past the batches that the silent broker has.
#pragma once
#include "shard/node.h"
#include "shard/request.h"
#include "tributary/wire/messages/produce.h"

namespace tributary::broker {

// Leaves a notice on all open connections if a leader is fenced and its address does not answer. Control
// thread.
class SilentLeaders {
 public:
  explicit SilentLeaders(Node& node) : node_(node) {}
  void follow(const control::ImagePtr& image);

 private:
  struct Notice;
  friend bool take_leader_notice(Request& request, const wire::ProduceRequest& message);

  void announce(NodeId lost, const control::Image& before);

  Node& node_;
  control::ImagePtr image_;
  std::shared_ptr<const Notice> notice_;
};

// For a connection with a notice. Returns true, once, if all batches of this request have to be refused.
// Some producers repeat the whole request if one of its batches fails, so none may be written.
bool take_leader_notice(Request& request, const wire::ProduceRequest& message);

}  // namespace tributary::broker
