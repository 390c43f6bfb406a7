#include "fencing.h"

#include <fmt/format.h>

namespace tributary::group {

// Only Java has streams groups, and its consumers notice a truncation by themselves.
void Fencing::fence_readers(Group& group, const std::vector<std::string>& topics, std::string_view cause) {
  const auto subscribed = group.classic.subscribed_topics();
  const auto reads = [&](const std::string& topic) {
    if (group.modern) return group.type() == GroupType::kConsumer && group.modern->reads(topic);
    return subscribed ? subscribed->contains(topic) : group.classic.is_consumer();
  };
  if (!group.has_members() || std::ranges::none_of(topics, reads)) return;
  std::vector<std::string> ids;
  if (group.modern)
    for (const auto& [id, member] : group.modern->members()) ids.push_back(member->id);
  for (const auto& [id, member] : group.classic.members()) ids.push_back(member->id);
  wire::LeaveGroupRequest request;
  for (const std::string& id : ids) request.members.emplace_back().member_id = id;
  groups_.environment().report(
      fmt::format("the members of group {:?} must join again after {}", group.id, cause));
  modern_.leave(group, {.version = wire::LeaveGroupRequest::kMaxVersion, .client_id = {}, .client_host = {}},
                request, [](const wire::LeaveGroupResponse&) {});
}

void Fencing::note_deleted(Group& group, const std::vector<std::string>& topics) {
  const auto subscribed = group.classic.subscribed_topics();
  for (const std::string& topic : topics) {
    const bool may_read =
        group.modern ? group.type() == GroupType::kConsumer : subscribed && subscribed->contains(topic);
    if (!may_read) continue;
    group.deleted_topics.push_back(topic);
    group.deleted_in_generation = group.classic.generation();
  }
  fence_if_recreated(group);
}

// The assignments of classic groups have no topic ids, but a new generation has new assignments.
bool Fencing::holds_deleted_topic(const Group& group) const {
  if (!group.modern) return group.has_members() && group.classic.generation() == group.deleted_in_generation;
  const auto is_deleted = [this](const Slot& slot) {
    return groups_.environment().topic_name(slot.source).empty();
  };
  return std::ranges::any_of(group.modern->members(), [&](const auto& member) {
    const Progress& progress = member.second->progress;
    return std::ranges::any_of(progress.assigned, is_deleted) ||
           std::ranges::any_of(progress.revoking, is_deleted);
  });
}

void Fencing::fence_if_recreated(Group& group) {
  if (group.deleted_topics.empty()) return;
  if (!holds_deleted_topic(group)) return group.deleted_topics.clear();
  const auto exists = [this](const std::string& topic) {
    return groups_.environment().partition_count(topic) > 0;
  };
  if (std::ranges::any_of(group.deleted_topics, exists))
    fence_readers(group, std::exchange(group.deleted_topics, {}), "a topic was deleted and created again");
}

}  // namespace tributary::group
