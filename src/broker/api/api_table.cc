#include "api/api_table.h"

#include <array>
#include <tuple>

#include "api/delegation_tokens.h"
#include "api/handler.h"
#include "api/handlers.h"
#include "api/modern_groups.h"
#include "api/transaction_handlers.h"
#include "security/no_login_due.h"
#include "share_state/state_handlers.h"
#include "shares/share_fetch.h"
#include "tributary/wire/messages/add_raft_voter.h"
#include "tributary/wire/messages/alter_client_quotas.h"
#include "tributary/wire/messages/delete_topics.h"
#include "tributary/wire/messages/describe_quorum.h"
#include "tributary/wire/messages/elect_leaders.h"
#include "tributary/wire/messages/list_partition_reassignments.h"
#include "tributary/wire/messages/remove_raft_voter.h"
#include "tributary/wire/messages/unregister_broker.h"
#include "tributary/wire/messages/unregister_controller.h"
#include "tributary/wire/messages/update_features.h"

namespace tributary::broker {
namespace {

template <typename Message>
constexpr Api row(void (*function)(std::shared_ptr<Request>), Requirement needs) {
  return {
      Message::kKey, Message::kMinVersion, Message::kMaxVersion, Message::kMinVersion, function, needs, 0};
}

constexpr Api advertised_from(int16_t min_version, Api api) {
  api.advertised_min = min_version;
  return api;
}

// Versions that Kafka calls unstable are not served.
constexpr Api up_to(int16_t max_version, Api api) {
  api.max_version = max_version;
  return api;
}

constexpr Api in_clusters(Api api) {
  api.in_clusters = true;
  return api;
}
// The appends of a connection reach each log in order, so its requests need not wait for each other.
constexpr Api pipelined(Api api) {
  api.pipelined = true;
  return api;
}
constexpr Api audited(Api api) {
  api.audited = true;
  return api;
}
// The active controller answers, and checks the rights again. A handler looks into the request before it
// forwards it.
constexpr Api forwarded(Api api) {
  api.forwarded = true;
  return api;
}
template <typename Message>
constexpr Api forwarded(Requirement needs) {
  return forwarded(row<Message>(nullptr, needs));
}

template <typename Message, auto kFunction>
constexpr Api handled(Requirement needs) {
  return row<Message>(&handle<Message, kFunction>, needs);
}
template <typename Message, auto kFunction>
constexpr Api parked(Requirement needs) {
  return row<Message>(&park<Message, kFunction>, needs);
}
template <typename Message, auto kFunction>
constexpr Api answered(Requirement needs) {
  return row<Message>(&answer<Message, kFunction>, needs);
}
template <typename Message, auto kFunction>
constexpr Api controlled(Requirement needs) {
  return row<Message>(&control<Message, kFunction>, needs);
}
template <typename Message>
constexpr Api for_tokens(Requirement needs) {
  return forwarded(handled<Message, &forward_token_request<Message>>(needs));
}
template <share::Verb kVerb>
constexpr Api for_share_state(Requirement needs) {
  return handled<typename StateApi<kVerb>::Request, &serve_share_state<kVerb>>(needs);
}

template <typename Message>
void to_client_metrics(RequestPtr request, const Message& message) {
  ClientMetrics& metrics = request->services().client_metrics;
  metrics.serve(std::move(request), message);
}
template <typename Message>
constexpr Api for_telemetry() {
  return handled<Message, &to_client_metrics<Message>>(Requirement::nothing());
}

namespace table {

using enum security::AclOperation;
using namespace wire;

constexpr Requirement kNothing = Requirement::nothing();
constexpr Requirement cluster(AclOperation operation, AclOperation alternative = {}) {
  return Requirement::on_cluster(operation, alternative);
}
constexpr Requirement named(std::string_view rights) { return Requirement::by_handler(rights); }

// In two parts, by key.
constexpr auto kEarlier = std::to_array<Api>({
    pipelined(
        advertised_from(0, handled<ProduceRequest, &produce>(named("WRITE on topic and transactional id")))),
    parked<FetchRequest, &fetch>(named("READ on topic; a follower CLUSTER_ACTION")),
    handled<ListOffsetsRequest, &list_offsets>(named("DESCRIBE on topic")),
    handled<MetadataRequest, &metadata>(named("DESCRIBE on topic; to create it, CREATE")),
    pipelined(handled<OffsetCommitRequest, &offset_commit>(named("READ on group and topic"))),
    handled<OffsetFetchRequest, &offset_fetch>(named("DESCRIBE on group and topic")),
    handled<FindCoordinatorRequest, &find_coordinator>(
        named("DESCRIBE on group or transactional id; a broker CLUSTER_ACTION")),
    parked<JoinGroupRequest, &join_group>(named("READ on group")),
    handled<HeartbeatRequest, &heartbeat>(named("READ on group")),
    handled<LeaveGroupRequest, &leave_group>(named("READ on group")),
    parked<SyncGroupRequest, &sync_group>(named("READ on group")),
    handled<DescribeGroupsRequest, &describe_groups>(named("DESCRIBE on group")),
    handled<ListGroupsRequest, &list_groups>(named("DESCRIBE on group or cluster")),
    row<SaslHandshakeRequest>(&no_login_due, kNothing),
    row<ApiVersionsRequest>(&api_versions, kNothing),
    forwarded(handled<CreateTopicsRequest, &forward_create_topics>(named("CREATE on topic or cluster"))),
    forwarded(handled<DeleteTopicsRequest, &forward_delete_topics>(named("DELETE on topic or cluster"))),
    audited(handled<DeleteRecordsRequest, &delete_records>(named("DELETE on topic"))),
    up_to(5, handled<InitProducerIdRequest, &init_producer_id>(
                 named("WRITE on the transactional id, or on any topic, or IDEMPOTENT_WRITE"))),
    handled<OffsetForLeaderEpochRequest, &offset_for_leader_epoch>(
        named("DESCRIBE on topic, or CLUSTER_ACTION")),
    handled<AddPartitionsToTxnRequest, &add_partitions_to_txn>(
        named("WRITE on transactional id and topic; a broker CLUSTER_ACTION")),
    handled<AddOffsetsToTxnRequest, &add_offsets_to_txn>(named("WRITE on transactional id, READ on group")),
    handled<EndTxnRequest, &end_txn>(named("WRITE on transactional id")),
    handled<WriteTxnMarkersRequest, &write_txn_markers>(cluster(kAlter, kClusterAction)),
    handled<TxnOffsetCommitRequest, &txn_offset_commit>(
        named("WRITE on transactional id, READ on group and topic")),
    answered<DescribeAclsRequest, &describe_acls>(cluster(kDescribe)),
    handled<CreateAclsRequest, &create_acls>(cluster(kAlter)),
    handled<DeleteAclsRequest, &delete_acls>(cluster(kAlter)),
    handled<DescribeConfigsRequest, &describe_configs>(named("DESCRIBE_CONFIGS on topic, group or cluster")),
    handled<AlterConfigsRequest, &alter_configs>(named("ALTER_CONFIGS on topic, group or cluster")),
    audited(controlled<AlterReplicaLogDirsRequest, &alter_replica_log_dirs>(cluster(kAlter))),
    handled<DescribeLogDirsRequest, &describe_log_dirs>(cluster(kDescribe)),
    row<SaslAuthenticateRequest>(&no_login_due, kNothing),
    forwarded(handled<CreatePartitionsRequest, &forward_create_partitions>(named("ALTER on topic"))),
    for_tokens<CreateDelegationTokenRequest>(
        named("authentication; for another owner CREATE_TOKENS on that user")),
    for_tokens<RenewDelegationTokenRequest>(named("authentication as owner or renewer")),
    for_tokens<ExpireDelegationTokenRequest>(named("authentication as owner or renewer")),
    answered<DescribeDelegationTokenRequest, &describe_delegation_tokens>(
        named("authentication; for tokens of others DESCRIBE on token or DESCRIBE_TOKENS on user")),
    audited(handled<DeleteGroupsRequest, &delete_groups>(named("DELETE on group"))),
    forwarded<ElectLeadersRequest>(cluster(kAlter)),
    handled<IncrementalAlterConfigsRequest, &incremental_alter_configs>(
        named("ALTER_CONFIGS on topic, group or cluster")),
    forwarded(handled<AlterPartitionReassignmentsRequest, &forward_reassignments>(cluster(kAlter))),
    forwarded<ListPartitionReassignmentsRequest>(cluster(kDescribe)),
    audited(handled<OffsetDeleteRequest, &offset_delete>(named("DELETE on group, READ on topic"))),
});
constexpr auto kLater = std::to_array<Api>({
    answered<DescribeClientQuotasRequest, &describe_client_quotas>(cluster(kDescribeConfigs)),
    forwarded<AlterClientQuotasRequest>(cluster(kAlterConfigs)),
    answered<DescribeUserScramCredentialsRequest, &describe_user_scram_credentials>(cluster(kDescribe)),
    forwarded(handled<AlterUserScramCredentialsRequest, &forward_users>(cluster(kAlter))),
    forwarded<DescribeQuorumRequest>(cluster(kDescribe)),
    forwarded<UpdateFeaturesRequest>(cluster(kAlter)),
    answered<DescribeClusterRequest, &describe_cluster>(kNothing),
    handled<DescribeProducersRequest, &describe_producers>(named("READ on topic")),
    forwarded<UnregisterBrokerRequest>(cluster(kAlter)),
    handled<DescribeTransactionsRequest, &describe_transactions>(named("DESCRIBE on transactional id")),
    handled<ListTransactionsRequest, &list_transactions>(named("DESCRIBE on transactional id")),
    for_telemetry<GetTelemetrySubscriptionsRequest>(),
    for_telemetry<PushTelemetryRequest>(),
    answered<ListConfigResourcesRequest, &list_config_resources>(cluster(kDescribeConfigs)),
    handled<ConsumerGroupHeartbeatRequest, &consumer_group_heartbeat>(
        named("READ on group, DESCRIBE on topic")),
    handled<ConsumerGroupDescribeRequest, &consumer_group_describe>(named("DESCRIBE on group and topic")),
    answered<DescribeTopicPartitionsRequest, &describe_topic_partitions>(named("DESCRIBE on topic")),
    handled<ShareGroupHeartbeatRequest, &share_group_heartbeat>(named("READ on group, DESCRIBE on topic")),
    handled<ShareGroupDescribeRequest, &share_group_describe>(named("DESCRIBE on group and topic")),
    parked<ShareFetchRequest, &share_fetch>(named("READ on group and topic")),
    handled<ShareAcknowledgeRequest, &share_acknowledge>(named("READ on group and topic")),
    in_clusters(forwarded<AddRaftVoterRequest>(cluster(kAlter))),
    in_clusters(forwarded<RemoveRaftVoterRequest>(cluster(kAlter))),
    for_share_state<share::Verb::kInitialize>(cluster(kClusterAction)),
    for_share_state<share::Verb::kRead>(cluster(kClusterAction)),
    for_share_state<share::Verb::kWrite>(cluster(kClusterAction)),
    for_share_state<share::Verb::kDelete>(cluster(kClusterAction)),
    for_share_state<share::Verb::kSummarize>(cluster(kClusterAction)),
    handled<StreamsGroupHeartbeatRequest, &streams_group_heartbeat>(
        named("READ on group, DESCRIBE on topic; to create it, CREATE")),
    handled<StreamsGroupDescribeRequest, &streams_group_describe>(named("DESCRIBE on group and topic")),
    handled<DescribeShareGroupOffsetsRequest, &describe_share_group_offsets>(
        named("DESCRIBE on group and topic")),
    audited(
        handled<AlterShareGroupOffsetsRequest, &alter_share_group_offsets>(named("READ on group and topic"))),
    audited(handled<DeleteShareGroupOffsetsRequest, &delete_share_group_offsets>(
        named("DELETE on group, READ on topic"))),
    handled<StreamsGroupTopologyDescriptionUpdateRequest, &streams_topology_update>(named("READ on group")),
    forwarded<UnregisterControllerRequest>(cluster(kAlter)),
});

}  // namespace table

constexpr auto make_table() {
  auto rows = std::apply([](auto... all) { return std::array{all...}; },
                         std::tuple_cat(table::kEarlier, table::kLater));
  for (size_t i = 0; i < rows.size(); ++i) rows[i].index = i;
  return rows;
}

constexpr auto kRows = make_table();
constexpr ApiTable kTable{kRows};

}  // namespace

const ApiTable& api_table() { return kTable; }

}  // namespace tributary::broker
