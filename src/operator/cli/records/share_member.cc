#include "records/share_member.h"

#include <fmt/format.h>

#include "tributary/client/kafka_error.h"
#include "tributary/wire/messages/share_group_heartbeat.h"

namespace tributary::cli {
namespace {

constexpr int32_t kJoiningEpoch = 0, kLeavingEpoch = -1;

std::string new_member_id() {
  Random random = Random::from_system();
  return Uuid::generate(random).to_string();
}

Error heartbeat_error(const std::string& group, const wire::ShareGroupHeartbeatResponse& answer) {
  using enum wire::ErrorCode;
  const wire::ErrorCode code = answer.error_code;
  const bool may_pass =
      code == kNotCoordinator || code == kCoordinatorNotAvailable || code == kCoordinatorLoadInProgress;
  return {
      may_pass ? Errc::kIo : Errc::kUnsupported,
      fmt::format("share group '{}': {}{}", group, client::describe(code, answer.error_message.value_or("")),
                  code == kGroupIdNotFound
                      ? "; choose another name, or delete that group with 'tributary group delete'"
                      : "")};
}

}  // namespace

ShareMember::ShareMember(Cluster& cluster, std::string group, std::vector<std::string> topics)
    : cluster_(cluster), group_(std::move(group)), id_(new_member_id()), topics_(std::move(topics)) {}

Status ShareMember::keep_alive() {
  return std::chrono::steady_clock::now() < next_heartbeat_ ? Status() : send_heartbeat(cluster_);
}

// If the coordinator does not hear of it, the member's session times out.
void ShareMember::leave(Cluster& through) {
  if (std::exchange(epoch_, kLeavingEpoch) != kJoiningEpoch) (void)send_heartbeat(through);
}

Status ShareMember::send_heartbeat(Cluster& through) {
  using enum wire::ErrorCode;
  wire::ShareGroupHeartbeatRequest request{.group_id = group_, .member_id = id_, .member_epoch = epoch_};
  if (epoch_ == kJoiningEpoch) request.subscribed_topic_names.emplace(topics_.begin(), topics_.end());
  TRIBUTARY_ASSIGN(const auto answer,
                   through.ask_coordinator<wire::ShareGroupHeartbeatResponse>(
                       group_, request, [](const auto& response) { return response.error_code; }));
  if (epoch_ > 0 && (answer->error_code == kFencedMemberEpoch || answer->error_code == kUnknownMemberId)) {
    epoch_ = kJoiningEpoch;
    assigned_.clear();
    return send_heartbeat(through);
  }
  if (answer->error_code != kNone) return tl::unexpected(heartbeat_error(group_, *answer));
  epoch_ = answer->member_epoch;
  has_joined_ = true;
  if (answer->assignment) {
    assigned_.clear();
    for (const auto& topic : answer->assignment->topic_partitions)
      for (const int32_t index : topic.partitions) assigned_.insert({topic.topic_id, index});
    forget_leaders();
  }
  // A new member gets its partitions only with a later heartbeat.
  constexpr int32_t kWhileUnassignedMs = 200;
  const int32_t interval_ms = answer->heartbeat_interval_ms;
  next_heartbeat_ =
      std::chrono::steady_clock::now() +
      std::chrono::milliseconds(assigned_.empty() ? std::min(interval_ms, kWhileUnassignedMs) : interval_ms);
  return {};
}

Result<std::map<int32_t, std::set<ShareMember::Partition>>> ShareMember::partitions_by_leader() {
  if (!metadata_) {
    TRIBUTARY_ASSIGN(metadata_, cluster_.metadata(topics_));
    names_.clear();
    for (const TopicInfo& topic : metadata_->topics) names_[topic.id] = topic.name;
  }
  std::map<int32_t, std::set<Partition>> by_leader;
  for (const Partition& partition : assigned_) {
    const auto topic = std::ranges::find(metadata_->topics, partition.topic, &TopicInfo::id);
    const auto* known = topic != metadata_->topics.end() ? topic->find(partition.index) : nullptr;
    by_leader[known != nullptr ? known->leader : -1].insert(partition);
  }
  if (by_leader.erase(-1) > 0) forget_leaders();
  return by_leader;
}

std::string_view ShareMember::name_of(const Uuid& topic) const {
  const auto found = names_.find(topic);
  return found != names_.end() ? std::string_view(found->second) : "(unknown topic)";
}

}  // namespace tributary::cli
