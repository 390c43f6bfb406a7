// A member of a consumer, share or streams group. Each of its three parts is one record in the log.
#pragma once
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "modern/slots.h"

namespace tributary::group {

inline constexpr int32_t kJoinEpoch = 0;
inline constexpr int32_t kLeaveEpoch = -1;
inline constexpr int32_t kAwayEpoch = -2;  // a static member leaves, and will come back
inline constexpr int64_t kNoDeadline = INT64_MAX;

using Names = std::vector<std::string>;  // sorted, without duplicates

struct ClassicTerms {
  int32_t session_timeout_ms = 0;
  std::vector<std::pair<std::string, std::string>> protocols;  // names and metadata; at least one
  bool operator==(const ClassicTerms&) const = default;
};

// What the member has said about itself.
struct Profile {
  std::optional<std::string> instance_id;
  std::optional<std::string> rack_id;
  std::string client_id;
  std::string client_host;
  int32_t rebalance_timeout_ms = -1;

  Names topics;  // in consumer groups and share groups

  // In consumer groups.
  std::string regex;
  std::optional<std::string> assignor;
  std::optional<ClassicTerms> classic;  // if it still uses JoinGroup

  // In streams groups.
  int32_t topology_epoch = -1;
  std::string process_id;
  std::optional<std::pair<std::string, uint16_t>> endpoint;
  std::map<std::string, std::string> tags;

  bool operator==(const Profile&) const = default;
};

// The numbers are those in the records of consumer groups.
enum class MemberState : int8_t {
  kStable = 0,
  kUnrevoked = 1,   // it has to give up slots before it gets the next epoch
  kUnreleased = 2,  // it waits until others have given up slots
};

// How far the member has come on its way to its target.
struct Progress {
  int32_t epoch = kJoinEpoch;
  int32_t previous_epoch = -1;
  MemberState state = MemberState::kStable;
  Slots assigned{};
  Slots revoking{};
  bool operator==(const Progress&) const = default;
};

struct ModernMember {
  std::string id;
  // Change these only through the group, which indexes and writes them.
  Profile profile;
  Slots target;
  Progress progress;

  // Of the state of its tasks, as a member of a streams group has last reported them. They are in no record.
  std::map<Slot, int64_t> task_offsets, task_end_offsets;

  int32_t awaited_epoch = 0;  // the last group epoch that it caused
  int64_t session_deadline_ms = kNoDeadline;
  int64_t rebalance_deadline_ms = kNoDeadline;  // to revoke; for a classic member, to join or sync
};

}  // namespace tributary::group
