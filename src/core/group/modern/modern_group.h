// What consumer groups (KIP-848), streams groups (KIP-1071) and share groups (KIP-932) have in common; Kafka
// calls such groups modern.
//
// A change of members or topics raises the group epoch. A later heartbeat computes a target assignment for
// that epoch. Each member then moves to its target by itself: it gives up what it loses, takes the epoch, and
// gets each new slot once its last holder has given it up.
//
// Every change also makes its record, which the caller takes and writes. A refused request changes nothing.
// The group sets no timers and sends nothing. One thread.
#pragma once
#include <memory>
#include <span>
#include <unordered_map>

#include "modern/modern_member.h"
#include "modern/refusal.h"
#include "tributary/group/coordinator.h"
#include "tributary/group/metadata_hash.h"

namespace tributary::group {

// The key types of the records that all kinds of groups have.
struct RecordTypes {
  int16_t epoch, profile, target_epoch, target, progress;
};

class ModernGroup {
 public:
  struct Context {
    std::string_view id;
    const CoordinatorConfig& config;
    Environment& environment;
    CoordinatorProbe& probe;
  };
  using Members = std::unordered_map<std::string_view, std::unique_ptr<ModernMember>>;
  using Change = std::vector<Record>;  // must be written in one batch

  virtual ~ModernGroup() = default;

  // Fills a new group. Returns false if a record is malformed, or of a later version.
  bool restore(const StoredRecords& records);
  std::vector<Change> take_changes() { return std::exchange(changes_, {}); }
  void write(Record record);
  void write_epoch();
  void write_tombstones();  // of all its records, in the order that Kafka demands

  GroupType type() const { return type_; }
  virtual ModernState state() const;
  const Members& members() const { return members_; }
  virtual bool reads(std::string_view topic) const = 0;

  // No member's deadline is earlier.
  int64_t next_deadline_ms() const { return next_deadline_ms_; }
  void expire_members();

  ErrorCode check_commit(const RequestInfo& info, const wire::OffsetCommitRequest& request) const;
  ErrorCode check_fetch(const std::optional<std::string_view>& member_id, int32_t epoch) const;

 protected:
  using Value = std::vector<uint8_t>;
  using Owned = std::optional<Slots>;  // what a member reports; null if it has not changed
  static constexpr int32_t kSoonestHeartbeatMs = 250;

  ModernGroup(GroupType type, const RecordTypes& types, const Context& context);

  virtual Value epoch_value() const = 0;
  virtual Value profile_value(const Profile& profile) const = 0;
  virtual Value target_value(const Slots& target) const = 0;
  virtual Value progress_value(const Progress& progress) const = 0;
  // `name` is the second string of the key, if it has one.
  virtual bool restore_record(int16_t type, std::string_view name, wire::Reader& value) = 0;
  virtual void write_own_tombstones() = 0;
  // A profile is added to the group (1) or removed from it (-1).
  virtual void count(const Profile& profile, int change) = 0;
  virtual void members_left() = 0;
  virtual void emptied() {}  // the last member has left, and the epoch has been raised
  virtual std::vector<Slots> assign(std::span<ModernMember* const> members) const = 0;
  virtual Uuid source_of(std::string_view topic) const = 0;
  virtual bool is_ready() const { return true; }

  ModernMember* find(std::string_view id) const;
  Checked<ModernMember*> identify(std::string_view id,
                                  const std::optional<std::string_view>& instance_id) const;
  ModernMember* find_static(const std::optional<std::string_view>& instance_id) const;
  // A static member that joins inherits all from the one that had its instance id.
  Checked<ModernMember*> succeed(ModernMember& earlier, std::string_view id, bool is_classic);
  // A member leaves. With kAwayEpoch it keeps its slots until its session ends.
  Checked<void> let_go(std::string_view id, const std::optional<std::string_view>& instance_id,
                       int32_t epoch);
  Checked<void> check_room(int32_t limit) const;
  static Checked<void> check_epoch(const ModernMember& member, int32_t epoch, const Owned& owned);

  ModernMember& member_named(std::string_view id);  // adds it if necessary, without records
  ModernMember& add(std::string_view id, Profile profile, Progress progress = {});
  void erase(ModernMember& member);
  void remove(std::span<ModernMember* const> leaving);  // also raises the epoch
  void set_profile(ModernMember& member, Profile profile);
  void set_target(ModernMember& member, Slots target);
  void set_progress(ModernMember& member, Progress progress);
  void write(int16_t type, std::optional<std::string_view> name, std::optional<Value> value);
  void write_target_epoch();

  // Returns true, and reads the group's settings, if the cluster has changed since the last call.
  bool follow_cluster();
  void raise_epoch();
  void assign_if_due();
  bool is_reconciled(const ModernMember& member) const;
  bool all_reconciled() const { return reconciled_ == std::ssize(members_); }
  bool is_held(const Slot& slot, const ModernMember& wanting) const;
  // Takes the next step to `target`. Returns true if the member's assigned slots have changed.
  bool reconcile(ModernMember& member, const Slots& target, const Owned& owned);
  void renew_session(ModernMember& member);
  void begin_rebalance_timeout(ModernMember& member);
  int32_t heartbeat_interval_ms(const ModernMember& member) const;

  template <typename Topics>
  int64_t hash_of(const Topics& sorted_names) const {
    std::vector<int64_t> hashes;
    for (const std::string_view name : sorted_names) {
      if (const auto hash = environment_.topic_hash(name)) hashes.push_back(*hash);
    }
    return hash_topics(hashes);
  }

  const std::string_view id_;
  const CoordinatorConfig& config_;
  Environment& environment_;
  GroupSettings settings_;
  int32_t epoch_ = 1;
  int32_t target_epoch_ = 1;
  TimestampMs assigned_at_ = 0;
  int64_t metadata_hash_ = 0;

 private:
  void index(const ModernMember& member, bool adds);
  void forget_profile(const ModernMember& member);
  void end_change();
  bool held_since(const ModernMember& member, const wire::OffsetCommitRequest& request) const;

  const GroupType type_;
  const RecordTypes types_;
  CoordinatorProbe& probe_;
  Members members_;
  std::unordered_map<std::string_view, ModernMember*> statics_;  // by instance id
  std::unordered_multimap<Slot, const ModernMember*, SlotHash> holders_;
  int64_t reconciled_ = 0;  // members
  int64_t unreleased_ = 0;
  int64_t cluster_revision_ = -1;
  int64_t next_deadline_ms_ = kNoDeadline;
  bool restoring_ = false;
  std::vector<Change> changes_;
};

}  // namespace tributary::group
