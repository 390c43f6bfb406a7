// AlterClientQuotas (KIP-546). Only Apache Kafka's brokers enforce what it stores.
#pragma once
#include "plans/operation.h"
#include "tributary/wire/messages/alter_client_quotas.h"

namespace tributary::control {

Planned<wire::AlterClientQuotasResponse> plan_alter_client_quotas(
    const OperationContext& context, const wire::AlterClientQuotasRequest& request);

}  // namespace tributary::control
