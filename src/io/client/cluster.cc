#include "tributary/client/cluster.h"

#include <fmt/format.h>
#include <poll.h>

#include "tributary/client/kafka_error.h"
#include "tributary/security/rule.h"
#include "tributary/wire/messages/describe_acls.h"
#include "tributary/wire/messages/find_coordinator.h"
#include "tributary/wire/messages/metadata.h"

namespace tributary::client {
namespace {

constexpr std::chrono::milliseconds kPause{100};
constexpr std::chrono::milliseconds kLongestShare{3000};

}  // namespace

Cluster Cluster::with_timeout(std::chrono::milliseconds at_most) const {
  Cluster other = until(options_.end);
  other.options_.timeout = std::min(at_most, options_.timeout);
  return other;
}

Cluster Cluster::for_controllers() const {
  Cluster other = until(options_.end);
  other.options_.security = options_.controller_security;
  return other;
}

// It begins with the server that has answered here.
Cluster Cluster::until(Deadline end) const {
  Cluster other(options_);
  other.options_.end = std::min(end, options_.end);
  auto& servers = other.options_.bootstrap;
  std::rotate(servers.begin(), servers.begin() + static_cast<std::ptrdiff_t>(next_bootstrap_), servers.end());
  other.brokers_ = brokers_;
  other.sees_all_topics_ = sees_all_topics_;
  return other;
}

Result<BrokerConnection*> Cluster::connect(int32_t node) {
  if (const auto found = connections_.find(node); found != connections_.end()) {
    if (!found->second.is_broken()) return &found->second;
    connections_.erase(found);
  }
  if (node == kAnyBroker) return connect_any();
  if (!brokers_.contains(node)) TRIBUTARY_TRY(metadata(std::vector<std::string>{}));
  const auto broker = brokers_.find(node);
  if (broker == brokers_.end()) return fail(Errc::kNotFound, fmt::format("there is no broker {}", node));
  auto connection = BrokerConnection::open(broker->second, deadline(), options_.of_connections());
  if (!connection) {
    return fail(connection.error().code,
                fmt::format("broker {}, at its advertised address: {}", node, connection.error().message));
  }
  return &connections_.emplace(node, std::move(*connection)).first->second;
}

// A refusal, too, may be that of one address: a port of another program, or a broker with an old certificate.
Result<BrokerConnection*> Cluster::connect_any() {
  std::string reasons;
  bool was_refused = false;
  // A server that never answers must leave time for the others.
  const size_t servers = options_.bootstrap.size();
  const auto share = options_.timeout / std::max<int64_t>(1, static_cast<int64_t>(servers));
  for (; next_bootstrap_ < servers; ++next_bootstrap_) {
    const auto timeout = next_bootstrap_ + 1 < servers ? std::min(share, kLongestShare) : share;
    auto connection = BrokerConnection::open(
        options_.bootstrap[next_bootstrap_],
        std::min(options_.end, std::chrono::steady_clock::now() + timeout), options_.of_connections());
    if (connection) return &connections_.emplace(kAnyBroker, std::move(*connection)).first->second;
    if (connection.error().code == Errc::kCancelled) return tl::unexpected(connection.error());
    was_refused = was_refused || connection.error().code == Errc::kDenied;
    reasons += (reasons.empty() ? "" : "; ") + connection.error().message;
  }
  next_bootstrap_ = 0;
  return was_refused ? fail(Errc::kDenied, reasons) : fail(Errc::kIo, "cannot reach a broker: " + reasons);
}

bool Cluster::drop(int32_t node) {
  connections_.erase(node);
  if (node != kAnyBroker || ++next_bootstrap_ < options_.bootstrap.size()) return node == kAnyBroker;
  next_bootstrap_ = 0;
  return false;
}

Result<Metadata> Cluster::metadata(const std::optional<std::vector<std::string>>& topics, int32_t node) {
  wire::MetadataRequest request;
  request.allow_auto_topic_creation = false;
  if (topics) {
    request.topics.emplace();
    for (const std::string& name : *topics) request.topics->emplace_back().name = name;
  } else {
    request.topics = std::nullopt;
  }
  TRIBUTARY_ASSIGN(const auto answer, ask<wire::MetadataResponse>(node, request));
  Metadata metadata = to_metadata(*answer);
  brokers_.clear();
  for (const BrokerInfo& broker : metadata.brokers) brokers_[broker.id] = broker.address;
  return metadata;
}

Result<Metadata> Cluster::whole_metadata() {
  if (!sees_all_topics_) TRIBUTARY_TRY(check_all_visible());
  sees_all_topics_ = true;
  return metadata(std::nullopt);
}

Result<std::vector<std::string>> Cluster::names_in_rules(security::AclResourceType type) {
  TRIBUTARY_ASSIGN(const bool has_rules, serves(wire::ApiKey::kDescribeAcls));
  if (!has_rules) return {};
  const bool of_topics = type == security::AclResourceType::kTopic;
  const bool of_groups = type == security::AclResourceType::kGroup;
  wire::DescribeAclsRequest request;
  request.resource_type_filter = static_cast<int8_t>(type);
  request.pattern_type_filter = static_cast<int8_t>(security::AclPattern::kAny);
  request.operation = static_cast<int8_t>(security::AclOperation::kAny);
  request.permission_type = static_cast<int8_t>(security::AclPermission::kAny);
  request.resource_name_filter = request.principal_filter = request.host_filter = std::nullopt;
  TRIBUTARY_ASSIGN(const auto rules, ask<wire::DescribeAclsResponse>(kAnyBroker, request));
  if (rules->error_code == wire::ErrorCode::kSecurityDisabled) return {};
  if (rules->error_code != wire::ErrorCode::kNone)
    return fail(
        Errc::kDenied,
        describe(rules->error_code,
                 fmt::format("cannot check all {}, because this principal lacks DESCRIBE on the cluster",
                             of_topics   ? "topics"
                             : of_groups ? "groups"
                                         : "transactional IDs")));
  std::set<std::string> names{"*"};
  for (const auto& resource : rules->resources) {
    if (!of_topics || !resource.resource_name.starts_with('@'))
      names.emplace(resource.resource_name);  // see kArchivePrefix
  }
  return std::vector(names.begin(), names.end());
}

// Brokers silently leave out the topics that a login may not describe, but they refuse if asked by name.
Status Cluster::check_all_visible() {
  TRIBUTARY_ASSIGN(const auto names, names_in_rules(security::AclResourceType::kTopic));
  if (names.empty()) return {};
  TRIBUTARY_ASSIGN(const Metadata named, metadata(names));
  for (const TopicInfo& topic : named.topics) {
    if (topic.error != wire::ErrorCode::kTopicAuthorizationFailed) continue;
    return fail(
        Errc::kDenied,
        describe(
            topic.error,
            fmt::format("cannot check all topics, because this principal lacks DESCRIBE on the topic '{}'",
                        topic.name)));
  }
  return {};
}

Result<int32_t> Cluster::controller() {
  TRIBUTARY_ASSIGN(const Metadata now, metadata(std::vector<std::string>{}));
  return now.controller;  // if this is kAnyBroker, any broker forwards the request
}

Result<int32_t> Cluster::coordinator(const std::string& key, CoordinatorOf type) {
  wire::FindCoordinatorRequest request;
  request.key = key;
  request.key_type = static_cast<int8_t>(type);
  request.coordinator_keys = {key};
  const Deadline end = deadline();
  for (;;) {
    TRIBUTARY_ASSIGN(const auto answer, ask<wire::FindCoordinatorResponse>(kAnyBroker, request));
    wire::ErrorCode code = answer->error_code;
    int32_t node = answer->node_id;
    Address address{std::string(answer->host), static_cast<uint16_t>(answer->port)};
    std::string message(answer->error_message.value_or(""));
    if (!answer->coordinators.empty()) {
      const auto& found = answer->coordinators.front();
      code = found.error_code;
      node = found.node_id;
      address = {std::string(found.host), static_cast<uint16_t>(found.port)};
      message = found.error_message.value_or("");
    }
    if (code == wire::ErrorCode::kNone) return brokers_[node] = address, node;
    if (!has_moved(code) || !pause(end)) {
      return fail(Errc::kNotFound, fmt::format("no coordinator for {} '{}': {}",
                                               type == CoordinatorOf::kGroup ? "group" : "transactional ID",
                                               key, describe(code, message)));
    }
  }
}

Result<bool> Cluster::serves(wire::ApiKey key) {
  TRIBUTARY_ASSIGN(const BrokerConnection* connection, connect(kAnyBroker));
  return connection->serves(key);
}

Result<std::vector<Feature>> Cluster::features(int32_t node) {
  TRIBUTARY_ASSIGN(const BrokerConnection* connection, connect(node));
  return connection->features();
}

bool Cluster::has_moved(wire::ErrorCode code) {
  return code == wire::ErrorCode::kNotController || code == wire::ErrorCode::kNotCoordinator ||
         code == wire::ErrorCode::kCoordinatorNotAvailable ||
         code == wire::ErrorCode::kCoordinatorLoadInProgress;
}

bool Cluster::waits_for_successor(const Error& error, int round, Deadline end) {
  constexpr int kRounds = 10;
  return (error.code == Errc::kIo || error.code == Errc::kNotFound) && round < kRounds && pause(end);
}

bool Cluster::pause(Deadline end) {
  if (std::chrono::steady_clock::now() + kPause >= end) return false;
  ::poll(nullptr, 0, static_cast<int>(kPause.count()));
  return true;
}

}  // namespace tributary::client
