// What a node tells about itself. Each entry of these reports is one of the structs.
#pragma once
#include "tributary/reports/report.h"
#include "tributary/security/rule.h"

namespace tributary::reports {

// Brokers and controllers answer. An entry has one of the four groups of fields.
inline constexpr std::string_view kHealth = "tributary.health";
struct HealthEntry {
  std::string version = {};
  int64_t metadata_offset = -1;            // of the last record that the node has applied
  std::optional<size_t> quorum_size = {};  // the number of voters that the cluster should have
  std::string kind = {}, severity = {}, subject = {}, text = {};  // of a problem
  std::optional<int64_t> clock_ms = {};                           // the node's wall clock when it answered
  bool allows_restarts = false;  // the problem is unhealthy, but the node's replicas are sound

  void fields(auto& f) {
    if (f.has(allows_restarts)) f("allows_restarts", allows_restarts);
    if (f.has(!version.empty())) f("metadata_offset", metadata_offset, "version", version);
    if (f.has(clock_ms.has_value())) f("clock_ms", clock_ms);
    if (f.has(quorum_size.has_value())) f("quorum_size", quorum_size);
    if (f.has(!kind.empty())) f("kind", kind, "severity", severity, "subject", subject, "text", text);
  }
};

// Makes a broker or a controller check its files and connect to the others. Lists those that it cannot reach.
inline constexpr std::string_view kCuts = "tributary.cuts";
struct Cut {
  std::optional<int32_t> node;
  std::string role, address;
  std::string cause;  // if the network carries the connection, and it fails later

  void fields(auto& f) { f("address", address, "cause", cause, "node", node, "role", role); }
};

// The id of a broker follows, which the asked one connects to. The answer is no JSON, but one of these words.
inline constexpr std::string_view kReach = "tributary.reach.";
inline constexpr const char *kReached = "yes", *kNotReached = "no";

// The name of a topic follows. The answer is no JSON, but why it may not be deleted. It is missing if it may.
inline constexpr std::string_view kUndeletable = "tributary.undeletable/";

// Who this node is at the other brokers, and at the controllers; and who these are.
inline constexpr std::string_view kOwnLogins = "tributary.own.logins";
struct OwnLogin {
  std::string principal;  // empty if a certificate, a ticket or a token names it
  std::string at;         // brokers or controllers
  std::string mechanism = {};
  std::string state = {};  // valid; or refused: the cluster lacks that user, or has another password for it

  bool is_refused() const { return state == "refused"; }
  void fields(auto& f) {
    f("at", at);
    if (f.has(!state.empty())) f("mechanism", mechanism);
    f("principal", principal);
    if (f.has(!state.empty())) f("state", state);
  }
};

// What only allow.everyone.if.no.acl.found has allowed. The archive has access rules with the same fields.
inline constexpr std::string_view kOpenUses = "tributary.open.uses";
struct AccessRule {
  security::Rule rule;

  void fields(auto& f) {
    f("host", rule.host);
    f.named("operation", rule.operation, security::operation_named);
    f.named("pattern_type", rule.pattern, security::pattern_named);
    f.named("permission", rule.permission, security::permission_named);
    f("principal", rule.principal, "resource_name", rule.resource_name);
    f.named("resource_type", rule.resource_type, security::resource_type_named);
  }
};

}  // namespace tributary::reports
