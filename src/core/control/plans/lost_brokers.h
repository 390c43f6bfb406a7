// Replaces brokers that are gone for good. A broker in the same rack that is empty, or was empty at some time
// since the loss, takes over all replicas. If there is none and balance.mode is heal, the other brokers of
// the rack share them. When the replicas have moved, the lost broker leaves the cluster. All `now_ms` are
// monotonic.
#pragma once
#include <map>
#include <string>

#include "plans/operation.h"

namespace tributary::control {

class BrokerSessions;

inline constexpr std::string_view kBalanceMode = "balance.mode", kHealingMode = "heal";

class LostBrokers {
 public:
  // A broker is lost when it has been gone for `delay_ms`. Never, if that is 0.
  explicit LostBrokers(int64_t delay_ms) : delay_ms_(delay_ms) {}

  struct Step {
    std::string note;  // for the log; it can come without records
    RecordList records;
  };
  // Returns the next change, which may have no records. It is about one broker, so that the next step sees
  // it.
  Step next(const OperationContext& context, const BrokerSessions& sessions, int64_t now_ms);
  // When next() may have something to do.
  int64_t wake_time() const { return gone_.empty() ? INT64_MAX : next_ms_; }

 private:
  struct Gone {
    int64_t since_ms = 0;
    int64_t heal_ms = 0;        // when to try again
    std::string obstacle = {};  // the last one that was logged
  };

  static Step replace(const OperationContext& context, const BrokerImage& lost, Gone& gone, int64_t now_ms);
  void find_gone(const Image& image, const BrokerSessions& sessions, int64_t now_ms);

  int64_t delay_ms_;
  int64_t next_ms_ = 0;
  Offset spares_offset_ = -1;  // of the last image in which all spare brokers were marked
  std::map<NodeId, Gone> gone_;
};

// Returns true if an empty broker has taken this one's address. That is how a node without node.id comes back
// with a new disk.
bool has_lost_its_disk(const Image& image, const BrokerImage& broker);

}  // namespace tributary::control
