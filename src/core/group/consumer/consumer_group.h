// A consumer group of KIP-848. While it migrates, it also has members of the classic protocol. The views in a
// response point into the request, the group and the names of topics. See ModernGroup.
#pragma once
#include "modern/modern_group.h"
#include "modern/topics.h"

namespace tributary::group {

class ConsumerGroup final : public ModernGroup {
 public:
  static constexpr GroupType kType = GroupType::kConsumer;
  using Request = wire::ConsumerGroupHeartbeatRequest;
  using Response = wire::ConsumerGroupHeartbeatResponse;
  using Described = DescribedConsumerGroup;

  explicit ConsumerGroup(const Context& context);

  static Checked<void> check(const CoordinatorConfig& config, int16_t version, const Request& request);
  Checked<Response> heartbeat(const RequestInfo& info, const Request& request);
  Described describe() const;
  bool reads(std::string_view topic) const override { return topics_.contains(topic); }

  // classic_members.cc
  struct Migrant {
    StoredMember member;
    ClassicTerms terms;
  };
  // Fills a new group with the members of a classic one.
  Checked<void> adopt(int32_t generation, bool is_stable, std::vector<Migrant> migrants);
  // Returns the classic group that this one should become now, if any.
  std::optional<StoredMetadata> as_classic() const;
  // Returns the generation. `id` is new if the request has none.
  Checked<int32_t> join_classic(const RequestInfo& info, const wire::JoinGroupRequest& request,
                                std::string_view id, ClassicTerms terms);
  Checked<std::vector<uint8_t>> sync_classic(const wire::SyncGroupRequest& request);
  ErrorCode heartbeat_classic(const wire::HeartbeatRequest& request);
  wire::LeaveGroupResponse leave_classic(int16_t version, const wire::LeaveGroupRequest& request);

 private:
  struct Resolved {
    Names topics;
    int64_t revision = -1;
    int64_t not_before_ms = INT64_MIN;  // of the next search
  };

  // consumer_records.cc
  Value epoch_value() const override;
  Value profile_value(const Profile& profile) const override;
  Value target_value(const Slots& target) const override;
  Value progress_value(const Progress& progress) const override;
  bool restore_record(int16_t type, std::string_view name, wire::Reader& value) override;
  void write_own_tombstones() override;
  void write_regex(std::string_view regex, const Resolved* resolved);

  // subscriptions.cc
  void count(const Profile& profile, int change) override;
  void count_topics(const Names& topics, int change);
  void members_left() override;
  std::vector<Slots> assign(std::span<ModernMember* const> members) const override;
  Uuid source_of(std::string_view topic) const override { return environment_.topic_id(topic); }
  Checked<void> check_regex(std::string_view regex) const;
  bool resolve(const std::string& regex, const RequestInfo& info);
  void drop_unused_regexes();
  bool rehash();
  const Names& matches_of(std::string_view regex) const;
  Slots subscribed(const ModernMember& member, Slots slots) const;
  std::string_view assignor() const;

  // consumer_group.cc
  Checked<Response> leave(const Request& request);
  Checked<ModernMember*> admit(std::string_view id, const std::optional<std::string_view>& instance_id,
                               bool is_classic);
  bool update(ModernMember& member, Profile profile);
  bool advance(ModernMember& member, const RequestInfo& info, bool resubscribed, const Owned& owned);

  // classic_members.cc
  Checked<ModernMember*> identify_classic(std::string_view id,
                                          const std::optional<std::string_view>& instance_id,
                                          int32_t generation) const;
  const std::string* common_protocol(const ClassicTerms& terms) const;
  bool has_to_rejoin(const ModernMember& member) const;

  Counts topics_;  // members and resolved expressions that name each
  Counts regexes_;
  Counts assignors_;
  Counts classic_protocols_;
  int64_t classic_members_ = 0;
  std::map<std::string, Resolved, std::less<>> resolved_;
  bool topics_changed_ = false;  // since the last hash
};

}  // namespace tributary::group
