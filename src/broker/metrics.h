// Writes the broker's page of /metrics. The names are those of Kafka's dashboards (JMX exporter), of
// kafka_exporter, and a few of our own.
#pragma once
#include <string>

#include "tributary/base/metrics.h"
#include "tributary/broker/broker.h"

namespace tributary::broker {

struct Services;

// Collects the numbers of all shards. Called on the admin thread.
std::string render_broker_metrics(Services& services, BrokerState state);

}  // namespace tributary::broker
