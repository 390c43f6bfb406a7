// ShareGroupHeartbeat and ShareGroupDescribe.
#include "share/share_group.h"

#include <fmt/format.h>

#include <ranges>

#include "modern/messages.h"
#include "share/simple_assignor.h"

namespace tributary::group {

Checked<void> ShareGroup::check(const CoordinatorConfig&, int16_t, const Request& request) {
  constexpr size_t kLongestMemberId = 36;
  if (is_blank(request.member_id) || request.member_id.size() > kLongestMemberId)
    return invalid_request(fmt::format("A member id must have 1 to {} characters.", kLongestMemberId));
  if (is_blank(request.group_id)) return invalid_request("The group id is empty.");
  if (is_blank(request.rack_id)) return invalid_request("The rack is empty.");
  if (request.member_epoch < kLeaveEpoch) return invalid_request("The member epoch is below -1.");
  if (request.member_epoch == kJoinEpoch &&
      (!request.subscribed_topic_names || request.subscribed_topic_names->empty()))
    return invalid_request("A member that joins must subscribe to a topic.");
  return {};
}

Checked<ShareGroup::Response> ShareGroup::heartbeat(const RequestInfo& info, const Request& request) {
  const auto found = admit(request);
  TRIBUTARY_CHECKED(found);
  ModernMember* member = *found;
  if (request.member_epoch == kLeaveEpoch) {
    remove({&member, 1});
    return Response{.member_id = request.member_id, .member_epoch = kLeaveEpoch};
  }
  const bool missed_response = request.member_epoch != member->progress.epoch;
  const bool resubscribed = update(*member, info, request);
  const bool has_other_topics = rehash();
  if (review_states() || has_other_topics || resubscribed) {
    raise_epoch();
    member->awaited_epoch = epoch_;
  }
  renew_session(*member);
  assign_if_due();
  const bool reassigned = advance(*member, resubscribed);
  Response response{.member_id = member->id,
                    .member_epoch = member->progress.epoch,
                    .heartbeat_interval_ms = next_heartbeat_ms(*member)};
  if (reassigned || missed_response || request.subscribed_topic_names)
    list_partitions(member->progress.assigned, response.assignment.emplace().topic_partitions);
  return response;
}

// Finds the member, or adds one that joins.
Checked<ModernMember*> ShareGroup::admit(const Request& request) {
  if (request.member_epoch == kJoinEpoch) {
    if (find(request.member_id) == nullptr) TRIBUTARY_CHECKED(check_room(config_.max_share_group_size));
    return &member_named(request.member_id);
  }
  auto found = identify(request.member_id, std::nullopt);
  if (found && request.member_epoch != kLeaveEpoch)
    TRIBUTARY_CHECKED(check_epoch(**found, request.member_epoch, Slots()));
  return found;
}

// Returns true if the subscription has changed.
bool ShareGroup::update(ModernMember& member, const RequestInfo& info, const Request& request) {
  const Profile& known = member.profile;
  if (!request.subscribed_topic_names && (!request.rack_id || request.rack_id == known.rack_id) &&
      info.client_id == known.client_id && info.client_host == known.client_host)
    return false;
  Profile profile = known;
  profile.client_id = info.client_id;
  profile.client_host = info.client_host;
  if (request.rack_id) profile.rack_id = request.rack_id;
  if (request.subscribed_topic_names) profile.topics = names_of(*request.subscribed_topic_names);
  const bool resubscribes = profile.topics != known.topics;
  if (profile != known) set_profile(member, std::move(profile));
  return resubscribes;
}

void ShareGroup::count(const Profile& profile, int change) {
  for (const std::string& topic : profile.topics) topics_changed_ |= add_to_count(topics_, topic, change);
}

// Returns true if the group's topics have changed.
bool ShareGroup::rehash() {
  if (!follow_cluster() && !topics_changed_) return false;
  topics_changed_ = false;
  const int64_t hash = hash_of(std::views::keys(topics_));
  if (std::exchange(metadata_hash_, hash) == hash) return false;
  needs_review_ = true;
  return true;
}

// Returns true if the assignment lacks a partition that has got its state.
bool ShareGroup::review_states() {
  if (!std::exchange(needs_review_, false)) return false;
  const Slots subscribed = subscribed_partitions();
  const Slots ready = both(subscribed, initialized_);
  lacks_states_ = ready.size() < subscribed.size();
  if (target_epoch_ < epoch_) return false;
  Slots assigned;
  for (const auto& [id, member] : members())
    assigned.insert(assigned.end(), member->target.begin(), member->target.end());
  return !std::ranges::includes(normalized(std::move(assigned)), ready);
}

void ShareGroup::emptied() {
  target_epoch_ = epoch_;
  assigned_at_ = 0;
  write_target_epoch();
}

std::vector<Slots> ShareGroup::assign(std::span<ModernMember* const> members) const {
  std::map<std::string_view, std::vector<size_t>> readers;
  std::vector<Slots> previous;
  for (const ModernMember* member : members) {
    for (const std::string& topic : member->profile.topics) readers[topic].push_back(previous.size());
    previous.push_back(member->target);
  }
  std::map<std::vector<size_t>, Slots> by_readers;
  for (const auto& [topic, of_topic] : readers) add_partitions_of(topic, by_readers[of_topic]);
  std::vector<SharedPool> pools;
  for (auto& [of_pool, partitions] : by_readers) {
    Slots ready = both(normalized(std::move(partitions)), initialized_);
    if (!ready.empty()) pools.push_back({std::move(ready), of_pool});
  }
  return assign_simple(pools, previous);
}

// Moves the member to its target. Returns true if its partitions have changed.
bool ShareGroup::advance(ModernMember& member, bool resubscribed) {
  if (!resubscribed && member.progress.epoch == target_epoch_) return false;
  Progress next = member.progress;
  if (next.epoch != target_epoch_) next.previous_epoch = std::exchange(next.epoch, target_epoch_);
  next.assigned = member.target;
  // The target may be older than the subscription.
  std::erase_if(next.assigned, [&](const Slot& slot) {
    const std::string_view topic = environment_.topic_name(slot.source);
    return !topic.empty() && !std::ranges::binary_search(member.profile.topics, topic);
  });
  const bool changes = next.assigned != member.progress.assigned;
  if (next != member.progress) set_progress(member, std::move(next));
  return changes;
}

// While partitions wait for their states, the members ask sooner.
int32_t ShareGroup::next_heartbeat_ms(const ModernMember& member) const {
  const int32_t usual_ms = heartbeat_interval_ms(member);
  return lacks_states_ ? std::min(usual_ms, retry_at_ms_ ? kRetryPauseMs : kSoonestHeartbeatMs) : usual_ms;
}

ShareGroup::Described ShareGroup::describe() const {
  Described group{.group_id = id_,
                  .group_state = state_name(state()),
                  .group_epoch = epoch_,
                  .assignment_epoch = target_epoch_,
                  .assignor_name = "simple"};
  for (const auto& [id, member] : members()) {
    const Profile& profile = member->profile;
    group.members.push_back({.member_id = id,
                             .rack_id = profile.rack_id,
                             .member_epoch = member->progress.epoch,
                             .client_id = profile.client_id,
                             .client_host = profile.client_host,
                             .subscribed_topic_names = {profile.topics.begin(), profile.topics.end()}});
    list_named_partitions(member->progress.assigned, environment_,
                          group.members.back().assignment.topic_partitions);
  }
  return group;
}

}  // namespace tributary::group
