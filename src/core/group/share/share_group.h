// A share group of KIP-932. Its members may have the same partitions, so they move to their targets at once.
//
// A partition is assigned only when the share coordinator has a state for it. The group notes what it is
// about to ask of that coordinator, and returns the steps. The caller sends them when these records are
// visible, and brings back their outcomes. It must not begin other steps meanwhile. See ModernGroup.
#pragma once
#include <set>

#include "modern/modern_group.h"
#include "modern/topics.h"

namespace tributary::group {

struct StateStep {
  share::Command command;
  share::Outcome outcome = {};

  Slot slot() const { return {command.key.topic, command.key.partition}; }
  // A state with a later epoch than the group's was left by an earlier group of this name.
  bool has_found_state() const { return outcome.error == ErrorCode::kFencedStateEpoch; }
};
using StateSteps = std::vector<StateStep>;

class ShareGroup final : public ModernGroup {
 public:
  static constexpr GroupType kType = GroupType::kShare;
  using Request = wire::ShareGroupHeartbeatRequest;
  using Response = wire::ShareGroupHeartbeatResponse;
  using Described = DescribedShareGroup;

  explicit ShareGroup(const Context& context);

  static Checked<void> check(const CoordinatorConfig& config, int16_t version, const Request& request);
  Checked<Response> heartbeat(const RequestInfo& info, const Request& request);
  Described describe() const;
  ModernState state() const override {
    return members().empty() ? ModernState::kEmpty : ModernState::kStable;
  }
  bool reads(std::string_view topic) const override { return topics_.contains(topic); }

  // share_states.cc
  const Slots& initialized() const { return initialized_; }
  std::set<Uuid> topics_with_state() const;  // also those that may have some
  // Returns no steps unless members wait for partitions, and it is time to try.
  StateSteps begin_initialization();
  void end_initialization(const StateSteps& steps);
  StateSteps begin_reset(const std::map<Slot, Offset>& starts);
  void end_reset(const StateSteps& steps);
  StateSteps begin_deletion(const std::set<Uuid>& topics);
  void end_deletion(const StateSteps& steps);
  void forget_deleted_topics();

 private:
  static constexpr int32_t kRetryPauseMs = 1'000;

  // share_records.cc
  Value epoch_value() const override;
  Value profile_value(const Profile& profile) const override;
  Value target_value(const Slots& target) const override;
  Value progress_value(const Progress& progress) const override;
  bool restore_record(int16_t type, std::string_view name, wire::Reader& value) override;
  void restore_states(wire::Reader& value);
  void write_own_tombstones() override;
  void write_states();

  // share_group.cc
  void count(const Profile& profile, int change) override;
  void members_left() override { rehash(); }
  void emptied() override;
  std::vector<Slots> assign(std::span<ModernMember* const> members) const override;
  Uuid source_of(std::string_view topic) const override { return environment_.topic_id(topic); }
  Checked<ModernMember*> admit(const Request& request);
  bool update(ModernMember& member, const RequestInfo& info, const Request& request);
  bool rehash();
  bool review_states();
  bool advance(ModernMember& member, bool resubscribed);
  int32_t next_heartbeat_ms(const ModernMember& member) const;

  // share_states.cc
  void add_partitions_of(std::string_view topic, Slots& slots) const;
  Slots subscribed_partitions() const;
  void note_initialized(const Slots& slots);
  void drop_topics(const std::set<Uuid>& topics);

  Counts topics_;                // members that name each
  bool topics_changed_ = false;  // since the last hash

  Slots initializing_;  // none of them is initialized
  Slots initialized_;
  std::set<Uuid> deleting_;
  int32_t state_epoch_ = epoch_;        // no state has been given a later one
  bool needs_review_ = true;            // the topics or their states have changed
  bool lacks_states_ = false;           // at the last review
  std::optional<int64_t> retry_at_ms_;  // if the last initialization has failed
};

}  // namespace tributary::group
