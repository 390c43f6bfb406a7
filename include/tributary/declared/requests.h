// Turns differences into requests to the controller. The caller sends them.
#pragma once
#include <functional>
#include <variant>

#include "tributary/declared/plan.h"
#include "tributary/wire/messages/alter_client_quotas.h"
#include "tributary/wire/messages/alter_user_scram_credentials.h"
#include "tributary/wire/messages/create_acls.h"
#include "tributary/wire/messages/create_partitions.h"
#include "tributary/wire/messages/create_topics.h"
#include "tributary/wire/messages/incremental_alter_configs.h"

namespace tributary::declared {

inline constexpr int32_t kRequestTimeoutMs = 30'000;

template <typename Message, typename Answer>
struct Call {
  using Response = Answer;
  Message request;
};
using RulesCall = Call<wire::CreateAclsRequest, wire::CreateAclsResponse>;
using QuotasCall = Call<wire::AlterClientQuotasRequest, wire::AlterClientQuotasResponse>;
using UsersCall = Call<wire::AlterUserScramCredentialsRequest, wire::AlterUserScramCredentialsResponse>;
using TopicsCall = Call<wire::CreateTopicsRequest, wire::CreateTopicsResponse>;
using SettingsCall = Call<wire::IncrementalAlterConfigsRequest, wire::IncrementalAlterConfigsResponse>;
using PartitionsCall = Call<wire::CreatePartitionsRequest, wire::CreatePartitionsResponse>;
using AnyCall = std::variant<RulesCall, QuotasCall, UsersCall, TopicsCall, SettingsCall, PartitionsCall>;

struct Outcome {
  wire::ErrorCode error{};
  std::string message = {};

  // Another broker may have been faster.
  bool is_done() const {
    return error == wire::ErrorCode::kNone || error == wire::ErrorCode::kTopicAlreadyExists;
  }
  std::string text() const { return message.empty() ? std::string(wire::error_name(error)) : message; }
};
using Outcomes = std::map<std::string, Outcome>;  // by name; those of rules by their place in the request

Outcomes outcomes_of(const RulesCall::Response& response);
Outcomes outcomes_of(const QuotasCall::Response& response);
Outcomes outcomes_of(const UsersCall::Response& response);
Outcomes outcomes_of(const TopicsCall::Response& response);
Outcomes outcomes_of(const SettingsCall::Response& response);
Outcomes outcomes_of(const PartitionsCall::Response& response);

// Returns when the controller has answered.
using Send = std::function<Result<Outcomes>(AnyCall& call)>;

// Takes the steps of `chosen`, which are in the order of their plan, and reports each. An error of `send`
// ends it. Each password takes milliseconds.
Status carry_out(const std::vector<const Difference*>& chosen, const Send& send,
                 const std::function<void(const Difference&, const Outcome&)>& report);

}  // namespace tributary::declared
