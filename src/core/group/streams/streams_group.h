// A streams group of KIP-1071. The views in a response point into the request and the group. See ModernGroup.
#pragma once
#include "modern/modern_group.h"
#include "streams/topology.h"

namespace tributary::group {

class StreamsGroup final : public ModernGroup {
 public:
  static constexpr GroupType kType = GroupType::kStreams;
  using Request = wire::StreamsGroupHeartbeatRequest;
  using Response = StreamsHeartbeat;
  using Described = DescribedStreamsGroup;

  explicit StreamsGroup(const Context& context);

  static Checked<void> check(const CoordinatorConfig& config, int16_t version, const Request& request);
  Checked<Response> heartbeat(const RequestInfo& info, const Request& request);
  Described describe();
  bool reads(std::string_view topic) const override {
    return !members().empty() && !source_of(topic).is_zero();
  }

 private:
  // streams_records.cc
  Value epoch_value() const override;
  Value profile_value(const Profile& profile) const override;
  Value target_value(const Slots& target) const override;
  Value progress_value(const Progress& progress) const override;
  bool restore_record(int16_t type, std::string_view name, wire::Reader& value) override;
  void restore_epoch(wire::Reader& value);
  void write_own_tombstones() override;
  void set_topology(std::unique_ptr<const Topology> topology);
  // Slots name subtopologies by numbers, which are only in memory. An unknown subtopology has zero.
  Uuid add_source(std::string_view subtopology);
  Uuid find_source(std::string_view subtopology) const;
  Uuid source_of(std::string_view topic) const override;

  // streams_group.cc
  void count(const Profile& profile, int change) override;
  void members_left() override;
  std::vector<Slots> assign(std::span<ModernMember* const> members) const override;
  bool is_ready() const override { return topology_ && validated_epoch_ == topology_->value.epoch; }
  bool has_tasks() const { return layout_ && !layout_->obstacle; }
  Checked<Response> leave(const Request& request);
  Checked<void> take_topology(const Request::Topology& offered);
  Checked<Owned> owned_in(const Request& request) const;
  bool has_task(std::string_view subtopology, int32_t task) const;
  std::map<Slot, int64_t> offsets_in(const std::vector<Request::TaskOffset>& reported) const;
  void follow_topics();
  bool take_conditions();
  void note_shutdown(const Request& request);
  void change_endpoints() { endpoints_epoch_ = endpoints_epoch_ % INT32_MAX + 1; }

  // streams_answers.cc
  Response response_for(const ModernMember& member, const RequestInfo& info, const Request& request,
                        bool with_tasks) const;
  std::vector<Response::EndpointToPartitions> endpoints() const;
  std::vector<Response::TopicPartition> partitions_of(const Slots& slots, Role role) const;

  template <typename Lists>
  void list_tasks(const Slots& slots, Lists& active, Lists& standby, Lists& warmup) const {
    const auto name = [this](auto& list, const Uuid& source) {
      list.subtopology_id = subtopologies_.at(source);
    };
    to_lists(slots, Role::kActive, active, name);
    to_lists(slots, Role::kStandby, standby, name);
    to_lists(slots, Role::kWarmup, warmup, name);
  }
  template <typename Lists, typename Source>
  static Slots tasks_in(const Lists& active, const Lists& standby, const Lists& warmup, int32_t epoch,
                        const Source& source) {
    return either(from_lists(active, Role::kActive, epoch, source),
                  either(from_lists(standby, Role::kStandby, epoch, source),
                         from_lists(warmup, Role::kWarmup, epoch, source)));
  }

  std::unique_ptr<const Topology> topology_;
  std::map<std::string, Uuid, std::less<>> sources_;
  std::map<Uuid, std::string_view> subtopologies_;
  Checked<TaskLayout> layout_ = refusal(ErrorCode::kUnknownMemberId, "The group has no topology.");
  std::optional<int64_t> layout_hash_;  // of the topics that it was made for
  int32_t validated_epoch_ = -1;        // the topology's, if its topics were in order at the group's epoch
  int32_t standbys_ = -1;               // at the group's epoch
  int64_t first_assignment_ms_ = INT64_MIN;
  int32_t endpoints_epoch_ = 0;
  int64_t with_endpoint_ = 0;  // members
  std::string shutdown_;       // the status for all members, once one has asked for it
};

}  // namespace tributary::group
