// Prints the results of `tributary broker` for people.
#pragma once
#include "common/session.h"
#include "tributary/ops/broker_verbs.h"

namespace tributary::cli {

void print_brokers(Output& out, const std::vector<ListedBroker>& brokers, const BrokerListOptions& options);
void print_stop_verdict(Output& out, const StopVerdict& verdict, const BrokerCanStopOptions& options);
void print_replica_logs(Output& out, const std::vector<ReplicaLog>& logs, const BrokerLogsOptions& options);

}  // namespace tributary::cli
