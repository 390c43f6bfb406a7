// Carries out safe.shutdown.timeout.ms.
#pragma once
#include <chrono>
#include <future>

#include "tributary/broker/broker.h"

namespace tributary {

// Returns when the cluster can do without this broker, which serves meanwhile; or after `timeout`; or when
// the broker has failed.
void wait_for_safe_stop(broker::Broker& broker, std::chrono::milliseconds timeout,
                        const std::future<void>& failure);

// Ends the process with 1 if an event loop does not answer for some time, because an orderly stop would wait
// for that for ever.
void end_if_hung(const broker::Broker& broker);

}  // namespace tributary
