#include "cluster/broker_tables.h"

#include "common/table_cells.h"

namespace tributary::cli {

void print_brokers(Output& out, const std::vector<ListedBroker>& brokers, const BrokerListOptions&) {
  Table table({"ID", "HOST", "PORT", "RACK", "STATE", "REPLICAS", "LEADERS"});
  for (const ListedBroker& listed : brokers) {
    const Address& address = listed.broker.address;
    table.add({std::to_string(listed.broker.id), cell_of(address.host),
               address.host.empty() ? "-" : std::to_string(address.port), cell_of(listed.broker.rack),
               std::string(listed.state()), std::to_string(listed.replicas), std::to_string(listed.leaders)});
  }
  print_rows(out, table);
}

void print_stop_verdict(Output& out, const StopVerdict& verdict, const BrokerCanStopOptions&) {
  Table table({"TOPIC", "PARTITION", "WOULD-BE"});
  for (const PartitionHealth& partition : verdict.partitions)
    table.add({partition.topic, std::to_string(partition.partition), std::string(name_of(partition.state))});
  out.print(verdict.reasons.empty() ? "yes\n" : table.empty() ? "no\n" : "no\n\n");
  print_rows(out, table);
}

void print_replica_logs(Output& out, const std::vector<ReplicaLog>& logs, const BrokerLogsOptions&) {
  Table table({"TOPIC", "PARTITION", "LOG-DIR", "BYTES", "STATE", "LAG"});
  for (const ReplicaLog& log : logs) {
    table.add({log.partition.first, std::to_string(log.partition.second), log.log_dir,
               std::to_string(log.bytes), log.state(), log.is_copy ? std::to_string(log.lag) : "-"});
  }
  print_rows(out, table);
}

}  // namespace tributary::cli
