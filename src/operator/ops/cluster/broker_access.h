// How each broker decides about access, and who it is itself. Each has its own files, so all are asked.
#pragma once
#include <optional>
#include <string>
#include <vector>

#include "tributary/ops/acls.h"
#include "tributary/reports/node.h"
#include "tributary/security/authorizer.h"

namespace tributary::ops {

struct BrokerAccess {
  int32_t id = -1;
  bool runs = true;
  std::optional<Error> fault = {};  // why it has told nothing
  bool has_authorizer = true;
  // Apache Kafka's brokers show neither of these.
  std::string super_users = {};
  bool allows_by_default = false;
  std::vector<reports::OwnLogin> logins = {};  // none from Apache Kafka
  AccessRules open_uses = {};                  // what only allow.everyone.if.no.acl.found has allowed here
  bool has_http_users = false;                 // of the admin port or the schema registry

  security::Authorizer authorizer() const { return {super_users, allows_by_default}; }
  bool shows_settings() const { return !super_users.empty() || allows_by_default; }
};

enum class OpenUses { kWithout, kWith };
// Asks all registered brokers at the same time, and waits only briefly.
Result<std::vector<BrokerAccess>> read_broker_access(Cluster& cluster, OpenUses uses = OpenUses::kWithout);

// broker 1, or brokers 1 and 2
std::string name_brokers(const std::vector<int32_t>& ids);

}  // namespace tributary::ops
