// The responses of operations whose records were not committed.
#pragma once
#include "plans/operation.h"
#include "tributary/wire/refusal.h"

namespace tributary::control {

// Sets this error on every successful item of the response; failed items keep theirs. `message` must outlive
// the response.
template <typename Response>
void refuse_all(Response& response, wire::ErrorCode code, std::string_view message) {
  using enum wire::ApiKey;
  constexpr wire::ApiKey kKey = Response::kKey;
  const auto refuse_items = [&]<typename Item>(std::vector<Item>& items) {
    for (Item& item : items) {
      if (item.error_code != wire::ErrorCode::kNone) continue;
      if constexpr (kKey == kCreateTopics) item = {.name = item.name};
      if constexpr (kKey == kDeleteAcls) item.matching_acls.clear();
      item.error_code = code;
      item.error_message = message;
    }
  };
  if constexpr (kKey == kCreateTopics) {
    refuse_items(response.topics);
  } else if constexpr (kKey == kDeleteTopics || kKey == kAlterConfigs || kKey == kIncrementalAlterConfigs) {
    refuse_items(response.responses);
  } else if constexpr (kKey == kCreatePartitions || kKey == kCreateAcls ||
                       kKey == kAlterUserScramCredentials) {
    refuse_items(response.results);
  } else if constexpr (kKey == kDeleteAcls) {
    refuse_items(response.filter_results);
  } else if constexpr (kKey == kAlterClientQuotas) {
    refuse_items(response.entries);
  } else if constexpr (kKey == kElectLeaders) {
    for (auto& topic : response.replica_election_results) refuse_items(topic.partition_result);
  } else if constexpr (kKey == kAlterPartitionReassignments) {
    for (auto& topic : response.responses) refuse_items(topic.partitions);
  } else {
    response = {};
  }
  if constexpr (requires { response.error_code; }) response.error_code = code;
  if constexpr (kKey == kAlterPartitionReassignments || kKey == kUnregisterBroker ||
                kKey == kUnregisterController || kKey == kUpdateFeatures)
    response.error_message = message;
}

template <typename Response>
void refuse_if_too_large(Planned<Response>& planned) {
  if (planned.records.size() <= kMaxRecordsPerOperation) return;
  planned.records = {};
  refuse_all(planned.response, wire::ErrorCode::kPolicyViolation,
             "The request has too many changes; split it.");
}

}  // namespace tributary::control
