// AlterUserScramCredentials (KIP-554). Only Apache Kafka's brokers authenticate clients by what it stores.
#pragma once
#include "plans/operation.h"
#include "tributary/wire/messages/alter_user_scram_credentials.h"

namespace tributary::control {

Planned<wire::AlterUserScramCredentialsResponse> plan_alter_scram_credentials(
    const OperationContext& context, const wire::AlterUserScramCredentialsRequest& request);

}  // namespace tributary::control
