// The registration and the heartbeats of the broker on a single node. That broker lives as long as its
// controller, so it needs no session. No other replica can be more complete, so there is nothing to elect: it
// leads all its partitions from each start on, however its last process has ended.
#pragma once
#include "plans/operation.h"
#include "tributary/wire/messages/broker_heartbeat.h"
#include "tributary/wire/messages/broker_registration.h"

namespace tributary::control {

// `next` is the offset that the first record gets.
Planned<wire::BrokerRegistrationResponse> register_only_broker(const OperationContext& context,
                                                               const wire::BrokerRegistrationRequest& request,
                                                               Offset next);
// Unfences the broker when its logs are open. Fences it when it stops, so that its next process need not wait
// for a session to end if that is one of Apache Kafka.
Planned<wire::BrokerHeartbeatResponse> answer_only_broker(const OperationContext& context,
                                                          const wire::BrokerHeartbeatRequest& request);

}  // namespace tributary::control
