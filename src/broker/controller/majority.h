// Explains why the controllers elect no leader, from what their addresses answer. Does no IO.
#pragma once
#include <string>
#include <vector>

#include "tributary/quorum/quorum.h"

namespace tributary::broker {

// A controller of this cluster, or an empty node, that has answered.
struct PeerAnswer {
  Endpoint asked;
  quorum::Voter node;          // as it describes itself; an empty node may have no id yet
  bool has_short_log = false;  // it has lost records of the metadata log
  std::string lost_majority;   // its own explanation, if it has found the majority lost
};

inline bool is_same_address(const Endpoint& one, const Endpoint& other) {
  return one.host == other.host && one.port == other.port;
}

struct MajorityVerdict {
  bool is_lost = false;  // no election can succeed, even if all silent voters return
  std::string text;      // the cause and the next step
};

// `answers` include this node's own. A node that knows no voters repeats what others have found.
MajorityVerdict judge_majority(const std::vector<quorum::Voter>& voters,
                               const std::vector<PeerAnswer>& answers);

}  // namespace tributary::broker
