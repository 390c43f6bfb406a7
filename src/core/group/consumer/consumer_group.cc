// ConsumerGroupHeartbeat and ConsumerGroupDescribe.
#include "consumer/consumer_group.h"

#include <fmt/format.h>

#include "modern/messages.h"

namespace tributary::group {

namespace {

bool may_change(const Profile& profile, const RequestInfo& info, const ConsumerGroup::Request& request) {
  return request.member_epoch == kJoinEpoch || profile.classic || changes_client(profile, info, request) ||
         (request.subscribed_topic_names &&
          !std::ranges::equal(*request.subscribed_topic_names, profile.topics)) ||
         (request.subscribed_topic_regex && request.subscribed_topic_regex != profile.regex) ||
         (request.server_assignor && request.server_assignor != profile.assignor);
}

Profile updated(Profile profile, const RequestInfo& info, const ConsumerGroup::Request& request) {
  update_client(profile, info, request);
  if (request.subscribed_topic_names) profile.topics = names_of(*request.subscribed_topic_names);
  if (request.subscribed_topic_regex) profile.regex = *request.subscribed_topic_regex;
  if (request.server_assignor) profile.assignor = request.server_assignor;
  profile.classic.reset();
  return profile;
}

// A client sends all fields when it joins, and after an error.
bool is_full(const ConsumerGroup::Request& request) {
  return request.rebalance_timeout_ms != -1 && request.topic_partitions &&
         (request.subscribed_topic_names || request.subscribed_topic_regex);
}

}  // namespace

Checked<void> ConsumerGroup::check(const CoordinatorConfig& config, int16_t version, const Request& request) {
  const bool joins = request.member_epoch == kJoinEpoch;
  // librdkafka 2.15 sends this if it subscribes again just as its leave is answered. INVALID_REQUEST would
  // end the consumer, while this error makes it join properly.
  if (joins && request.subscribed_topic_names && request.rebalance_timeout_ms == -1 &&
      !request.topic_partitions)
    return refusal(ErrorCode::kUnknownMemberId, "A member that joins must send all fields.");
  TRIBUTARY_CHECKED(check_heartbeat(request, version > 0 || !joins));
  if (joins && (!is_full(request) || !request.topic_partitions->empty()))
    return invalid_request("A member that joins must send its subscription and an empty list of partitions.");
  if (!request.server_assignor || std::ranges::count(config.assignors, *request.server_assignor) > 0)
    return {};
  return refusal(ErrorCode::kUnsupportedAssignor,
                 fmt::format("ServerAssignor {} is not supported. Supported assignors: {}.",
                             *request.server_assignor, fmt::join(config.assignors, ", ")));
}

Checked<ConsumerGroup::Response> ConsumerGroup::heartbeat(const RequestInfo& info, const Request& request) {
  if (request.member_epoch < kJoinEpoch) return leave(request);
  TRIBUTARY_CHECKED(check_regex(request.subscribed_topic_regex.value_or("")));
  const bool joins = request.member_epoch == kJoinEpoch;
  const auto found = joins ? admit(request.member_id, request.instance_id, false)
                           : identify(request.member_id, request.instance_id);
  TRIBUTARY_CHECKED(found);
  ModernMember& member = **found;
  Owned owned;
  if (request.topic_partitions) owned = partitions_in(*request.topic_partitions);
  if (!joins) TRIBUTARY_CHECKED(check_epoch(member, request.member_epoch, owned));
  const bool missed_response = request.member_epoch != member.progress.epoch;
  const bool resubscribed =
      may_change(member.profile, info, request) && update(member, updated(member.profile, info, request));
  const bool reassigned = advance(member, info, resubscribed, owned);
  Response response{.member_id = member.id,
                    .member_epoch = member.progress.epoch,
                    .heartbeat_interval_ms = heartbeat_interval_ms(member)};
  if (reassigned || missed_response || is_full(request))
    list_partitions(member.progress.assigned, response.assignment.emplace().topic_partitions);
  return response;
}

Checked<ConsumerGroup::Response> ConsumerGroup::leave(const Request& request) {
  TRIBUTARY_CHECKED(let_go(request.member_id, request.instance_id, request.member_epoch));
  return Response{.member_id = request.member_id, .member_epoch = request.member_epoch};
}

// Finds or adds a member that joins.
Checked<ModernMember*> ConsumerGroup::admit(std::string_view id,
                                            const std::optional<std::string_view>& instance_id,
                                            bool is_classic) {
  if (id.empty()) return admit(environment_.random_id().to_string(), instance_id, is_classic);
  if (ModernMember* earlier = find_static(instance_id)) return succeed(*earlier, id, is_classic);
  if (ModernMember* known = find(id)) return known;
  TRIBUTARY_CHECKED(check_room(config_.max_consumer_group_size));
  return &member_named(id);
}

// Returns true if the subscription has changed.
bool ConsumerGroup::update(ModernMember& member, Profile profile) {
  if (profile == member.profile) return false;
  const bool changes_regex = profile.regex != member.profile.regex;
  const bool drops_regex = changes_regex && !member.profile.regex.empty();
  const bool resubscribes = changes_regex || profile.topics != member.profile.topics;
  set_profile(member, std::move(profile));
  if (drops_regex) drop_unused_regexes();
  return resubscribes;
}

// Brings the group and the member up to date. Returns true if the member's partitions have changed.
bool ConsumerGroup::advance(ModernMember& member, const RequestInfo& info, bool resubscribed,
                            const Owned& owned) {
  const bool matches_others = resolve(member.profile.regex, info);
  if (rehash() || resubscribed || matches_others) {
    raise_epoch();
    member.awaited_epoch = epoch_;
  }
  renew_session(member);
  assign_if_due();
  if (!resubscribed && is_reconciled(member)) return false;
  if (reconcile(member, subscribed(member, member.target), owned)) return true;
  if (!resubscribed) return false;
  // A member that is still revoking loses the topics that it has dropped at once, too.
  Progress next = member.progress;
  next.assigned = subscribed(member, next.assigned);
  const Slots dropped = without(member.progress.assigned, next.assigned);
  if (dropped.empty()) return false;
  next.revoking = either(next.revoking, dropped);
  set_progress(member, std::move(next));
  return true;
}

ConsumerGroup::Described ConsumerGroup::describe() const {
  Described group{.group_id = id_,
                  .group_state = state_name(state()),
                  .group_epoch = epoch_,
                  .assignment_epoch = target_epoch_,
                  .assignor_name = assignor()};
  for (const auto& [id, member] : members()) {
    const Profile& profile = member->profile;
    auto& out = group.members.emplace_back(with_client<wire::ConsumerGroupDescribeResponse::Member>(profile));
    out.member_id = id;
    out.member_epoch = member->progress.epoch;
    out.subscribed_topic_names.assign(profile.topics.begin(), profile.topics.end());
    out.subscribed_topic_regex = profile.regex;
    out.member_type = profile.classic ? 0 : 1;
    list_named_partitions(either(member->progress.assigned, member->progress.revoking), environment_,
                          out.assignment.topic_partitions);
    list_named_partitions(member->target, environment_, out.target_assignment.topic_partitions);
  }
  return group;
}

}  // namespace tributary::group
