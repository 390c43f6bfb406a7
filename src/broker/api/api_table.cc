#include "api/api_table.h"

#include <array>

#include "api/handler.h"
#include "api/handlers.h"
#include "security/no_login_due.h"
#include "tributary/wire/messages/add_raft_voter.h"
#include "tributary/wire/messages/alter_client_quotas.h"
#include "tributary/wire/messages/delete_topics.h"
#include "tributary/wire/messages/describe_quorum.h"
#include "tributary/wire/messages/elect_leaders.h"
#include "tributary/wire/messages/list_partition_reassignments.h"
#include "tributary/wire/messages/remove_raft_voter.h"
#include "tributary/wire/messages/unregister_broker.h"
#include "tributary/wire/messages/update_features.h"

namespace tributary::broker {
namespace {

template <typename Message>
constexpr Api row(void (*function)(std::shared_ptr<Request>)) {
  return {Message::kKey, Message::kMinVersion, Message::kMaxVersion, Message::kMinVersion, function, 0};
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
// The active controller answers. A handler looks into the request before it forwards it.
constexpr Api forwarded(Api api) {
  api.forwarded = true;
  return api;
}
template <typename Message>
constexpr Api forwarded() {
  return forwarded(row<Message>(nullptr));
}

template <typename Message, auto kFunction>
constexpr Api handled() {
  return row<Message>(&handle<Message, kFunction>);
}
template <typename Message, auto kFunction>
constexpr Api parked() {
  return row<Message>(&park<Message, kFunction>);
}
template <typename Message, auto kFunction>
constexpr Api answered() {
  return row<Message>(&answer<Message, kFunction>);
}
template <typename Message, auto kFunction>
constexpr Api controlled() {
  return row<Message>(&control<Message, kFunction>);
}

constexpr auto make_table() {
  using namespace wire;
  auto table = std::to_array<Api>({
      pipelined(advertised_from(0, handled<ProduceRequest, &produce>())),
      parked<FetchRequest, &fetch>(),
      handled<ListOffsetsRequest, &list_offsets>(),
      handled<MetadataRequest, &metadata>(),
      pipelined(handled<OffsetCommitRequest, &offset_commit>()),
      handled<OffsetFetchRequest, &offset_fetch>(),
      handled<FindCoordinatorRequest, &find_coordinator>(),
      parked<JoinGroupRequest, &join_group>(),
      handled<HeartbeatRequest, &heartbeat>(),
      handled<LeaveGroupRequest, &leave_group>(),
      parked<SyncGroupRequest, &sync_group>(),
      handled<DescribeGroupsRequest, &describe_groups>(),
      handled<ListGroupsRequest, &list_groups>(),
      row<SaslHandshakeRequest>(&no_login_due),
      row<ApiVersionsRequest>(&api_versions),
      forwarded(handled<CreateTopicsRequest, &forward_create_topics>()),
      forwarded<DeleteTopicsRequest>(),
      handled<DeleteRecordsRequest, &delete_records>(),
      up_to(5, handled<InitProducerIdRequest, &init_producer_id>()),
      handled<OffsetForLeaderEpochRequest, &offset_for_leader_epoch>(),
      in_clusters(answered<AddPartitionsToTxnRequest, &add_partitions_to_txn>()),
      in_clusters(answered<AddOffsetsToTxnRequest, &add_offsets_to_txn>()),
      in_clusters(answered<EndTxnRequest, &end_txn>()),
      handled<WriteTxnMarkersRequest, &write_txn_markers>(),
      answered<DescribeAclsRequest, &describe_acls>(),
      answered<CreateAclsRequest, &create_acls>(),
      answered<DeleteAclsRequest, &delete_acls>(),
      handled<DescribeConfigsRequest, &describe_configs>(),
      handled<AlterConfigsRequest, &alter_configs>(),
      controlled<AlterReplicaLogDirsRequest, &alter_replica_log_dirs>(),
      handled<DescribeLogDirsRequest, &describe_log_dirs>(),
      row<SaslAuthenticateRequest>(&no_login_due),
      forwarded(handled<CreatePartitionsRequest, &forward_create_partitions>()),
      handled<DeleteGroupsRequest, &delete_groups>(),
      forwarded<ElectLeadersRequest>(),
      handled<IncrementalAlterConfigsRequest, &incremental_alter_configs>(),
      forwarded(handled<AlterPartitionReassignmentsRequest, &forward_reassignments>()),
      forwarded<ListPartitionReassignmentsRequest>(),
      handled<OffsetDeleteRequest, &offset_delete>(),
      answered<DescribeClientQuotasRequest, &describe_client_quotas>(),
      forwarded<AlterClientQuotasRequest>(),
      answered<DescribeUserScramCredentialsRequest, &describe_user_scram_credentials>(),
      forwarded(handled<AlterUserScramCredentialsRequest, &forward_users>()),
      forwarded<DescribeQuorumRequest>(),
      forwarded<UpdateFeaturesRequest>(),
      answered<DescribeClusterRequest, &describe_cluster>(),
      handled<DescribeProducersRequest, &describe_producers>(),
      forwarded<UnregisterBrokerRequest>(),
      answered<ListConfigResourcesRequest, &list_config_resources>(),
      answered<ConsumerGroupHeartbeatRequest, &consumer_group_heartbeat>(),
      answered<DescribeTopicPartitionsRequest, &describe_topic_partitions>(),
      in_clusters(forwarded<AddRaftVoterRequest>()),
      in_clusters(forwarded<RemoveRaftVoterRequest>()),
  });
  for (size_t i = 0; i < table.size(); ++i) table[i].index = i;
  return table;
}

constexpr auto kRows = make_table();
constexpr ApiTable kTable{kRows};

}  // namespace

const ApiTable& api_table() { return kTable; }

}  // namespace tributary::broker
