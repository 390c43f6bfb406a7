// StreamsGroupHeartbeat.
#include "streams/streams_group.h"

#include <fmt/format.h>

#include "modern/messages.h"
#include "streams/sticky_assignor.h"

namespace tributary::group {

namespace {

Profile updated(Profile profile, const RequestInfo& info, const StreamsGroup::Request& request) {
  update_client(profile, info, request);
  if (request.topology) profile.topology_epoch = request.topology->epoch;
  if (request.process_id) profile.process_id = *request.process_id;
  if (request.member_epoch == kJoinEpoch) profile.endpoint.reset();
  if (request.user_endpoint)
    profile.endpoint.emplace(request.user_endpoint->host, request.user_endpoint->port);
  if (request.client_tags) {
    profile.tags.clear();
    for (const auto& tag : *request.client_tags) profile.tags.emplace(tag.key, tag.value);
  }
  return profile;
}

// A static member comes back from another address, for example. That is no reason to move tasks.
bool changes_assignment(const Profile& before, const Profile& after) {
  const auto facts = [](const Profile& one) {
    return std::tie(one.topology_epoch, one.rack_id, one.tags, one.process_id);
  };
  return !after.instance_id || facts(before) != facts(after);
}

}  // namespace

Checked<void> StreamsGroup::check(const CoordinatorConfig&, int16_t, const Request& request) {
  // Kafka has a field for these, and refuses them too.
  const auto has_regex = [](const auto& part) { return !part.source_topic_regex.empty(); };
  if (request.topology && std::ranges::any_of(request.topology->subtopologies, has_regex))
    return invalid_request(
        "Streams groups do not support patterns for source topics; set group.protocol=classic.");
  TRIBUTARY_CHECKED(check_heartbeat(request, true));
  const bool joins = request.member_epoch == kJoinEpoch;
  const bool lists = request.active_tasks.has_value();
  if (request.standby_tasks.has_value() != lists || request.warmup_tasks.has_value() != lists)
    return invalid_request("A member must send all three lists of tasks, or none.");
  if (joins && !(lists && request.active_tasks->empty() && request.standby_tasks->empty() &&
                 request.warmup_tasks->empty()))
    return invalid_request("A member that joins must send empty lists of tasks.");
  if (request.topology.has_value() != joins)
    return invalid_request("A member must send its topology when it joins, and only then.");
  return {};
}

Checked<StreamsGroup::Response> StreamsGroup::heartbeat(const RequestInfo& info, const Request& request) {
  if (request.member_epoch < kJoinEpoch) return leave(request);
  const bool joins = request.member_epoch == kJoinEpoch;
  if (!joins) TRIBUTARY_CHECKED(identify(request.member_id, request.instance_id));
  ModernMember* member = find(request.member_id);
  ModernMember* earlier = joins ? find_static(request.instance_id) : nullptr;
  if (member == nullptr && earlier == nullptr) TRIBUTARY_CHECKED(check_room(config_.max_streams_group_size));
  if (joins) TRIBUTARY_CHECKED(take_topology(*request.topology));
  follow_topics();
  TRIBUTARY_CHECKED(layout_);
  const Checked<Owned> owned = owned_in(request);
  TRIBUTARY_CHECKED(owned);
  if (!joins) TRIBUTARY_CHECKED(check_epoch(*member, request.member_epoch, *owned));
  if (earlier != nullptr) {
    const auto heir = succeed(*earlier, request.member_id, false);
    TRIBUTARY_CHECKED(heir);
    member = *heir;
  }

  const int64_t now_ms = environment_.monotonic_ms();
  if (members().empty()) first_assignment_ms_ = now_ms + settings_.initial_delay_ms;
  bool is_changed = member == nullptr;
  if (member == nullptr) {
    member = &add(request.member_id, updated({}, info, request));
  } else if (joins || request.process_id || request.user_endpoint || request.client_tags ||
             changes_client(member->profile, info, request)) {
    Profile profile = updated(member->profile, info, request);
    if (profile != member->profile) {
      is_changed = changes_assignment(member->profile, profile);
      set_profile(*member, std::move(profile));
    }
  }
  if (request.task_offsets) member->task_offsets = offsets_in(*request.task_offsets);
  if (request.task_end_offsets) member->task_end_offsets = offsets_in(*request.task_end_offsets);
  if (take_conditions() || is_changed) {
    raise_epoch();
    member->awaited_epoch = epoch_;
  }
  if (now_ms >= first_assignment_ms_) assign_if_due();
  const bool reassigned = !is_reconciled(*member) && reconcile(*member, member->target, *owned);
  if (reassigned && member->profile.endpoint) change_endpoints();
  renew_session(*member);
  note_shutdown(request);
  // A member that reports other tasks may have missed a response.
  return response_for(*member, info, request,
                      joins || reassigned || (*owned && **owned != member->progress.assigned));
}

Checked<StreamsGroup::Response> StreamsGroup::leave(const Request& request) {
  if (!members().empty()) note_shutdown(request);  // even if the member has been removed
  TRIBUTARY_CHECKED(let_go(request.member_id, request.instance_id, request.member_epoch));
  return Response{{.member_id = request.member_id, .member_epoch = request.member_epoch}};
}

Checked<void> StreamsGroup::take_topology(const Request::Topology& offered) {
  constexpr size_t kLargest = 1'000'000;  // a batch of the default size holds it
  if (topology_ && offered.epoch < topology_->value.epoch) return {};
  wire::Writer encoded;
  offered.encode(encoded, 0);
  auto topology = encoded.buffer().size() <= kLargest ? Topology::parse(encoded.buffer()) : nullptr;
  if (!topology)
    return refusal(ErrorCode::kStreamsInvalidTopology,
                   fmt::format("The topology has more than {} bytes.", kLargest));
  if (topology_) {
    if (topology->value == topology_->value) return {};
    return invalid_request(
        fmt::format("Group {} has another topology, and topology updates are not supported. Use a new "
                    "application.id, or stop all instances and delete the group.",
                    id_));
  }
  TRIBUTARY_CHECKED(lay_out(*topology, environment_));
  write(Topology::Value::kType, {}, value_of(topology->value));
  set_topology(std::move(topology));
  return {};
}

Checked<ModernGroup::Owned> StreamsGroup::owned_in(const Request& request) const {
  if (!request.active_tasks) return Owned();
  for (const auto* lists : {&*request.active_tasks, &*request.standby_tasks, &*request.warmup_tasks}) {
    for (const auto& list : *lists) {
      for (const int32_t task : list.partitions) {
        if (has_tasks() && !has_task(list.subtopology_id, task))
          return invalid_request(fmt::format("The topology has no task {}_{}.", list.subtopology_id, task));
      }
    }
  }
  return tasks_in(*request.active_tasks, *request.standby_tasks, *request.warmup_tasks, 0,
                  [this](const auto& list) { return find_source(list.subtopology_id); });
}

bool StreamsGroup::has_task(std::string_view subtopology, int32_t task) const {
  const auto tasks = layout_->tasks.find(subtopology);
  return tasks != layout_->tasks.end() && task >= 0 && task < tasks->second;
}

// A member may still have the state of tasks that no longer exist.
std::map<Slot, int64_t> StreamsGroup::offsets_in(const std::vector<Request::TaskOffset>& reported) const {
  std::map<Slot, int64_t> offsets;
  for (const auto& one : reported) {
    if (has_task(one.subtopology_id, one.partition))
      offsets[{find_source(one.subtopology_id), one.partition}] = one.offset;
  }
  return offsets;
}

void StreamsGroup::follow_topics() {
  if (!topology_ || !follow_cluster()) return;
  const int64_t hash = hash_of(topology_->topics);
  if (std::exchange(layout_hash_, hash) != hash) layout_ = lay_out(*topology_, environment_);
}

// Returns true if topics or settings are not those of the group's epoch.
bool StreamsGroup::take_conditions() {
  const std::tuple now{*layout_hash_, has_tasks() ? topology_->value.epoch : -1, settings_.standby_replicas};
  auto known = std::tie(metadata_hash_, validated_epoch_, standbys_);
  if (known == now) return false;
  known = now;
  return true;
}

void StreamsGroup::note_shutdown(const Request& request) {
  if (!request.shutdown_application || !shutdown_.empty()) return;
  shutdown_ =
      shortened(fmt::format("Member {} has failed, and asks all instances to shut down.", request.member_id));
  environment_.report(
      fmt::format("member {:?} asks all of streams group {:?} to shut down", request.member_id, id_));
}

void StreamsGroup::count(const Profile& profile, int change) {
  if (!profile.endpoint) return;
  with_endpoint_ += change;
  change_endpoints();
}

void StreamsGroup::members_left() {
  if (members().empty()) shutdown_.clear();
}

std::vector<Slots> StreamsGroup::assign(std::span<ModernMember* const> members) const {
  if (!has_tasks()) return std::vector<Slots>(members.size());
  std::vector<TaskSet> sets;
  sets.reserve(layout_->tasks.size());
  for (const auto& [id, tasks] : layout_->tasks)
    sets.push_back(
        {find_source(id), tasks, topology_->find(id)->state_changelog_topics.empty() ? 0 : standbys_});
  return assign_tasks(sets, members);
}

}  // namespace tributary::group
