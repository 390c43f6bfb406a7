#include "plans/error_responses.h"

namespace tributary::control {
namespace {

using wire::ErrorCode;

template <typename Items>
void refuse_items(Items& items, ErrorCode code, std::string_view message) {
  for (auto& item : items) {
    if (item.error_code != ErrorCode::kNone) continue;
    item.error_code = code;
    item.error_message = message;
  }
}

}  // namespace

void refuse_all(wire::CreateTopicsResponse& response, ErrorCode code, std::string_view message) {
  for (auto& topic : response.topics) {
    if (topic.error_code != ErrorCode::kNone) continue;
    wire::CreateTopicsResponse::CreatableTopicResult refused;
    refused.name = topic.name;
    refused.error_code = code;
    refused.error_message = message;
    topic = std::move(refused);
  }
}

void refuse_all(wire::DeleteTopicsResponse& response, ErrorCode code, std::string_view message) {
  refuse_items(response.responses, code, message);
}

void refuse_all(wire::CreatePartitionsResponse& response, ErrorCode code, std::string_view message) {
  refuse_items(response.results, code, message);
}

void refuse_all(wire::AlterConfigsResponse& response, ErrorCode code, std::string_view message) {
  refuse_items(response.responses, code, message);
}

void refuse_all(wire::IncrementalAlterConfigsResponse& response, ErrorCode code, std::string_view message) {
  refuse_items(response.responses, code, message);
}

void refuse_all(wire::ElectLeadersResponse& response, ErrorCode code, std::string_view message) {
  response.error_code = code;
  for (auto& topic : response.replica_election_results) refuse_items(topic.partition_result, code, message);
}

void refuse_all(wire::AlterPartitionReassignmentsResponse& response, ErrorCode code,
                std::string_view message) {
  response.error_code = code;
  response.error_message = message;
  for (auto& topic : response.responses) refuse_items(topic.partitions, code, message);
}

void refuse_all(wire::UnregisterBrokerResponse& response, ErrorCode code, std::string_view message) {
  response.error_code = code;
  response.error_message = message;
}

void refuse_all(wire::UpdateFeaturesResponse& response, ErrorCode code, std::string_view message) {
  response.error_code = code;
  response.error_message = message;
  response.results.clear();
}

void refuse_all(wire::CreateAclsResponse& response, ErrorCode code, std::string_view message) {
  refuse_items(response.results, code, message);
}

void refuse_all(wire::DeleteAclsResponse& response, ErrorCode code, std::string_view message) {
  for (auto& result : response.filter_results) result.matching_acls.clear();
  refuse_items(response.filter_results, code, message);
}

void refuse_all(wire::AlterClientQuotasResponse& response, ErrorCode code, std::string_view message) {
  refuse_items(response.entries, code, message);
}

void refuse_all(wire::AlterUserScramCredentialsResponse& response, ErrorCode code, std::string_view message) {
  refuse_items(response.results, code, message);
}

}  // namespace tributary::control
