// UnregisterBroker (KIP-746) removes a broker that will not come back. It must be fenced, so a broker in
// service cannot be removed. The records also take it out of all ISRs and eligible leader replicas.
#pragma once
#include "plans/operation.h"
#include "tributary/wire/messages/unregister_broker.h"

namespace tributary::control {

Planned<wire::UnregisterBrokerResponse> plan_unregister_broker(const OperationContext& context,
                                                               const wire::UnregisterBrokerRequest& request);

}  // namespace tributary::control
