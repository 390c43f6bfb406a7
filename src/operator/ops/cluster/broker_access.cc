#include "cluster/broker_access.h"

#include <algorithm>
#include <array>
#include <future>

#include "cluster/brokers.h"
#include "common/wording.h"
#include "tributary/base/text.h"
#include "tributary/client/kafka_error.h"
#include "tributary/ops/configs.h"
#include "tributary/wire/messages/describe_configs.h"

namespace tributary::ops {
namespace {

constexpr std::string_view kAuthorizerClass = "authorizer.class.name", kSuperUsers = "super.users",
                           kAllowEveryone = "allow.everyone.if.no.acl.found";
constexpr std::array<std::string_view, 3> kHttpUsers{"admin.users.view", "admin.users.operate",
                                                     "schema.registry.users"};
constexpr int8_t kDefaultConfig = 5;  // the values of passwords are hidden, but their source is not
constexpr std::chrono::seconds kAccessTimeout{3};

void take_access_entry(std::string_view name, std::string_view value, BrokerAccess& broker) {
  if (name == kAuthorizerClass) broker.has_authorizer = !value.empty();
  if (name == kSuperUsers) broker.super_users = value;
  if (name == kAllowEveryone) broker.allows_by_default = to_upper(std::string(value)) == "TRUE";
  if (name == reports::kOwnLogins) broker.logins.push_back(reports::understood<reports::OwnLogin>(value));
  if (name == reports::kOpenUses)
    broker.open_uses.push_back(reports::understood<reports::AccessRule>(value).rule);
}

Status ask_for_access(Cluster& cluster, OpenUses uses, BrokerAccess& broker) {
  const std::string name = std::to_string(broker.id);
  wire::DescribeConfigsRequest request;
  auto& resource = request.resources.emplace_back();
  resource.resource_type = static_cast<int8_t>(ConfigResource::Type::kBroker);
  resource.resource_name = name;
  resource.configuration_keys =
      std::vector{kAuthorizerClass, kSuperUsers, kAllowEveryone, reports::kOwnLogins};
  std::ranges::copy(kHttpUsers, std::back_inserter(*resource.configuration_keys));
  if (uses == OpenUses::kWith) resource.configuration_keys->push_back(reports::kOpenUses);
  TRIBUTARY_ASSIGN(const auto answer,
                   cluster.ask<wire::DescribeConfigsResponse>(broker.id, request).map_error([](Error error) {
                     if (error.code == Errc::kDenied)
                       error.code = Errc::kIo;  // this broker alone refuses the login
                     return error;
                   }));
  for (const auto& result : answer->results) {
    if (result.error_code == wire::ErrorCode::kClusterAuthorizationFailed)
      return fail(Errc::kDenied, "this principal lacks DESCRIBE_CONFIGS on the cluster");
    if (result.error_code != wire::ErrorCode::kNone)
      return fail(Errc::kBusy, describe(result.error_code, result.error_message.value_or("")));
    for (const auto& entry : result.configs) {
      take_access_entry(entry.name, entry.value.value_or(""), broker);
      broker.has_http_users |=
          std::ranges::count(kHttpUsers, entry.name) > 0 && entry.config_source != kDefaultConfig;
    }
  }
  return {};
}

}  // namespace

Result<std::vector<BrokerAccess>> read_broker_access(Cluster& cluster, OpenUses uses) {
  TRIBUTARY_ASSIGN(const Metadata metadata, cluster.metadata(std::vector<std::string>{}));
  TRIBUTARY_ASSIGN(const auto registered, registered_brokers(cluster, metadata));
  std::vector<std::future<BrokerAccess>> asked;
  asked.reserve(registered.size());
  for (const RegisteredBroker& one : registered) {
    asked.push_back(
        std::async(std::launch::async, [&one, uses, own = cluster.with_timeout(kAccessTimeout)]() mutable {
          BrokerAccess broker{one.id, one.alive};
          const Status told =
              one.alive ? ask_for_access(own, uses, broker) : fail(Errc::kIo, "it is not running");
          if (!told) broker.fault = told.error();
          return broker;
        }));
  }
  std::vector<BrokerAccess> brokers;
  for (auto& answer : asked) {
    const auto& fault = brokers.emplace_back(answer.get()).fault;
    if (fault && fault->code == Errc::kCancelled) return tl::unexpected(*fault);
  }
  return brokers;
}

std::string name_brokers(const std::vector<int32_t>& ids) {
  std::vector<std::string> names;
  names.reserve(ids.size());
  for (const int32_t id : ids) names.push_back(std::to_string(id));
  return fmt::format("broker{} {}", ids.size() == 1 ? "" : "s", in_words(std::move(names)));
}

}  // namespace tributary::ops
