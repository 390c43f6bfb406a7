// The access rules for subjects. Those of the subject S are the rules of the topic @schema:S. Who may read or
// write the topic T may also read T-key and T-value.
#pragma once
#include <functional>

#include "tributary/schema/rest.h"
#include "tributary/security/rule.h"

namespace tributary::registry {

class SubjectRights final : public schema::Rights {
 public:
  // With `is_asked`, a denial is counted and goes to the audit log.
  using Decide = std::function<bool(security::AclOperation operation, std::string_view topic, bool is_asked)>;
  explicit SubjectRights(Decide decide) : decide_(std::move(decide)) {}

  bool has(schema::Right right, std::string_view subject) const override;
  std::string deny(schema::Right right, std::string_view subject) const override;

  // The operation and the topic of the rule that grants a right.
  static security::AclOperation operation_for(schema::Right right);
  static std::string topic_for(std::string_view subject);

 private:
  const Decide decide_;
};

}  // namespace tributary::registry
