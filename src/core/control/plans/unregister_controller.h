// UnregisterController (KIP-1312) removes the registration of a controller that will not come back. It does
// not change the voters. A controller that still runs registers again.
#pragma once
#include "plans/operation.h"
#include "tributary/wire/messages/unregister_controller.h"

namespace tributary::control {

Planned<wire::UnregisterControllerResponse> plan_unregister_controller(
    const OperationContext& context, const wire::UnregisterControllerRequest& request);

}  // namespace tributary::control
