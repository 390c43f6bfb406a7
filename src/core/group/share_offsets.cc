#include "share_offsets.h"

#include <fmt/format.h>

#include "tributary/wire/arena.h"

namespace tributary::group {

namespace {

using AlteredOffsets = wire::AlterShareGroupOffsetsResponse;
using DeletedOffsets = wire::DeleteShareGroupOffsetsResponse;

ShareGroup* share_group_in(const Group& group) { return ModernMembership::as<ShareGroup>(group); }

bool has_failed(const StateStep& step) { return step.outcome.error != ErrorCode::kNone; }

void end_work(Group& group, ErrorCode error) {
  const auto work = std::exchange(group.state_work, nullptr);
  work->finish(error, work->steps);
}

Checked<void> may_change_offsets(const Group& group) {
  if (group.type() != GroupType::kShare) return not_found(group, GroupType::kShare);
  if (group.has_members())
    return refusal(ErrorCode::kNonEmptyGroup, "The group is not empty. Stop its members first.");
  if (group.state_work)
    return refusal(ErrorCode::kCoordinatorLoadInProgress,
                   "Another change of the group's offsets is in progress.");
  return {};
}

template <typename Item>
void set_error(Item& item, ErrorCode code, std::string_view message) {
  item.error_code = code;
  item.error_message = message;
}

// Fills in the response, with the errors that need no question. Returns the other partitions.
std::map<Slot, Offset> starts_in(const wire::AlterShareGroupOffsetsRequest& request,
                                 const Environment& environment, AlteredOffsets& response) {
  std::map<Slot, Offset> starts;
  for (const auto& topic : request.topics) {
    const Uuid id = environment.topic_id(topic.topic_name);
    const int32_t count = environment.partition_count(topic.topic_name);
    response.responses.push_back({.topic_name = topic.topic_name, .topic_id = id});
    for (const auto& asked : topic.partitions) {
      auto& answer = response.responses.back().partitions.emplace_back();
      answer.partition_index = asked.partition_index;
      if (count == 0 || asked.partition_index >= count) {
        set_error(answer, ErrorCode::kUnknownTopicOrPartition, "The topic or the partition does not exist.");
      } else if (asked.partition_index < 0 || asked.start_offset < share::kUndecided) {
        set_error(answer, ErrorCode::kInvalidRequest,
                  "The partition is negative, or the offset is below -1.");
      } else {
        starts[{id, asked.partition_index}] = asked.start_offset;
      }
    }
  }
  return starts;
}

}  // namespace

void ShareOffsets::heartbeat(Group& group, const RequestInfo& info, const ShareGroup::Request& request,
                             Reply<ShareGroup::Response> reply) {
  modern_.heartbeat<ShareGroup>(group, info, request, std::move(reply));
  if (group.type() == GroupType::kShare && !group.state_work) initialize(group);
}

void ShareOffsets::initialize(Group& group) {
  StateSteps missing = share_group_in(group)->begin_initialization();
  if (missing.empty()) return;
  run(group, std::move(missing), [this, &group](ErrorCode error, const StateSteps& steps) {
    if (error != ErrorCode::kNone) return;
    share_group_in(group)->end_initialization(steps);
    modern_.settle(group);
    const auto failed = std::ranges::find_if(
        steps, [](const StateStep& step) { return has_failed(step) && !step.has_found_state(); });
    groups_.environment().report(
        failed == steps.end()
            ? fmt::format("share group {:?} has initialized {} partitions", group.id, steps.size())
            : fmt::format("share group {:?} has partitions that cannot be assigned yet. {}", group.id,
                          fault_of(*failed).message));
  });
}

// Like Kafka, takes any other group for one without offsets.
void ShareOffsets::list(Group& group, const RequestInfo& info, std::string_view id,
                        Reply<DescribedShareOffsets> reply) {
  DescribedShareOffsets response{.group_id = id};
  const ShareGroup* shares = share_group_in(group);
  if (shares == nullptr) return reply(response);
  for (const Slot& slot : shares->initialized()) {
    if (response.topics.empty() || response.topics.back().topic_id != slot.source)
      response.topics.push_back(
          {.topic_name = groups_.environment().topic_name(slot.source), .topic_id = slot.source});
    response.topics.back().partitions.push_back({.partition_index = slot.partition});
  }
  std::erase_if(response.topics, [](const auto& topic) { return topic.topic_name.empty(); });
  modern_.answer(group, info.version, response, std::move(reply), {.group_id = id});
}

void ShareOffsets::alter(Group& group, const RequestInfo& info,
                         const wire::AlterShareGroupOffsetsRequest& request, Reply<AlteredOffsets> reply) {
  if (const auto allowed = may_change_offsets(group); !allowed && group.exists)
    return reply(refused_with<AlteredOffsets>(allowed.error()));
  AlteredOffsets response;
  const auto starts = starts_in(request, groups_.environment(), response);
  if (starts.empty()) return reply(response);
  if (!std::exchange(group.exists, true)) group.modern = modern_.make(group, GroupType::kShare);
  run(group, share_group_in(group)->begin_reset(starts),
      [this, &group, version = info.version, response = std::move(response), reply = std::move(reply)](
          ErrorCode error, const StateSteps& steps) mutable {
        if (error != ErrorCode::kNone) return reply({.error_code = error});
        share_group_in(group)->end_reset(steps);
        modern_.settle(group);
        wire::Arena texts;
        for (auto& topic : response.responses) {
          for (auto& answer : topic.partitions) {
            if (answer.error_code != ErrorCode::kNone) continue;
            const StateStep& step = *std::ranges::lower_bound(
                steps, Slot{topic.topic_id, answer.partition_index}, {}, &StateStep::slot);
            if (!has_failed(step)) continue;
            Refusal fault = fault_of(step);
            set_error(answer, fault.code, texts.keep(std::move(fault.message)));
          }
        }
        modern_.answer(group, version, response, std::move(reply));
      });
}

void ShareOffsets::delete_offsets(Group& group, const RequestInfo& info,
                                  const wire::DeleteShareGroupOffsetsRequest& request,
                                  Reply<DeletedOffsets> reply) {
  if (const auto allowed = may_change_offsets(group); !allowed)
    return reply(refused_with<DeletedOffsets>(allowed.error()));
  const std::set<Uuid> known = share_group_in(group)->topics_with_state();
  std::set<Uuid> topics;
  DeletedOffsets response;
  for (const auto& topic : request.topics) {
    auto& answer = response.responses.emplace_back();
    answer.topic_name = topic.topic_name;
    if (const Uuid id = groups_.environment().topic_id(topic.topic_name); id.is_zero()) {
      set_error(answer, ErrorCode::kUnknownTopicOrPartition, "The topic does not exist.");
    } else if (!known.contains(id)) {
      set_error(answer, ErrorCode::kUnknownTopicOrPartition, "The group has no offsets in this topic.");
    } else {
      topics.insert(answer.topic_id = id);
    }
  }
  if (topics.empty()) return modern_.answer(group, info.version, response, std::move(reply));
  run(group, share_group_in(group)->begin_deletion(topics),
      [this, &group, version = info.version, response = std::move(response), reply = std::move(reply)](
          ErrorCode error, const StateSteps& steps) mutable {
        if (error != ErrorCode::kNone) return reply({.error_code = error});
        share_group_in(group)->end_deletion(steps);
        modern_.settle(group);
        std::map<Uuid, Refusal> faults;
        for (const StateStep& step : steps) {
          if (has_failed(step)) faults.insert_or_assign(step.slot().source, fault_of(step));
        }
        for (auto& answer : response.responses) {
          if (const auto fault = faults.find(answer.topic_id); fault != faults.end())
            set_error(answer, fault->second.code, fault->second.message);
        }
        modern_.answer(group, version, response, std::move(reply));
      });
}

// If the states cannot be deleted, the group stays and remembers them for the next attempt.
void ShareOffsets::delete_group(Group& group, const RequestInfo& info, std::string_view id,
                                Reply<DeletedGroup> reply) {
  ShareGroup* shares = share_group_in(group);
  if (shares == nullptr || group.has_members())
    return offsets_.delete_group(group, info, id, std::move(reply));
  if (const auto allowed = may_change_offsets(group); !allowed)
    return reply({id, allowed.error().code, allowed.error().message});
  run(group, shares->begin_deletion(shares->topics_with_state()),
      [this, &group, id, reply = std::move(reply)](ErrorCode error, const StateSteps& steps) {
        if (error != ErrorCode::kNone) return reply({id, error});
        const auto failed = std::ranges::find_if(steps, has_failed);
        if (failed == steps.end()) return offsets_.delete_group(group, {}, id, reply);
        const Refusal fault = fault_of(*failed);
        reply({id, fault.code, fault.message});
      });
}

void ShareOffsets::forget_deleted_topics(Group& group) {
  if (ShareGroup* shares = share_group_in(group)) {
    shares->forget_deleted_topics();
    modern_.settle(group);
  }
}

void ShareOffsets::abandon(Group& group) {
  if (group.state_work) end_work(group, ErrorCode::kNotCoordinator);
}

void ShareOffsets::run(Group& group, StateSteps steps, StateWork::Finish finish) {
  TRIBUTARY_ASSERT(!group.state_work);
  group.state_work = std::make_shared<StateWork>(StateWork{std::move(steps), std::move(finish)});
  modern_.settle(group);
  groups_.when_journaled(group, [this, &group, work = std::weak_ptr(group.state_work)](ErrorCode error) {
    if (work.expired()) return;
    if (error != ErrorCode::kNone) return end_work(group, append_error_for_client(error));
    group.state_work->steps.empty() ? conclude(group) : send(group);
  });
}

void ShareOffsets::send(Group& group) {
  for (StateStep& step : group.state_work->steps) {
    groups_.environment().ask_share_coordinator(
        step.command, [this, &group, &step, work = std::weak_ptr(group.state_work)](share::Outcome outcome) {
          if (work.expired()) return;
          step.outcome = std::move(outcome);
          if (!group.state_work->unanswered.finish_one()) return;
          conclude(group);
          groups_.update_cache_accounting(group);
        });
  }
}

// If a later batch of the group has failed, the group is loaded again.
void ShareOffsets::conclude(Group& group) {
  const bool is_there = group.ready() && group.type() == GroupType::kShare;
  end_work(group, is_there ? ErrorCode::kNone : ErrorCode::kCoordinatorNotAvailable);
}

// Clients do not expect the errors of another coordinator.
Refusal ShareOffsets::fault_of(const StateStep& step) const {
  const auto& [error, message, state] = step.outcome;
  return {share::is_retriable(error) ? ErrorCode::kCoordinatorNotAvailable : error,
          shortened(fmt::format("The share coordinator of {}-{} has failed with {}{}{}",
                                groups_.environment().topic_name(step.slot().source), step.slot().partition,
                                wire::error_name(error), message.empty() ? "." : ": ", message))};
}

}  // namespace tributary::group
