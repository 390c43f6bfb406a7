// This node's authorizer, if it has one, and its audit log. Any thread.
#pragma once
#include <optional>

#include "shard/audit_log.h"
#include "tributary/config/values.h"
#include "tributary/security/authorizer.h"

namespace tributary::broker {

class AccessControl {
 public:
  // `control` and `clock` outlive the object.
  AccessControl(const config::Values& values, boost::asio::io_context& control, const Clock& clock);

  const std::optional<security::Authorizer> authorizer;
  AuditLog audit;
};

// Returns null if the settings name no authorizer.
std::optional<security::Authorizer> authorizer_of(const config::Values& values);

}  // namespace tributary::broker
