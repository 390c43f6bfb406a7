// Why a group is behind, in one sentence.
#pragma once
#include "tributary/ops/topics.h"

namespace tributary::ops {

struct LagReason {
  enum class Kind : uint8_t {
    kUnknown,
    kCaughtUp,
    kKeepsUp,
    kCatchingUp,
    kSteady,  // it stays behind by as much
    kSlow,
    kNoMembers,
    kRebalancing,
    kUnread,  // no member has the partition
    kNoCommits,
    kStuck,
    kHeld,  // by a transaction
    kLost,
    kDeadLettersBlocked,
  };
  struct Place {
    PartitionId partition;
    Offset offset = -1;      // of the first record that the group has not read
    TimestampMs since = -1;  // at least
  };

  Kind kind = Kind::kUnknown;
  std::string text;
  std::optional<Place> place = {};
  std::optional<std::string> transactional_id = {};
};

Json to_json(const LagReason& reason);

}  // namespace tributary::ops
