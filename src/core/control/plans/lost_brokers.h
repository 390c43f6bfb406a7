// Replaces brokers that are gone for good. A broker in the same rack that is empty, or was empty at some time
// since the loss, takes over all replicas. When it has them, the lost broker leaves the cluster. All `now_ms`
// are monotonic.
#pragma once
#include <map>
#include <string>

#include "plans/operation.h"

namespace tributary::control {

class BrokerSessions;

class LostBrokers {
 public:
  // A broker is lost when it has been gone for `delay_ms`. Never, if that is 0.
  explicit LostBrokers(int64_t delay_ms) : delay_ms_(delay_ms) {}

  struct Step {
    std::string note;  // for the log
    RecordList records;
  };
  // Returns the next change, which may have no records. It is about one broker, so that the next step sees
  // it.
  Step next(const OperationContext& context, const BrokerSessions& sessions, int64_t now_ms);
  // When next() may have something to do.
  int64_t wake_time() const { return gone_since_ms_.empty() ? INT64_MAX : next_ms_; }

 private:
  void find_gone(const Image& image, const BrokerSessions& sessions, int64_t now_ms);

  int64_t delay_ms_;
  int64_t next_ms_ = 0;
  Offset spares_offset_ = -1;  // of the last image in which all spare brokers were marked
  std::map<NodeId, int64_t> gone_since_ms_;
};

// Returns true if an empty broker has taken this one's address. That is how a node without node.id comes back
// with a new disk.
bool has_lost_its_disk(const Image& image, const BrokerImage& broker);

}  // namespace tributary::control
