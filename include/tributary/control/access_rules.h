// What brokers and controllers say about the access rules in an image. Pure functions, for any thread.
#pragma once
#include <span>
#include <string>

#include "tributary/config/values.h"
#include "tributary/control/image.h"
#include "tributary/security/rule.h"
#include "tributary/wire/arena.h"
#include "tributary/wire/messages/create_acls.h"
#include "tributary/wire/messages/describe_acls.h"

namespace tributary::control {

// Returns whether a node with these settings enforces the rules.
bool has_authorizer(const config::Values& values);
// Returns whether it may belong to a cluster that has rules.
bool accepts_rules(const config::Values& values);

// Views in the response point into the image or `arena`.
wire::DescribeAclsResponse describe_acls(const Image& image, const wire::DescribeAclsRequest& request,
                                         wire::Arena& arena);

// Returns why no rule may be created, or an empty text: a registered broker or one of `other_voters` would
// not enforce it. Nodes of Apache Kafka do not tell, and count as enforcing.
std::string why_rules_must_wait(const Image& image, std::span<const NodeId> other_voters);

// Returns the rule that a record, a creation or a deletion's result names.
template <typename Fields>
security::Rule rule_in(const Fields& fields) {
  security::Rule rule{security::AclResourceType{fields.resource_type},
                      std::string(fields.resource_name),
                      {},
                      std::string(fields.principal),
                      std::string(fields.host),
                      security::AclOperation{fields.operation},
                      security::AclPermission{fields.permission_type}};
  if constexpr (requires { fields.pattern_type; }) {
    rule.pattern = security::AclPattern{fields.pattern_type};
  } else {
    rule.pattern = security::AclPattern{fields.resource_pattern_type};
  }
  return rule;
}

// The reverse. The result points into the rule.
template <typename Fields>
Fields fields_of(const security::Rule& rule) {
  Fields fields;
  fields.resource_type = static_cast<int8_t>(rule.resource_type);
  fields.resource_name = rule.resource_name;
  fields.principal = rule.principal;
  fields.host = rule.host;
  fields.operation = static_cast<int8_t>(rule.operation);
  fields.permission_type = static_cast<int8_t>(rule.permission);
  if constexpr (requires { fields.pattern_type; }) {
    fields.pattern_type = static_cast<int8_t>(rule.pattern);
  } else {
    fields.resource_pattern_type = static_cast<int8_t>(rule.pattern);
  }
  return fields;
}

}  // namespace tributary::control
