// The responses to requests about access control lists and delegation tokens. Brokers and controllers answer
// as Apache Kafka does without an authorizer and without a secret key for tokens. Pure functions.
#pragma once
#include "tributary/wire/messages/create_acls.h"
#include "tributary/wire/messages/create_delegation_token.h"
#include "tributary/wire/messages/delete_acls.h"
#include "tributary/wire/messages/describe_acls.h"
#include "tributary/wire/messages/expire_delegation_token.h"
#include "tributary/wire/messages/renew_delegation_token.h"

namespace tributary::control {

wire::DescribeAclsResponse disabled_response(const wire::DescribeAclsRequest& request);
wire::CreateAclsResponse disabled_response(const wire::CreateAclsRequest& request);
wire::DeleteAclsResponse disabled_response(const wire::DeleteAclsRequest& request);
wire::CreateDelegationTokenResponse disabled_response(const wire::CreateDelegationTokenRequest& request);
wire::RenewDelegationTokenResponse disabled_response(const wire::RenewDelegationTokenRequest& request);
wire::ExpireDelegationTokenResponse disabled_response(const wire::ExpireDelegationTokenRequest& request);

}  // namespace tributary::control
