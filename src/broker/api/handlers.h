// The functions of the API table. They run on the connection's shard, unless the table says `controlled`.
#pragma once
#include "shard/request.h"
#include "tributary/wire/messages/alter_configs.h"
#include "tributary/wire/messages/alter_partition_reassignments.h"
#include "tributary/wire/messages/alter_replica_log_dirs.h"
#include "tributary/wire/messages/alter_user_scram_credentials.h"
#include "tributary/wire/messages/api_versions.h"
#include "tributary/wire/messages/create_acls.h"
#include "tributary/wire/messages/create_partitions.h"
#include "tributary/wire/messages/create_topics.h"
#include "tributary/wire/messages/delete_acls.h"
#include "tributary/wire/messages/delete_groups.h"
#include "tributary/wire/messages/delete_records.h"
#include "tributary/wire/messages/delete_topics.h"
#include "tributary/wire/messages/describe_acls.h"
#include "tributary/wire/messages/describe_client_quotas.h"
#include "tributary/wire/messages/describe_cluster.h"
#include "tributary/wire/messages/describe_configs.h"
#include "tributary/wire/messages/describe_groups.h"
#include "tributary/wire/messages/describe_log_dirs.h"
#include "tributary/wire/messages/describe_producers.h"
#include "tributary/wire/messages/describe_topic_partitions.h"
#include "tributary/wire/messages/describe_user_scram_credentials.h"
#include "tributary/wire/messages/fetch.h"
#include "tributary/wire/messages/find_coordinator.h"
#include "tributary/wire/messages/heartbeat.h"
#include "tributary/wire/messages/incremental_alter_configs.h"
#include "tributary/wire/messages/join_group.h"
#include "tributary/wire/messages/leave_group.h"
#include "tributary/wire/messages/list_config_resources.h"
#include "tributary/wire/messages/list_groups.h"
#include "tributary/wire/messages/list_offsets.h"
#include "tributary/wire/messages/metadata.h"
#include "tributary/wire/messages/offset_commit.h"
#include "tributary/wire/messages/offset_delete.h"
#include "tributary/wire/messages/offset_fetch.h"
#include "tributary/wire/messages/offset_for_leader_epoch.h"
#include "tributary/wire/messages/produce.h"
#include "tributary/wire/messages/sync_group.h"

namespace tributary::broker {

void api_versions(RequestPtr request);
wire::DescribeAclsResponse describe_acls(Request& request, const wire::DescribeAclsRequest& message);
void produce(RequestPtr request, const wire::ProduceRequest& message);
void fetch(RequestPtr request, const wire::FetchRequest& message);
void list_offsets(RequestPtr request, const wire::ListOffsetsRequest& message);
void offset_for_leader_epoch(RequestPtr request, const wire::OffsetForLeaderEpochRequest& message);
void metadata(RequestPtr request, const wire::MetadataRequest& message);
void delete_records(RequestPtr request, const wire::DeleteRecordsRequest& message);
void describe_log_dirs(RequestPtr request, const wire::DescribeLogDirsRequest& message);
void describe_producers(RequestPtr request, const wire::DescribeProducersRequest& message);
wire::DescribeClusterResponse describe_cluster(Request& request, const wire::DescribeClusterRequest& message);
void describe_configs(RequestPtr request, wire::DescribeConfigsRequest& message);
wire::DescribeTopicPartitionsResponse describe_topic_partitions(
    Request& request, const wire::DescribeTopicPartitionsRequest& message);
wire::DescribeClientQuotasResponse describe_client_quotas(Request& request,
                                                          const wire::DescribeClientQuotasRequest& message);
wire::DescribeUserScramCredentialsResponse describe_user_scram_credentials(
    Request& request, const wire::DescribeUserScramCredentialsRequest& message);
void find_coordinator(RequestPtr request, const wire::FindCoordinatorRequest& message);
// The requests for groups run on the shard of the group's coordinator, or on all shards.
void join_group(RequestPtr request, wire::JoinGroupRequest& message);
void sync_group(RequestPtr request, wire::SyncGroupRequest& message);
void heartbeat(RequestPtr request, wire::HeartbeatRequest& message);
void leave_group(RequestPtr request, wire::LeaveGroupRequest& message);
void offset_commit(RequestPtr request, wire::OffsetCommitRequest& message);
void offset_fetch(RequestPtr request, wire::OffsetFetchRequest& message);
void offset_delete(RequestPtr request, wire::OffsetDeleteRequest& message);
void describe_groups(RequestPtr request, const wire::DescribeGroupsRequest& message);
void list_groups(RequestPtr request, const wire::ListGroupsRequest& message);
void delete_groups(RequestPtr request, const wire::DeleteGroupsRequest& message);
wire::ListConfigResourcesResponse list_config_resources(Request& request,
                                                        const wire::ListConfigResourcesRequest& message);
// These forward the request, or a part of it, to the active controller.
void alter_configs(RequestPtr request, const wire::AlterConfigsRequest& message);
void incremental_alter_configs(RequestPtr request, const wire::IncrementalAlterConfigsRequest& message);
void create_acls(RequestPtr request, const wire::CreateAclsRequest& message);
void delete_acls(RequestPtr request, const wire::DeleteAclsRequest& message);
void forward_delete_topics(RequestPtr request, wire::DeleteTopicsRequest& message);
void forward_create_topics(RequestPtr request, wire::CreateTopicsRequest& message);
void forward_create_partitions(RequestPtr request, wire::CreatePartitionsRequest& message);
void forward_reassignments(RequestPtr request, wire::AlterPartitionReassignmentsRequest& message);
void forward_users(RequestPtr request, wire::AlterUserScramCredentialsRequest& message);
// Run on the control thread, or use it.
wire::AlterReplicaLogDirsResponse alter_replica_log_dirs(Request& request,
                                                         const wire::AlterReplicaLogDirsRequest& message);

}  // namespace tributary::broker
