#include "tributary/control/quorum_controller.h"

#include <fmt/format.h>

#include <deque>
#include <set>

#include "controller/only_broker.h"
#include "controller/producer_id_blocks.h"
#include "image/config_view.h"
#include "image/kept_records.h"
#include "plans/alter_acls.h"
#include "plans/alter_client_quotas.h"
#include "plans/alter_configs.h"
#include "plans/alter_partition.h"
#include "plans/alter_scram_credentials.h"
#include "plans/alter_tokens.h"
#include "plans/broker_changes.h"
#include "plans/broker_sessions.h"
#include "plans/create_partitions.h"
#include "plans/create_topics.h"
#include "plans/delete_topics.h"
#include "plans/elect_leaders.h"
#include "plans/error_responses.h"
#include "plans/lost_brokers.h"
#include "plans/node_ids.h"
#include "plans/own_moves.h"
#include "plans/reassign_partitions.h"
#include "plans/registration.h"
#include "plans/unregister_broker.h"
#include "plans/unregister_controller.h"
#include "plans/update_features.h"
#include "tributary/base/assert.h"
#include "tributary/control/current_settings.h"
#include "tributary/control/describe_quorum.h"
#include "tributary/control/metadata_version.h"
#include "tributary/control/supported_features.h"
#include "tributary/wire/records/metadata.h"

namespace tributary::control {

using wire::ErrorCode;

namespace {

constexpr size_t kMostElections = 1000;  // at a time, as in Kafka
constexpr int64_t kSpreadPauseMs = 1000;
constexpr int64_t kRetryMs = 100;
constexpr int64_t kElectAgainMs = 1000;  // while partitions have no leader

ErrorCode code_of(const Error& error) {
  if (error.code == Errc::kBusy) return ErrorCode::kNotController;
  return error.code == Errc::kTooLarge ? ErrorCode::kPolicyViolation : ErrorCode::kKafkaStorageError;
}

Planned<wire::AllocateProducerIdsResponse> plan_producer_ids(
    const OperationContext& context, const wire::AllocateProducerIdsRequest& request) {
  Planned<wire::AllocateProducerIdsResponse> planned;
  const auto broker = context.image.find_broker(NodeId{request.broker_id});
  const int64_t first = next_producer_ids(context.image, context.random);
  if (!broker || broker->epoch != request.broker_epoch) {
    planned.response.error_code = ErrorCode::kStaleBrokerEpoch;
  } else if (first > INT64_MAX - kProducerIdBlock) {
    planned.response.error_code = ErrorCode::kUnknownServerError;
  } else {
    wire::metadata::ProducerIdsRecord record;
    record.broker_id = request.broker_id;
    record.broker_epoch = request.broker_epoch;
    record.next_producer_id = first + kProducerIdBlock;
    planned.records.add(record);
    planned.response.producer_id_start = first;
    planned.response.producer_id_len = kProducerIdBlock;
  }
  return planned;
}

Planned<wire::ControllerRegistrationResponse> plan_controller(
    const OperationContext& context, const wire::ControllerRegistrationRequest& request) {
  Planned<wire::ControllerRegistrationResponse> planned;
  if (metadata_version(context.image) < kControllersMetadataVersion) {
    planned.response.error_code = ErrorCode::kUnsupportedVersion;
    planned.response.error_message =
        "The current MetadataVersion is too old to support controller registrations.";
    return planned;
  }
  wire::metadata::RegisterControllerRecord record;
  record.controller_id = request.controller_id;
  record.incarnation_id = request.incarnation_id;
  for (const auto& listener : request.listeners)
    record.end_points.push_back(
        {listener.name, listener.host, listener.port, listener.security_protocol, {}});
  for (const auto& feature : request.features) {
    record.features.push_back(
        {feature.name, feature.min_supported_version, feature.max_supported_version, {}});
  }
  planned.records.add(record);
  return planned;
}

// Stores the last id in the metadata log, because removed nodes may have had higher ids than the others.
Planned<wire::FindFoundersResponse> plan_node_id(const OperationContext& context,
                                                 const std::vector<quorum::Voter>& voters) {
  int32_t last = last_node_id(context.image);
  for (const quorum::Voter& voter : voters) last = std::max(last, raw(voter.id));
  Planned<wire::FindFoundersResponse> planned;
  keep_node_id(last + 1, planned.records);
  planned.response.offered_node_id = last + 1;
  return planned;
}

}  // namespace

struct QuorumController::Impl {
  struct Pending {
    Offset last;
    ImagePtr image;  // the response has views into it
    std::function<void(bool committed)> finish;
  };

  Impl(QuorumControllerOptions given, quorum::RaftNode& quorum)
      : options(std::move(given)),
        log(quorum),
        builder(options.replay),
        sessions(SessionTimes{}),
        lost_brokers(options.replace_after_ms) {}

  OperationContext context(wire::Arena& arena) const {
    const auto& single = options.single_node;
    return {.image = *head,
            .values = *options.values,
            .node = options.node_id,
            .log_directories = single ? std::span(single->log_directories) : std::span<const Uuid>(),
            .random = *options.random,
            .arena = arena,
            .disks = single ? own_disk : sessions.disks(),
            .one_node = single.has_value()};
  }
  // The brokers of a cluster report their inodes in heartbeats.
  void count_own_inodes() {
    if (!options.single_node || !head) return;
    const auto partitions = static_cast<uint64_t>(head->load(options.node_id).replicas);
    own_disk[options.node_id].inodes = options.single_node->count_inodes(partitions);
  }
  int64_t number(std::string_view name) const {
    return broker_number(*head, *options.values, options.node_id, name);
  }

  // An active controller that is cut off may have a successor, and then its image is outdated.
  bool may_answer(quorum::Moment now) const { return head && log.is_surely_leader(now); }

  template <typename Request, typename Response, typename Plan>
  void run(const Request& request, const Call& call, Reply<Response> reply, Plan plan);
  template <typename Response>
  void submit(const ImagePtr& image, Planned<Response> planned, const Call& call, Reply<Response> reply);
  Status write(RecordList records, quorum::Moment now);
  Status write_batch(const RecordList& records, quorum::Moment now);
  void write_own(RecordList records, std::string_view what, quorum::Moment now);
  void bootstrap(quorum::Moment now);
  void fence_lost_brokers(quorum::Moment now);
  void resume_registrations(quorum::Moment now);
  void balance_leaders(quorum::Moment now);
  void find_missing_leaders(quorum::Moment now);
  void log_elections(const MissingLeaders::Notes& notes) const;
  void replace_lost_brokers(quorum::Moment now);
  void spread_over_new_racks(quorum::Moment now);
  void enable_elr(quorum::Moment now);
  bool has_other_kinds_of_brokers();
  int64_t next_empty_record_ms();

  QuorumControllerOptions options;
  quorum::RaftNode& log;
  ImageBuilder builder;  // of `head`
  ImagePtr head;         // has all records written, committed or not; null on a standby
  BrokerSessions sessions;
  std::map<NodeId, DiskUse> own_disk;  // of a single node
  std::deque<Pending> pending;
  Offset committed = -1;
  Offset written = -1;
  int64_t written_ms = 0;
  int64_t retry_ms = 0;  // when to go on after a write that failed, for example because the disk is full
  int64_t next_balance_ms = 0;
  int64_t next_election_ms = 0;  // for partitions without a leader
  std::string leaderless;        // why partitions had no leader at the last election
  bool has_logged_leaderless = false;
  std::set<NodeId> ended;  // brokers whose process is known to be gone, until they are fenced
  // Registrations that wait until the broker's previous process is fenced.
  std::map<NodeId, std::function<void(quorum::Moment)>> registrations;
  LostBrokers lost_brokers;
  int64_t next_spread_ms = INT64_MAX;
  int64_t next_sweep_ms = INT64_MAX;  // for expired delegation tokens
  // The cached result of has_other_kinds_of_brokers().
  ImagePtr looked_at;
  bool has_others = false;
};

QuorumController::QuorumController(QuorumControllerOptions options, quorum::RaftNode& log)
    : impl_(std::make_unique<Impl>(std::move(options), log)) {}
QuorumController::~QuorumController() = default;

// ---- becoming the active controller, or a standby

bool QuorumController::is_active() const { return impl_->head != nullptr; }

void QuorumController::activate(const ImagePtr& image, bool in_transaction, quorum::Moment now) {
  TRIBUTARY_ASSERT(!is_active(), "requests of the last epoch may still wait");
  Impl& impl = *impl_;
  impl.builder = ImageBuilder(impl.options.replay, *image);
  impl.head = image;
  impl.committed = impl.written = impl.log.high_watermark() - 1;
  impl.written_ms = now.monotonic_ms;
  impl.sessions =
      BrokerSessions(SessionTimes{.session_ms = impl.number("broker.session.timeout.ms"),
                                  .silence_ms = impl.options.values->get_long("broker.silence.timeout.ms")});
  impl.sessions.begin(*image, now.monotonic_ms);
  impl.next_balance_ms = now.monotonic_ms + impl.number("leader.imbalance.check.interval.seconds") * 1000;
  impl.lost_brokers = LostBrokers(impl.options.replace_after_ms);
  impl.next_spread_ms = now.monotonic_ms + kSpreadPauseMs;
  impl.next_election_ms = now.monotonic_ms;
  impl.next_sweep_ms = next_token_sweep(*impl.options.values, now.monotonic_ms);
  impl.leaderless.clear();
  impl.ended.clear();
  if (in_transaction) {
    // `image` is the state before the transaction, so the abort record need not be replayed here.
    wire::metadata::AbortTransactionRecord abort;
    abort.reason = "Controller failover";
    const std::vector<uint8_t> value = encode_record(abort);
    const ByteView only(value);
    if (const auto appended = impl.log.append({&only, 1}, now.wall_ms)) impl.written = *appended;
  }
  if (image->features().empty()) impl.bootstrap(now);
  check_invariants();
}

void QuorumController::check_invariants() const {
  const Impl& impl = *impl_;
  TRIBUTARY_ASSERT(is_active() || (impl.pending.empty() && impl.registrations.empty()), "none would answer");
  if (!is_active()) return;
  TRIBUTARY_ASSERT(impl.head->offset() <= impl.written, "the image has records that were not written");
  TRIBUTARY_ASSERT(impl.written < impl.log.end_offset());
  TRIBUTARY_ASSERT(impl.committed < impl.log.high_watermark());
  TRIBUTARY_ASSERT(std::ranges::is_sorted(impl.pending, {}, &Impl::Pending::last));
  for (const Impl::Pending& waiting : impl.pending)
    TRIBUTARY_ASSERT(impl.committed < waiting.last && waiting.last <= impl.written);
  impl.head->check_invariants();
}

void QuorumController::deactivate() {
  Impl& impl = *impl_;
  impl.head = nullptr;
  for (Impl::Pending& waiting : std::exchange(impl.pending, {})) waiting.finish(false);
  impl.resume_registrations({});
}

void QuorumController::on_commit(Offset last) {
  Impl& impl = *impl_;
  impl.committed = last;
  while (!impl.pending.empty() && impl.pending.front().last <= last) {
    const Impl::Pending done = std::move(impl.pending.front());
    impl.pending.pop_front();
    done.finish(true);
  }
}

void QuorumController::set_values(std::shared_ptr<const config::Values> values) {
  impl_->options.values = std::move(values);
}

const config::Values& QuorumController::values() const { return *impl_->options.values; }

// ---- writing

void QuorumController::Impl::bootstrap(quorum::Moment now) {
  const auto formatted = options.read_bootstrap();
  if (formatted) {
    const int16_t elr_level = options.single_node ? 0 : 1;
    const bool heals = !options.single_node && !options.values->is_set(kBalanceMode);
    return write_own(
        bootstrap_records(*formatted, elr_level, options.values->get_string(kMinInsyncReplicas), heals),
        "bootstrap the cluster's metadata", now);
  }
  retry_ms = now.monotonic_ms + kRetryMs;
  options.on_note(fmt::format("cannot bootstrap the cluster's metadata: {}", formatted.error().message));
}

// Writes the records of a request as one batch, so that they are committed together, unless it is too large.
Status QuorumController::Impl::write(RecordList records, quorum::Moment now) {
  for (const RecordList& batch : std::move(records).into_batches()) TRIBUTARY_TRY(write_batch(batch, now));
  return {};
}

// Replays the records here first, because a record that a node cannot replay must never be committed.
Status QuorumController::Impl::write_batch(const RecordList& records, quorum::Moment now) {
  TRIBUTARY_ASSERT(head, "a standby writes nothing");
  const std::vector<ByteView> values = records.views();
  const Offset last = log.end_offset() + static_cast<Offset>(values.size()) - 1;
  const ImagePtr before = head;
  const auto attempt = [&]() -> Status {
    for (const ByteView value : values) TRIBUTARY_TRY(builder.apply(value));
    TRIBUTARY_ASSIGN(head, builder.publish(last, log.leader().epoch));
    TRIBUTARY_ASSIGN(written, log.append(values, now.wall_ms));
    TRIBUTARY_ASSERT(written == last, "the image is of offset {}, the records end at {}", last, written);
    return {};
  };
  Status done = attempt();
  written_ms = now.monotonic_ms;
  // The attempt may have ended this node's leadership. Then `head` is null.
  if (!done && head) {
    builder = ImageBuilder(options.replay, *before);
    head = before;
  }
  return done;
}

void QuorumController::Impl::write_own(RecordList records, std::string_view what, quorum::Moment now) {
  if (records.empty()) return;
  const Status done = write(std::move(records), now);
  if (done) return;
  retry_ms = now.monotonic_ms + kRetryMs;
  options.on_note(fmt::format("cannot {}: {}", what, done.error().message));
}

// ---- requests

// A response that changes nothing waits too, because it may depend on records that are not committed yet.
template <typename Response>
void QuorumController::Impl::submit(const ImagePtr& image, Planned<Response> planned, const Call& call,
                                    Reply<Response> reply) {
  if (const Status done = write(std::move(planned.records), call.now); !done) {
    refuse_all(planned.response, code_of(done.error()), call.arena.keep(done.error().message));
    return reply(planned.response);
  }
  if (committed >= written) return reply(planned.response);
  pending.push_back(
      {written, image,
       [response = std::move(planned.response), reply = std::move(reply)](bool success) mutable {
         if (!success)
           refuse_all(response, ErrorCode::kNotController, "Another node has become the active controller.");
         reply(response);
       }});
}

template <typename Request, typename Response, typename Plan>
void QuorumController::Impl::run(const Request& request, const Call& call, Reply<Response> reply, Plan plan) {
  if (may_answer(call.now)) {
    const ImagePtr image = head;
    return submit<Response>(image, plan(context(call.arena)), call, std::move(reply));
  }
  // Some responses have no error code of their own, only one per item.
  Response response;
  if constexpr (requires { response.error_code; }) {
    response.error_code = ErrorCode::kNotController;
  } else if constexpr (Request::kKey != wire::ApiKey::kFindFounders) {
    response = wire::response_with<Response>(request, {.code = ErrorCode::kNotController,
                                                       .message = "This is not the active controller.",
                                                       .most_messages = SIZE_MAX});
  }
  reply(response);
}

void QuorumController::handle(const wire::BrokerRegistrationRequest& request, Call call,
                              Reply<wire::BrokerRegistrationResponse> reply) {
  // The broker of a single node never waits for its previous process to be fenced.
  if (impl_->options.single_node) {
    return impl_->run(request, call, std::move(reply), [&](const OperationContext& context) {
      return register_only_broker(context, request, impl_->log.end_offset());
    });
  }
  const NodeId id{request.broker_id};
  if (impl_->may_answer(call.now) &&
      impl_->sessions.succeeds_unfenced(*impl_->head, request, impl_->options.cluster_id,
                                        call.now.monotonic_ms)) {
    if (impl_->registrations.contains(id)) {
      wire::BrokerRegistrationResponse busy;
      busy.error_code = ErrorCode::kRequestTimedOut;
      return reply(busy);
    }
    impl_->registrations[id] = [this, &request, call, reply = std::move(reply)](quorum::Moment now) {
      handle(request, {call.version, call.arena, now}, reply);
    };
    return expire_broker(id, impl_->head->find_broker(id)->epoch, call.now);
  }
  impl_->run(request, call, std::move(reply), [&](const OperationContext& context) {
    return impl_->sessions.register_broker(context, request, impl_->options.cluster_id,
                                           impl_->log.end_offset(), call.now.monotonic_ms);
  });
}

void QuorumController::handle(const wire::BrokerHeartbeatRequest& request, Call call,
                              Reply<wire::BrokerHeartbeatResponse> reply) {
  if (is_active() && !impl_->may_answer(call.now))
    impl_->sessions.note_unanswered(*impl_->head, request, call.now.monotonic_ms);
  impl_->run(request, call, std::move(reply), [&](const OperationContext& context) {
    if (context.one_node) return answer_only_broker(context, request);
    auto planned =
        impl_->sessions.heartbeat(context, request, impl_->log.end_offset(), call.now.monotonic_ms);
    if (!planned.records.empty()) impl_->next_spread_ms = call.now.monotonic_ms + kSpreadPauseMs;
    if (impl_->sessions.take_news_of_logs() || !planned.records.empty())
      impl_->next_election_ms = call.now.monotonic_ms;
    if (const std::string note = impl_->sessions.take_note(); !note.empty()) impl_->options.on_note(note);
    return planned;
  });
}

void QuorumController::handle(const wire::ControllerRegistrationRequest& request, Call call,
                              Reply<wire::ControllerRegistrationResponse> reply) {
  impl_->run(request, call, std::move(reply),
             [&](const OperationContext& context) { return plan_controller(context, request); });
}

void QuorumController::handle(const wire::AlterPartitionRequest& request, Call call,
                              Reply<wire::AlterPartitionResponse> reply) {
  impl_->run(request, call, std::move(reply), [&](const OperationContext& context) {
    return plan_alter_partition(context, request, [&](NodeId broker) {
      return impl_->sessions.has_just_beaten(broker, call.now.monotonic_ms);
    });
  });
}

void QuorumController::handle(const wire::AssignReplicasToDirsRequest& request, Call call,
                              Reply<wire::AssignReplicasToDirsResponse> reply) {
  impl_->run(request, call, std::move(reply), [&](const OperationContext& context) {
    impl_->next_election_ms = call.now.monotonic_ms;  // a replica may have come online
    return plan_assign_directories(context, request);
  });
}

void QuorumController::handle(const wire::AllocateProducerIdsRequest& request, Call call,
                              Reply<wire::AllocateProducerIdsResponse> reply) {
  impl_->run(request, call, std::move(reply),
             [&](const OperationContext& context) { return plan_producer_ids(context, request); });
}

void QuorumController::handle(const wire::CreateTopicsRequest& request, Call call,
                              Reply<wire::CreateTopicsResponse> reply) {
  impl_->count_own_inodes();
  impl_->run(request, call, std::move(reply),
             [&](const OperationContext& context) { return plan_create_topics(context, request); });
}

void QuorumController::handle(const wire::DeleteTopicsRequest& request, Call call,
                              Reply<wire::DeleteTopicsResponse> reply) {
  impl_->run(request, call, std::move(reply), [&](const OperationContext& context) {
    return plan_delete_topics(context, request, call.version);
  });
}

void QuorumController::handle(const wire::CreatePartitionsRequest& request, Call call,
                              Reply<wire::CreatePartitionsResponse> reply) {
  impl_->count_own_inodes();
  impl_->run(request, call, std::move(reply),
             [&](const OperationContext& context) { return plan_create_partitions(context, request); });
}

void QuorumController::handle(const wire::CreateAclsRequest& request, Call call,
                              Reply<wire::CreateAclsResponse> reply) {
  impl_->run(request, call, std::move(reply), [&](const OperationContext& context) {
    return plan_create_acls(context, request, impl_->log.voters());
  });
}

void QuorumController::handle(const wire::DeleteAclsRequest& request, Call call,
                              Reply<wire::DeleteAclsResponse> reply) {
  impl_->run(request, call, std::move(reply),
             [&](const OperationContext& context) { return plan_delete_acls(context, request); });
}

void QuorumController::handle(const wire::AlterConfigsRequest& request, Call call,
                              Reply<wire::AlterConfigsResponse> reply) {
  impl_->run(request, call, std::move(reply),
             [&](const OperationContext& context) { return plan_alter_configs(context, request); });
}

void QuorumController::handle(const wire::IncrementalAlterConfigsRequest& request, Call call,
                              Reply<wire::IncrementalAlterConfigsResponse> reply) {
  impl_->run(request, call, std::move(reply), [&](const OperationContext& context) {
    return plan_incremental_alter_configs(context, request);
  });
}

void QuorumController::handle(const wire::AlterClientQuotasRequest& request, Call call,
                              Reply<wire::AlterClientQuotasResponse> reply) {
  impl_->run(request, call, std::move(reply),
             [&](const OperationContext& context) { return plan_alter_client_quotas(context, request); });
}

void QuorumController::handle(const wire::AlterUserScramCredentialsRequest& request, Call call,
                              Reply<wire::AlterUserScramCredentialsResponse> reply) {
  impl_->run(request, call, std::move(reply),
             [&](const OperationContext& context) { return plan_alter_scram_credentials(context, request); });
}

void QuorumController::handle(const wire::ElectLeadersRequest& request, Call call,
                              Reply<wire::ElectLeadersResponse> reply) {
  impl_->run(request, call, std::move(reply), [&](const OperationContext& context) {
    MissingLeaders missing(context, impl_->sessions.logs(context.image, call.now.monotonic_ms));
    auto planned = plan_elect_leaders(context, request, missing);
    impl_->log_elections(missing.take_notes());
    return planned;
  });
}

void QuorumController::handle(const wire::AlterPartitionReassignmentsRequest& request, Call call,
                              Reply<wire::AlterPartitionReassignmentsResponse> reply) {
  impl_->run(request, call, std::move(reply),
             [&](const OperationContext& context) { return plan_reassignments(context, request); });
}

void QuorumController::handle(const wire::ListPartitionReassignmentsRequest& request, Call call,
                              Reply<wire::ListPartitionReassignmentsResponse> reply) {
  impl_->run(request, call, std::move(reply), [&](const OperationContext& context) {
    return Planned<wire::ListPartitionReassignmentsResponse>{
        list_reassignments(context.image, request, context.arena), {}};
  });
}

void QuorumController::handle(const wire::UpdateFeaturesRequest& request, Call call,
                              Reply<wire::UpdateFeaturesResponse> reply) {
  impl_->run(request, call, std::move(reply), [&](const OperationContext& context) {
    return plan_update_features(context, request, call.version, impl_->log.describe(call.now.wall_ms).nodes);
  });
}

void QuorumController::handle(const wire::UnregisterBrokerRequest& request, Call call,
                              Reply<wire::UnregisterBrokerResponse> reply) {
  impl_->run(request, call, std::move(reply),
             [&](const OperationContext& context) { return plan_unregister_broker(context, request); });
}

void QuorumController::handle(const wire::UnregisterControllerRequest& request, Call call,
                              Reply<wire::UnregisterControllerResponse> reply) {
  impl_->run(request, call, std::move(reply),
             [&](const OperationContext& context) { return plan_unregister_controller(context, request); });
}

void QuorumController::handle(const wire::DescribeQuorumRequest& request, Call call,
                              const Reply<wire::DescribeQuorumResponse>& reply) {
  if (impl_->may_answer(call.now))
    return reply(describe_quorum_facts(impl_->log.describe(call.now.wall_ms), request, call.arena));
  wire::DescribeQuorumResponse response;
  response.error_code = ErrorCode::kNotLeaderOrFollower;
  reply(response);
}

void QuorumController::handle(const wire::FindFoundersRequest& request, Call call,
                              Reply<wire::FindFoundersResponse> reply) {
  impl_->run(request, call, std::move(reply), [&](const OperationContext& context) {
    return plan_node_id(context, impl_->log.describe(call.now.wall_ms).nodes);
  });
}

template <typename Request, typename Response>
void QuorumController::handle_token(const Request& request, std::string_view caller, Call call,
                                    Reply<Response> reply) {
  impl_->run(request, call, std::move(reply), [&](const OperationContext& context) {
    return plan_token(context, request, caller, call.now.wall_ms);
  });
}
template void QuorumController::handle_token(const wire::CreateDelegationTokenRequest&, std::string_view,
                                             Call, Reply<wire::CreateDelegationTokenResponse>);
template void QuorumController::handle_token(const wire::RenewDelegationTokenRequest&, std::string_view, Call,
                                             Reply<wire::RenewDelegationTokenResponse>);
template void QuorumController::handle_token(const wire::ExpireDelegationTokenRequest&, std::string_view,
                                             Call, Reply<wire::ExpireDelegationTokenResponse>);

// ---- what the controller does on its own

void QuorumController::Impl::fence_lost_brokers(quorum::Moment now) {
  const std::vector<NodeId> lost = sessions.find_lost(*head, now.monotonic_ms);
  if (!lost.empty()) {
    for (const NodeId id : lost) {
      options.on_note(
          fmt::format("fencing broker {}: {}", raw(id),
                      ended.contains(id) ? "its process has ended" : "it has sent no heartbeat in time"));
    }
    ended.clear();
    wire::Arena arena;
    const ImagePtr image = head;
    write_own(fence_brokers(context(arena), lost), "fence a broker", now);
    for (const NodeId id : lost) sessions.note_fenced(id, written);
    next_election_ms = now.monotonic_ms;
  }
  resume_registrations(now);
}

void QuorumController::Impl::resume_registrations(quorum::Moment now) {
  for (auto& [id, resume] : std::exchange(registrations, {})) {
    const auto broker = head ? head->find_broker(id) : nullptr;
    if (broker && !broker->fenced && !sessions.is_alive(*broker, now.monotonic_ms)) {
      registrations.emplace(id, std::move(resume));
    } else {
      resume(now);
    }
  }
}

std::vector<std::shared_ptr<const BrokerImage>> QuorumController::take_suspects(quorum::Moment now) {
  if (!is_active() || impl_->options.single_node) return {};
  return impl_->sessions.take_suspects(*impl_->head, now.monotonic_ms);
}

std::shared_ptr<const BrokerImage> QuorumController::find_unfenced(NodeId id) const {
  const auto broker = is_active() ? impl_->head->find_broker(id) : nullptr;
  return broker && !broker->fenced ? broker : nullptr;
}

void QuorumController::expire_broker(NodeId id, int64_t epoch, quorum::Moment now) {
  const auto broker = find_unfenced(id);
  if (!broker || broker->epoch != epoch) return;
  impl_->sessions.expire(id);
  impl_->ended.insert(id);
  if (now.monotonic_ms >= impl_->retry_ms) impl_->fence_lost_brokers(now);
}

void QuorumController::note_answer(NodeId id) {
  if (is_active()) impl_->sessions.note_busy(id);
}

void QuorumController::tick(quorum::Moment now) {
  Impl& impl = *impl_;
  impl.sessions.note_slow_disk(impl.log.status().slow_sync_ms);
  impl.sessions.set_allowance(now.allowance_ms);
  if (!is_active() || now.monotonic_ms < impl.retry_ms) return;
  if (impl.head->features().empty()) return impl.bootstrap(now);
  if (now.monotonic_ms >= impl.next_sweep_ms) {
    impl.next_sweep_ms = next_token_sweep(*impl.options.values, now.monotonic_ms);
    impl.write_own(remove_expired_tokens(*impl.head, now.wall_ms), "remove expired tokens", now);
  }
  if (impl.options.single_node || !is_active()) return;
  impl.fence_lost_brokers(now);
  if (is_active()) impl.find_missing_leaders(now);
  if (is_active()) impl.balance_leaders(now);
  if (is_active()) impl.replace_lost_brokers(now);
  if (is_active() && now.monotonic_ms >= impl.next_spread_ms) impl.enable_elr(now);
  if (is_active()) impl.spread_over_new_racks(now);
  if (!is_active() || now.monotonic_ms < impl.next_empty_record_ms()) return;
  RecordList records;
  records.add(wire::metadata::NoOpRecord{});
  impl.write_own(std::move(records), "write to the metadata log", now);
}

void QuorumController::Impl::balance_leaders(quorum::Moment now) {
  if (now.monotonic_ms < next_balance_ms) return;
  next_balance_ms = now.monotonic_ms + number("leader.imbalance.check.interval.seconds") * 1000;
  if (!options.values->get_bool("auto.leader.rebalance.enable")) return;
  wire::Arena arena;
  const ImagePtr image = head;
  write_own(elect_preferred_leaders(context(arena), kMostElections), "balance leaders", now);
}

// Most partitions wait only for a moment. The log names the reasons when two rounds find the same ones.
void QuorumController::Impl::find_missing_leaders(quorum::Moment now) {
  if (now.monotonic_ms < next_election_ms) return;
  wire::Arena arena;
  const ImagePtr image = head;
  ElectionRound round =
      elect_missing_leaders(context(arena), sessions.logs(*image, now.monotonic_ms), kMostElections);
  const bool waits = !round.waiting.empty();
  const bool is_same = std::exchange(leaderless, round.waiting) == round.waiting;
  if (!std::exchange(has_logged_leaderless, is_same) && is_same && waits) options.on_warning(leaderless);
  const int64_t usual_ms = number("unclean.leader.election.interval.ms");
  const int64_t pause_ms = waits || !round.records.empty() ? std::min(kElectAgainMs, usual_ms) : usual_ms;
  next_election_ms = now.monotonic_ms + (round.is_full ? 0 : pause_ms);
  log_elections(round.notes);
  write_own(std::move(round.records), "elect missing leaders", now);
}

void QuorumController::Impl::log_elections(const MissingLeaders::Notes& notes) const {
  for (const std::string& note : notes.elected) options.on_note(note);
  for (const std::string& note : notes.unclean) options.on_warning(note);
}

void QuorumController::Impl::replace_lost_brokers(quorum::Moment now) {
  wire::Arena arena;
  const ImagePtr image = head;
  LostBrokers::Step step = lost_brokers.next(context(arena), sessions, now.monotonic_ms);
  if (!step.note.empty()) options.on_note(step.note);
  write_own(std::move(step.records), "replace a broker", now);
}

// Runs after each change of a broker, because the broker may be the first one in its rack.
void QuorumController::Impl::spread_over_new_racks(quorum::Moment now) {
  if (now.monotonic_ms < next_spread_ms) return;
  wire::Arena arena;
  const ImagePtr image = head;
  MoveStep step = spread_replicas(context(arena));
  next_spread_ms = step.goes_on ? now.monotonic_ms + kSpreadPauseMs : INT64_MAX;
  write_own(std::move(step.records), "move replicas to another rack", now);
}

void QuorumController::Impl::enable_elr(quorum::Moment now) {
  wire::Arena arena;
  const ImagePtr image = head;
  RecordList records = enable_elr_of_grown_cluster(context(arena), log.describe(now.wall_ms).nodes);
  if (records.empty()) return;
  options.on_note("turning eligible leader replicas on, because the cluster has several brokers");
  write_own(std::move(records), "turn eligible leader replicas on", now);
}

// Apache Kafka's brokers assume that a controller is dead if its log does not grow.
bool QuorumController::Impl::has_other_kinds_of_brokers() {
  if (std::exchange(looked_at, head) == head) return has_others;
  return has_others = std::ranges::any_of(
             head->brokers(), [](const auto& entry) { return !is_tributary(entry.second->features); });
}

// Apache Kafka's brokers expect these records. Voters need a few: if the log did not grow, they could not
// notice that the disk of one of them was rolled back.
int64_t QuorumController::Impl::next_empty_record_ms() {
  constexpr int64_t kIdleMsOfVoters = 5000;
  const int64_t idle_ms = number("metadata.max.idle.interval.ms");
  if (idle_ms <= 0) return INT64_MAX;
  if (has_other_kinds_of_brokers()) return written_ms + idle_ms;
  return log.voters().size() > 1 ? written_ms + std::max(idle_ms, kIdleMsOfVoters) : INT64_MAX;
}

int64_t QuorumController::wake_time() const {
  Impl& impl = *impl_;
  if (!is_active()) return INT64_MAX;
  if (impl.head->features().empty()) return impl.retry_ms;
  if (impl.options.single_node) return std::max(impl.next_sweep_ms, impl.retry_ms);
  int64_t first = std::min({impl.next_balance_ms, impl.next_election_ms, impl.next_spread_ms});
  first = std::min({first, impl.lost_brokers.wake_time(), impl.sessions.wake_time()});
  first = std::min({first, impl.next_empty_record_ms(), impl.next_sweep_ms});
  return std::max(first, impl.retry_ms);
}

std::optional<Uuid> registered_controller(const Image& image, NodeId controller) {
  using Record = wire::metadata::RegisterControllerRecord;
  const auto record = find_kept<Record>(image, controller_key(raw(controller)));
  return record ? std::optional(record->incarnation_id) : std::nullopt;
}

}  // namespace tributary::control
