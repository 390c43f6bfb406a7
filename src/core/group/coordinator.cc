#include "tributary/group/coordinator.h"

#include "cut_offsets.h"
#include "describe.h"
#include "groups.h"
#include "membership.h"
#include "offsets.h"
#include "share_offsets.h"
#include "tributary/group/answers.h"

namespace tributary::group {

using wire::ErrorCode;

struct Coordinator::Impl {
  Impl(const CoordinatorConfig& config, Environment& environment, CoordinatorProbe& probe)
      : groups(config, environment, probe),
        membership(groups),
        modern(groups, membership),
        offsets(groups, membership, modern),
        shares(groups, modern, offsets),
        fencing(groups, modern),
        cuts(groups, fencing, shares) {
    groups.on_loaded([this](Group& group, const StoredRecords& records) {
      modern.restore(group, records);
      membership.loaded(group);
    });
    groups.on_lost([this](Group& group) { modern.clear(group, ErrorCode::kCoordinatorNotAvailable); });
  }

  // While offsets are loaded again, the members stay in memory and their sessions go on.
  enum class Needs { kOffsets, kMembers };

  // Calls `serve` when the group is ready, or `refuse` if it cannot be loaded. Nearly always, the group is
  // ready already. Then nothing is copied.
  template <typename Request, typename Response, typename Serve, typename Refuse>
  void run(std::string_view id, const RequestInfo& info, const Request& request, Reply<Response> reply,
           Serve serve, Refuse refuse, Needs needs = Needs::kOffsets) {
    Group& group = groups.get(id);
    if (group.ready()) fencing.fence_if_recreated(group);
    if (group.ready() || (needs == Needs::kMembers && group.has_members())) {
      serve(*this, group, info, request, std::move(reply));
      return groups.update_cache_accounting(group);
    }
    groups.wait(group, [this, info, request, reply = std::move(reply), serve, refuse](Group& loaded,
                                                                                      ErrorCode error) {
      if (error != ErrorCode::kNone) return reply(refuse(info, request, error));
      serve(*this, loaded, info, request, reply);
    });
  }

  // Runs work that has no response, for example expiry.
  void run(std::string_view id, const std::function<void(Group&)>& work) {
    Group& group = groups.get(id);
    if (group.ready()) {
      work(group);
      return groups.update_cache_accounting(group);
    }
    groups.wait(
        group,
        [work](Group& loaded, ErrorCode error) {
          if (error == ErrorCode::kNone) work(loaded);
        },
        true);
  }

  template <typename Kind, typename Serve>
  void heartbeat(const RequestInfo& info, const typename Kind::Request& request,
                 Reply<typename Kind::Response> reply, Serve serve);
  template <typename Request, typename Response, typename Serve>
  void change_share_offsets(const RequestInfo& info, const Request& request, Reply<Response> reply,
                            Serve serve);
  template <typename Kind>
  void describe(const RequestInfo& info, std::string_view id, Reply<typename Kind::Described> reply);

  Groups groups;
  Membership membership;
  ModernMembership modern;
  Offsets offsets;
  ShareOffsets shares;
  Fencing fencing;
  CutOffsets cuts;
};

namespace {

// Turns a method of one of Impl's members into a function for run().
template <auto kPart, auto kMethod>
constexpr auto by = [](auto& impl, Group& group, const RequestInfo& info, const auto& request, auto&& reply) {
  ((impl.*kPart).*kMethod)(group, info, request, std::forward<decltype(reply)>(reply));
};

template <typename Response>
constexpr auto refuse_whole =
    [](const RequestInfo&, const auto&, ErrorCode error) { return refused_with<Response>({error, {}}); };

template <typename Part>
Part refuse_group(const RequestInfo&, std::string_view group, ErrorCode error) {
  Part part;
  part.group_id = group;
  part.error_code = error;
  return part;
}

}  // namespace

template <typename Kind, typename Serve>
void Coordinator::Impl::heartbeat(const RequestInfo& info, const typename Kind::Request& request,
                                  Reply<typename Kind::Response> reply, Serve serve) {
  using Response = typename Kind::Response;
  if (const auto valid = Kind::check(groups.config(), info.version, request); !valid)
    return reply(refused_with<Response>(valid.error()));
  run(request.group_id, info, request, std::move(reply), serve, refuse_whole<Response>);
}

template <typename Request, typename Response, typename Serve>
void Coordinator::Impl::change_share_offsets(const RequestInfo& info, const Request& request,
                                             Reply<Response> reply, Serve serve) {
  if (request.group_id.empty()) return reply({.error_code = ErrorCode::kInvalidGroupId});
  run(request.group_id, info, request, std::move(reply), serve, refuse_whole<Response>);
}

template <typename Kind>
void Coordinator::Impl::describe(const RequestInfo& info, std::string_view id,
                                 Reply<typename Kind::Described> reply) {
  run(id, info, id, std::move(reply), by<&Impl::modern, &ModernMembership::describe<Kind>>,
      refuse_group<typename Kind::Described>);
}

Coordinator::Coordinator(const CoordinatorConfig& config, Environment& environment, CoordinatorProbe& probe)
    : impl_(std::make_unique<Impl>(config, environment, probe)) {}

Coordinator::~Coordinator() {
  impl_->groups.for_each([this](Group& group) {
    impl_->membership.abandon(group, ErrorCode::kNotCoordinator);
    ShareOffsets::abandon(group);
  });
  impl_->groups.abandon();
}

void Coordinator::start(const std::vector<std::string>& groups_with_members) {
  for (const std::string& id : groups_with_members) impl_->groups.load(impl_->groups.get(id));
}

void Coordinator::join_group(const RequestInfo& info, const wire::JoinGroupRequest& request,
                             Reply<wire::JoinGroupResponse> reply) {
  const CoordinatorConfig& config = impl_->groups.config();
  if (request.group_id.empty()) return reply(refuse_join(info, request, ErrorCode::kInvalidGroupId));
  if (request.session_timeout_ms < config.min_session_timeout_ms ||
      request.session_timeout_ms > config.max_session_timeout_ms) {
    return reply(refuse_join(info, request, ErrorCode::kInvalidSessionTimeout));
  }
  impl_->run(request.group_id, info, request, std::move(reply), by<&Impl::modern, &ModernMembership::join>,
             refuse_join, Impl::Needs::kMembers);
}

void Coordinator::sync_group(const RequestInfo& info, const wire::SyncGroupRequest& request,
                             Reply<wire::SyncGroupResponse> reply) {
  if (request.group_id.empty()) return reply(refuse_sync(info, request, ErrorCode::kInvalidGroupId));
  if (impl_->groups.is_overdue())
    return reply(refuse_sync(info, request, ErrorCode::kCoordinatorNotAvailable));
  impl_->run(request.group_id, info, request, std::move(reply), by<&Impl::modern, &ModernMembership::sync>,
             refuse_sync, Impl::Needs::kMembers);
}

void Coordinator::heartbeat(const RequestInfo& info, const wire::HeartbeatRequest& request,
                            Reply<wire::HeartbeatResponse> reply) {
  if (request.group_id.empty()) return reply(refuse_heartbeat(info, request, ErrorCode::kInvalidGroupId));
  impl_->run(request.group_id, info, request, std::move(reply),
             by<&Impl::modern, &ModernMembership::classic_heartbeat>, refuse_heartbeat,
             Impl::Needs::kMembers);
}

void Coordinator::leave_group(const RequestInfo& info, const wire::LeaveGroupRequest& request,
                              Reply<wire::LeaveGroupResponse> reply) {
  if (request.group_id.empty()) return reply(refuse_leave(info, request, ErrorCode::kInvalidGroupId));
  impl_->run(request.group_id, info, request, std::move(reply), by<&Impl::modern, &ModernMembership::leave>,
             refuse_leave, Impl::Needs::kMembers);
}

void Coordinator::offset_commit(const RequestInfo& info, const wire::OffsetCommitRequest& request,
                                Reply<wire::OffsetCommitResponse> reply) {
  if (impl_->groups.is_overdue())
    return reply(refuse_commit(info, request, ErrorCode::kCoordinatorNotAvailable));
  const auto serve = [markers = impl_->groups.markers_appended()](
                         Impl& impl, Group& group, const RequestInfo& asked,
                         const wire::OffsetCommitRequest& commit, Reply<wire::OffsetCommitResponse> answer) {
    // The transaction may have ended while the group was loaded.
    if (asked.transaction && markers != impl.groups.markers_appended())
      return answer(refuse_commit(asked, commit, ErrorCode::kCoordinatorLoadInProgress));
    impl.offsets.commit(group, asked, commit, std::move(answer));
  };
  impl_->run(request.group_id, info, request, std::move(reply), serve, refuse_commit);
}

void Coordinator::offset_fetch(const RequestInfo& info, const FetchedGroup& group, bool require_stable,
                               Reply<FetchedOffsets> reply) {
  const auto run = [&](auto serve) {
    impl_->run(group.group_id, info, group, std::move(reply), serve, refuse_fetch);
  };
  if (require_stable) return run(by<&Impl::offsets, &Offsets::fetch_stable>);
  if (impl_->groups.is_writing(group.group_id))
    return impl_->offsets.fetch_visible(info, group, std::move(reply));
  run(by<&Impl::offsets, &Offsets::fetch>);
}

void Coordinator::offset_delete(const RequestInfo& info, const wire::OffsetDeleteRequest& request,
                                Reply<wire::OffsetDeleteResponse> reply) {
  if (request.group_id.empty()) return reply(refuse_offset_delete(info, request, ErrorCode::kInvalidGroupId));
  impl_->run(request.group_id, info, request, std::move(reply), by<&Impl::offsets, &Offsets::delete_offsets>,
             refuse_offset_delete);
}

void Coordinator::describe_group(const RequestInfo& info, std::string_view group,
                                 Reply<DescribedGroup> reply) {
  const auto serve = [](Impl&, Group& found, const RequestInfo& asked, std::string_view id,
                        const Reply<DescribedGroup>& answer) { describe(found, asked, id, answer); };
  impl_->run(group, info, group, std::move(reply), serve, refuse_describe);
}

void Coordinator::delete_group(std::string_view group, Reply<DeletedGroup> reply) {
  impl_->run(group, {}, group, std::move(reply), by<&Impl::shares, &ShareOffsets::delete_group>,
             refuse_delete);
}

void Coordinator::consumer_heartbeat(const RequestInfo& info,
                                     const wire::ConsumerGroupHeartbeatRequest& request,
                                     Reply<wire::ConsumerGroupHeartbeatResponse> reply) {
  impl_->heartbeat<ConsumerGroup>(info, request, std::move(reply),
                                  by<&Impl::modern, &ModernMembership::heartbeat<ConsumerGroup>>);
}

void Coordinator::streams_heartbeat(const RequestInfo& info,
                                    const wire::StreamsGroupHeartbeatRequest& request,
                                    Reply<StreamsHeartbeat> reply) {
  impl_->heartbeat<StreamsGroup>(info, request, std::move(reply),
                                 by<&Impl::modern, &ModernMembership::heartbeat<StreamsGroup>>);
}

void Coordinator::describe_consumer_group(const RequestInfo& info, std::string_view group,
                                          Reply<DescribedConsumerGroup> reply) {
  impl_->describe<ConsumerGroup>(info, group, std::move(reply));
}

void Coordinator::describe_streams_group(const RequestInfo& info, std::string_view group,
                                         Reply<DescribedStreamsGroup> reply) {
  impl_->describe<StreamsGroup>(info, group, std::move(reply));
}

void Coordinator::share_heartbeat(const RequestInfo& info, const wire::ShareGroupHeartbeatRequest& request,
                                  Reply<wire::ShareGroupHeartbeatResponse> reply) {
  impl_->heartbeat<ShareGroup>(info, request, std::move(reply), by<&Impl::shares, &ShareOffsets::heartbeat>);
}

void Coordinator::describe_share_group(const RequestInfo& info, std::string_view group,
                                       Reply<DescribedShareGroup> reply) {
  impl_->describe<ShareGroup>(info, group, std::move(reply));
}

void Coordinator::list_share_partitions(const RequestInfo& info, std::string_view group,
                                        Reply<DescribedShareOffsets> reply) {
  impl_->run(group, info, group, std::move(reply), by<&Impl::shares, &ShareOffsets::list>,
             refuse_group<DescribedShareOffsets>);
}

void Coordinator::alter_share_offsets(const RequestInfo& info,
                                      const wire::AlterShareGroupOffsetsRequest& request,
                                      Reply<wire::AlterShareGroupOffsetsResponse> reply) {
  impl_->change_share_offsets(info, request, std::move(reply), by<&Impl::shares, &ShareOffsets::alter>);
}

void Coordinator::delete_share_offsets(const RequestInfo& info,
                                       const wire::DeleteShareGroupOffsetsRequest& request,
                                       Reply<wire::DeleteShareGroupOffsetsResponse> reply) {
  impl_->change_share_offsets(info, request, std::move(reply),
                              by<&Impl::shares, &ShareOffsets::delete_offsets>);
}

void Coordinator::end_transaction(const wire::EndTxnMarker& marker, Environment::AppendDone done) {
  impl_->groups.end_transaction(marker, std::move(done));
}

std::string_view Coordinator::state_of(std::string_view group) const {
  const Group* found = impl_->groups.find(group);
  if (found == nullptr || !found->ready() || found->foreign) return "";
  if (found->modern) return state_name(found->modern->state());
  return found->exists ? state_name(found->classic.state()) : "Dead";
}

std::string_view Coordinator::protocol_type_of(std::string_view group) const {
  const Group* found = impl_->groups.find(group);
  if (found != nullptr && found->modern) return type_name(found->type());
  if (found == nullptr || !found->classic.protocol_type()) return "";
  return *found->classic.protocol_type();
}

GroupType Coordinator::type_of(std::string_view group) const {
  const Group* found = impl_->groups.find(group);
  return found == nullptr ? GroupType::kClassic : found->type();
}

void Coordinator::for_each_loaded(const std::function<void(std::string_view group)>& visit) const {
  impl_->groups.for_each([&](const Group& group) {
    if (group.ready() && group.exists) visit(group.id);
  });
}

void Coordinator::expire_offsets(std::string_view group) {
  impl_->run(group, [this](Group& found) { impl_->offsets.expire(found); });
}

void Coordinator::forget_topics(const std::vector<std::string>& topics, std::string_view group) {
  impl_->run(group, [this, topics](Group& found) {
    impl_->offsets.forget_topics(found, topics);
    impl_->shares.forget_deleted_topics(found);
    if (found.ready()) impl_->fencing.note_deleted(found, topics);
  });
}

void Coordinator::lower_offsets(const std::vector<std::string>& topics, std::string_view group, bool fences,
                                Lowered done) {
  const auto serve = [fences](Impl& impl, Group& found, const RequestInfo&,
                              const std::vector<std::string>& cut,
                              const Lowered& reply) { impl.cuts.lower(found, cut, fences, reply); };
  const auto refuse = [](const RequestInfo&, const auto&, ErrorCode error) {
    return "a group cannot be loaded: " + std::string(wire::error_name(error));
  };
  impl_->run(group, {}, topics, std::move(done), serve, refuse);
}

size_t Coordinator::loaded_groups() const { return impl_->groups.size(); }

}  // namespace tributary::group
