// The responses of operations whose records were not committed.
#pragma once
#include "plans/operation.h"
#include "tributary/wire/messages/alter_client_quotas.h"
#include "tributary/wire/messages/alter_configs.h"
#include "tributary/wire/messages/alter_partition_reassignments.h"
#include "tributary/wire/messages/alter_user_scram_credentials.h"
#include "tributary/wire/messages/create_acls.h"
#include "tributary/wire/messages/create_partitions.h"
#include "tributary/wire/messages/create_topics.h"
#include "tributary/wire/messages/delete_acls.h"
#include "tributary/wire/messages/delete_topics.h"
#include "tributary/wire/messages/elect_leaders.h"
#include "tributary/wire/messages/incremental_alter_configs.h"
#include "tributary/wire/messages/unregister_broker.h"
#include "tributary/wire/messages/update_features.h"

namespace tributary::control {

// Set this error on every successful item of the response; failed items keep theirs. `message` must outlive
// the response.
void refuse_all(wire::CreateTopicsResponse& response, wire::ErrorCode code, std::string_view message);
void refuse_all(wire::DeleteTopicsResponse& response, wire::ErrorCode code, std::string_view message);
void refuse_all(wire::CreatePartitionsResponse& response, wire::ErrorCode code, std::string_view message);
void refuse_all(wire::AlterConfigsResponse& response, wire::ErrorCode code, std::string_view message);
void refuse_all(wire::IncrementalAlterConfigsResponse& response, wire::ErrorCode code,
                std::string_view message);
void refuse_all(wire::ElectLeadersResponse& response, wire::ErrorCode code, std::string_view message);
void refuse_all(wire::AlterPartitionReassignmentsResponse& response, wire::ErrorCode code,
                std::string_view message);
void refuse_all(wire::UpdateFeaturesResponse& response, wire::ErrorCode code, std::string_view message);
void refuse_all(wire::UnregisterBrokerResponse& response, wire::ErrorCode code, std::string_view message);
void refuse_all(wire::AlterClientQuotasResponse& response, wire::ErrorCode code, std::string_view message);
void refuse_all(wire::AlterUserScramCredentialsResponse& response, wire::ErrorCode code,
                std::string_view message);
void refuse_all(wire::CreateAclsResponse& response, wire::ErrorCode code, std::string_view message);
void refuse_all(wire::DeleteAclsResponse& response, wire::ErrorCode code, std::string_view message);

template <typename Response>
void refuse_if_too_large(Planned<Response>& planned) {
  if (planned.records.size() <= kMaxRecordsPerOperation) return;
  planned.records = {};
  refuse_all(planned.response, wire::ErrorCode::kPolicyViolation,
             "The request has too many changes; split it.");
}

}  // namespace tributary::control
