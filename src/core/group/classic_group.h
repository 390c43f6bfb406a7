// The members, generation and state of a classic consumer group. Keeps related data consistent: leader and
// members, counts and waiting requests, names and protocols. It sends no responses and sets no timers;
// Membership (membership.h) does that and decides what happens next. Owned by one group of the coordinator;
// one thread.
#pragma once
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>

#include "member.h"
#include "protocols.h"
#include "tributary/group/stored_group.h"
#include "tributary/wire/error_code.h"

namespace tributary::group {

enum class GroupState : uint8_t { kEmpty, kPreparingRebalance, kCompletingRebalance, kStable };
std::string_view state_name(GroupState state);  // Kafka's names

class ClassicGroup {
 public:
  using Members = std::map<std::string_view, std::unique_ptr<Member>>;  // keys are the members' ids

  explicit ClassicGroup(TimestampMs now) : state_timestamp_(now) {}
  // Restores a group from the log: Stable if it has members, otherwise Empty.
  explicit ClassicGroup(StoredMetadata&& stored);

  GroupState state() const { return state_; }
  GroupState previous_state() const { return previous_state_; }
  TimestampMs state_timestamp() const { return state_timestamp_; }
  int32_t generation() const { return generation_; }
  const std::optional<std::string>& protocol_type() const { return protocol_type_; }
  const std::optional<std::string>& protocol() const { return protocol_; }
  const Member* leader() const { return leader_; }
  const Members& members() const { return members_; }
  std::map<std::string, Session, std::less<>>& pending() { return pending_; }
  const std::map<std::string, Session, std::less<>>& pending() const { return pending_; }

  Member* find(std::string_view id) const;
  Member* find_static(std::string_view instance_id) const;
  // Checks whether a request may act for this member. Returns kNone, FENCED_INSTANCE_ID or UNKNOWN_MEMBER_ID.
  wire::ErrorCode validate(std::string_view id, const std::optional<std::string_view>& instance_id) const;
  // Returns whether a member with these protocols can join the current members.
  bool supports(std::string_view protocol_type, const OfferedProtocols& protocols) const;

  // If the member has an instance id, no other member may have it.
  Member& add(std::unique_ptr<Member> member, std::string_view protocol_type);
  // The caller must answer the member's waiting requests.
  std::unique_ptr<Member> remove(Member& member);
  void rename(Member& member, std::string id);
  void set_protocols(Member& member, Protocols protocols);

  // Returns the reply of an earlier JoinGroup that was still waiting, if there is one.
  Reply<wire::JoinGroupResponse> park_join(Member& member, Reply<wire::JoinGroupResponse> reply,
                                           int16_t version);
  Reply<wire::JoinGroupResponse> take_join(Member& member);
  size_t awaiting_join() const { return awaiting_join_; }
  bool all_joined() const { return awaiting_join_ == members_.size() && pending_.empty(); }
  // Keeps the leader if it has rejoined, or else chooses a member that has. Returns false if no member has,
  // or if there was no leader.
  bool elect_joined_leader();

  void owe_sync(Member& member, bool owes);
  size_t owing_sync() const { return owing_sync_; }

  void transition(GroupState state, TimestampMs now);
  // Starts the next generation: CompletingRebalance, or Empty if there are no members.
  void next_generation(TimestampMs now);
  // Returns the protocol that most members prefer among those that all of them support. There must be
  // members.
  std::string_view select_protocol() const;

  int32_t max_rebalance_timeout_ms() const;
  bool is_consumer() const { return protocol_type_ == "consumer"; }
  // Returns the topics that the consumers of this generation subscribe to, or null if they cannot be
  // determined.
  std::optional<std::set<std::string, std::less<>>> subscribed_topics() const;

  StoredMetadata to_stored() const;

 private:
  GroupState state_ = GroupState::kEmpty;
  GroupState previous_state_ = GroupState::kEmpty;
  TimestampMs state_timestamp_;
  int32_t generation_ = 0;
  std::optional<std::string> protocol_type_;
  std::optional<std::string> protocol_;
  Members members_;
  std::map<std::string_view, Member*> statics_;  // by instance id
  std::map<std::string, Session, std::less<>> pending_;
  ProtocolCounts protocol_counts_;
  Member* leader_ = nullptr;
  size_t awaiting_join_ = 0;
  size_t owing_sync_ = 0;
};

}  // namespace tributary::group
