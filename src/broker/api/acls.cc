// DescribeAcls, CreateAcls and DeleteAcls. A broker without an authorizer refuses them, as Apache Kafka's
// does: a user who sets or reads rules there would believe that it enforces them.
#include "api/forwarding.h"
#include "api/handlers.h"
#include "tributary/control/access_rules.h"
#include "tributary/control/disabled_security.h"

namespace tributary::broker {

wire::DescribeAclsResponse describe_acls(Request& request, const wire::DescribeAclsRequest& message) {
  if (!request.node().has_authorizer) return control::disabled_response(message);
  return control::describe_acls(*request.shard().image(), message, request.arena());
}

// Apache Kafka's controllers do not know which brokers would leave the cluster at the first rule.
void create_acls(RequestPtr request, const wire::CreateAclsRequest& message) {
  if (!request->node().has_authorizer) return request->respond(control::disabled_response(message));
  if (is_under_kafkas_controllers(request->shard())) {
    const std::string why = control::why_rules_must_wait(*request->shard().image(), {});
    if (!why.empty()) return request->refuse(wire::ErrorCode::kSecurityDisabled, why);
  }
  forward_message(std::move(request), message);
}

void delete_acls(RequestPtr request, const wire::DeleteAclsRequest& message) {
  if (!request->node().has_authorizer) return request->respond(control::disabled_response(message));
  forward_message(std::move(request), message);
}

}  // namespace tributary::broker
