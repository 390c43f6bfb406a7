// The responses to requests about access control lists. Brokers and controllers answer as Apache Kafka does
// without an authorizer. Pure functions.
#pragma once
#include "tributary/wire/messages/create_acls.h"
#include "tributary/wire/messages/delete_acls.h"
#include "tributary/wire/messages/describe_acls.h"
#include "tributary/wire/refusal.h"

namespace tributary::control {

inline constexpr wire::WholeRefusal kNoAuthorizer{
    .code = wire::ErrorCode::kSecurityDisabled,
    .message = "No authorizer is configured: this broker does not enforce ACLs.",
    .most_messages = SIZE_MAX};

inline wire::DescribeAclsResponse disabled_response(const wire::DescribeAclsRequest& request) {
  return wire::response_with<wire::DescribeAclsResponse>(request, kNoAuthorizer);
}
inline wire::CreateAclsResponse disabled_response(const wire::CreateAclsRequest& request) {
  return wire::response_with<wire::CreateAclsResponse>(request, kNoAuthorizer);
}
inline wire::DeleteAclsResponse disabled_response(const wire::DeleteAclsRequest& request) {
  return wire::response_with<wire::DeleteAclsResponse>(request, kNoAuthorizer);
}

}  // namespace tributary::control
