// CreateAcls and DeleteAcls.
#pragma once
#include "plans/operation.h"
#include "tributary/quorum/raft_node.h"
#include "tributary/wire/messages/create_acls.h"
#include "tributary/wire/messages/delete_acls.h"

namespace tributary::control {

Planned<wire::CreateAclsResponse> plan_create_acls(const OperationContext& context,
                                                   const wire::CreateAclsRequest& request,
                                                   std::span<const quorum::Voter> voters);
Planned<wire::DeleteAclsResponse> plan_delete_acls(const OperationContext& context,
                                                   const wire::DeleteAclsRequest& request);

}  // namespace tributary::control
