// The responses to requests about access control lists. Brokers and controllers answer as Apache Kafka does
// without an authorizer. Pure functions.
#pragma once
#include "tributary/wire/messages/create_acls.h"
#include "tributary/wire/messages/delete_acls.h"
#include "tributary/wire/messages/describe_acls.h"

namespace tributary::control {

wire::DescribeAclsResponse disabled_response(const wire::DescribeAclsRequest& request);
wire::CreateAclsResponse disabled_response(const wire::CreateAclsRequest& request);
wire::DeleteAclsResponse disabled_response(const wire::DeleteAclsRequest& request);

}  // namespace tributary::control
