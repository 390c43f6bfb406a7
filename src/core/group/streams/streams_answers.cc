// What members and operators are told about a streams group.
#include "modern/messages.h"
#include "streams/streams_group.h"

namespace tributary::group {

namespace {

using Description = wire::StreamsGroupDescribeResponse;

std::vector<Description::TopicInfo> describe_topics(const std::vector<Topology::Value::TopicInfo>& topics,
                                                    const TaskLayout* layout) {
  std::vector<Description::TopicInfo> described;
  for (const auto& topic : topics) {
    described.push_back({topic.name, layout != nullptr ? layout->partitions.at(topic.name) : topic.partitions,
                         topic.replication_factor});
    for (const auto& config : topic.topic_configs)
      described.back().topic_configs.push_back({config.key, config.value});
  }
  return described;
}

Description::Topology describe_topology(const Topology& topology, const TaskLayout* layout) {
  Description::Topology described{topology.value.epoch};
  described.subtopologies.emplace();
  for (const auto& part : topology.value.subtopologies) {
    described.subtopologies->push_back({part.subtopology_id, part.source_topics, part.repartition_sink_topics,
                                        describe_topics(part.state_changelog_topics, layout),
                                        describe_topics(part.repartition_source_topics, layout)});
  }
  return described;
}

}  // namespace

StreamsGroup::Response StreamsGroup::response_for(const ModernMember& member, const RequestInfo& info,
                                                  const Request& request, bool with_tasks) const {
  Response response{{.member_id = member.id,
                     .member_epoch = member.progress.epoch,
                     .heartbeat_interval_ms = heartbeat_interval_ms(member),
                     .task_offset_interval_ms = settings_.task_offset_interval_ms,
                     .acceptable_recovery_lag = settings_.acceptable_recovery_lag,
                     .endpoint_information_epoch = endpoints_epoch_},
                    layout_->missing};
  if (with_tasks)
    list_tasks(member.progress.assigned, response.active_tasks.emplace(), response.standby_tasks.emplace(),
               response.warmup_tasks.emplace());
  if (request.endpoint_information_epoch != endpoints_epoch_)
    response.partitions_by_user_endpoint = endpoints();
  const auto tell = [&](StreamsStatus status, std::string_view detail) {
    response.status->push_back({static_cast<int8_t>(status), detail});
  };
  if (member.profile.topology_epoch < topology_->value.epoch)
    tell(StreamsStatus::kStaleTopology, "The group has a newer topology than this member.");
  if (target_epoch_ < epoch_) {
    tell(StreamsStatus::kAssignmentDelayed,
         environment_.monotonic_ms() < first_assignment_ms_
             ? "The assignment waits for streams.initial.rebalance.delay.ms."
             : "The assignment waits for streams.assignment.interval.ms.");
  }
  if (layout_->obstacle) tell(*layout_->obstacle, layout_->detail);
  if (!shutdown_.empty()) tell(StreamsStatus::kShutdownApplication, shutdown_);
  const auto lacks = [&](const std::string& tag) { return !member.profile.tags.contains(tag); };
  if (info.version >= 1 && std::ranges::any_of(settings_.client_tags, lacks))
    tell(
        StreamsStatus::kMissingClientTags,
        "The member lacks a tag of streams.rack.aware.assignment.tags. Set client.tag.KEY for each of them.");
  return response;
}

// For interactive queries: which instance has the state of which partitions.
std::vector<StreamsHeartbeat::EndpointToPartitions> StreamsGroup::endpoints() const {
  std::vector<Response::EndpointToPartitions> all;
  if (with_endpoint_ == 0) return all;
  // Each thread of an instance is a member, but clients keep only one entry for an endpoint.
  std::map<std::pair<std::string_view, uint16_t>, Slots> instances;
  for (const auto& [id, member] : members()) {
    const auto& endpoint = member->profile.endpoint;
    if (!endpoint) continue;
    Slots& tasks = instances[{endpoint->first, endpoint->second}];
    tasks.insert(tasks.end(), member->progress.assigned.begin(), member->progress.assigned.end());
  }
  for (auto& [endpoint, of_threads] : instances) {
    const Slots tasks = normalized(std::move(of_threads));
    all.push_back({{endpoint.first, endpoint.second},
                   partitions_of(tasks, Role::kActive),
                   partitions_of(tasks, Role::kStandby)});
  }
  return all;
}

std::vector<StreamsHeartbeat::TopicPartition> StreamsGroup::partitions_of(const Slots& slots,
                                                                          Role role) const {
  std::vector<Response::TaskIds> tasks;
  to_lists(slots, role, tasks,
           [this](auto& list, const Uuid& source) { list.subtopology_id = subtopologies_.at(source); });
  std::vector<Response::TopicPartition> topics;
  for (const auto& list : tasks) {
    const auto* part = topology_->find(list.subtopology_id);
    if (part == nullptr) continue;
    for (const std::string_view topic : inputs_of(*part)) {
      const auto end = std::ranges::lower_bound(list.partitions, environment_.partition_count(topic));
      if (end != list.partitions.begin()) topics.push_back({topic, {list.partitions.begin(), end}});
    }
  }
  return topics;
}

StreamsGroup::Described StreamsGroup::describe() {
  follow_topics();
  Described group{.group_id = id_,
                  .group_state = state_name(state()),
                  .group_epoch = epoch_,
                  .assignment_epoch = target_epoch_,
                  .assignor_name = "sticky"};
  if (topology_) group.topology = describe_topology(*topology_, has_tasks() ? &*layout_ : nullptr);
  const auto list = [this](const Slots& slots, Description::Assignment& to) {
    list_tasks(slots, to.active_tasks, to.standby_tasks, to.warmup_tasks);
  };
  for (const auto& [id, member] : members()) {
    const Profile& profile = member->profile;
    auto& out = group.members.emplace_back(with_client<Description::Member>(profile));
    out.member_id = id;
    out.member_epoch = member->progress.epoch;
    out.topology_epoch = profile.topology_epoch;
    out.process_id = profile.process_id;
    if (profile.endpoint) out.user_endpoint = {profile.endpoint->first, profile.endpoint->second};
    for (const auto& [key, value] : profile.tags) out.client_tags.push_back({key, value});
    for (const auto& [task, offset] : member->task_offsets)
      out.task_offsets.push_back({subtopologies_.at(task.source), task.partition, offset});
    for (const auto& [task, offset] : member->task_end_offsets)
      out.task_end_offsets.push_back({subtopologies_.at(task.source), task.partition, offset});
    list(member->progress.assigned, out.assignment);
    list(member->target, out.target_assignment);
  }
  return group;
}

}  // namespace tributary::group
