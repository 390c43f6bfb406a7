#include "cluster/cluster_tables.h"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <algorithm>
#include "common/table_cells.h"
#include "tributary/base/text.h"

namespace tributary::cli {
namespace {

constexpr size_t kMostPrintedProblems = 50;

std::string working_voters(const HealthCheck& health) {
  if (health.voters.empty()) return "-";
  return fmt::format("{} of {}", std::ranges::count(health.voters, true, &VoterHealth::is_working),
                     health.voters.size());
}

void print_problems(Output& out, const std::vector<Problem>& problems) {
  if (!problems.empty()) out.print("\n");
  const size_t printed = std::min(problems.size(), kMostPrintedProblems);
  for (size_t i = 0; i < printed; ++i)
    out.print(fmt::format("{:<9}  {}\n", severity_of(problems[i]), printable(text_of(problems[i]))));
  if (printed < problems.size())
    out.print(fmt::format("and {} more; --output json lists them\n", problems.size() - printed));
}

void print_health_tables(Output& out, const HealthCheck& health) {
  const auto list = [](const auto& items) {
    return items.empty() ? "-" : fmt::format("{}", fmt::join(items, ","));
  };
  const auto count = [&](PartitionState state) {
    return std::to_string(std::ranges::count(health.partitions, state, &PartitionHealth::state));
  };
  out.print(to_lines({{"HEALTHY", health.is_healthy ? "true" : "false"},
                      {"BROKERS", std::to_string(health.brokers)},
                      {"CONTROLLER", health.controller ? std::to_string(*health.controller) : "-"},
                      {"OFFLINE-BROKERS", list(health.offline_brokers)},
                      {"FAILED-COORDINATORS", list(health.failed_coordinators)},
                      {"LOST-RACKS", list(health.racks.lost)},
                      {"SPARE-RACKS", health.racks.spare ? std::to_string(*health.racks.spare) : "-"},
                      {"LEADERLESS", count(PartitionState::kLeaderless)},
                      {"UNDER-MIN-ISR", count(PartitionState::kUnderMinIsr)},
                      {"UNDER-REPLICATED", count(PartitionState::kUnderReplicated)},
                      {"WORKING-VOTERS", working_voters(health)}}));
  if (!health.partitions.empty()) {
    out.print("\n");
    Table table({"TOPIC", "PARTITION", "STATE"});
    for (const PartitionHealth& partition : health.partitions)
      table.add(
          {partition.topic, std::to_string(partition.partition), std::string(name_of(partition.state))});
    out.print(table);
  }
  Table table({"BROKER", "LOG-DIR", "STATE"});
  for (const LogDir& log_dir : health.log_dirs) {
    if (log_dir.full() || !log_dir.online)
      table.add({std::to_string(log_dir.broker), log_dir.path, std::string(state_of(log_dir))});
  }
  if (!table.empty()) out.print("\n" + table.to_string());
}

}  // namespace

void print_cluster_info(Output& out, const ClusterInfo& info, const ClusterInfoOptions&) {
  out.section("CLUSTER");
  out.print(to_lines({{"ID", info.metadata.cluster_id},
                      {"CONTROLLER", info.controller < 0 ? "-" : std::to_string(info.controller)},
                      {"TOPICS", std::to_string(info.metadata.topics.size())},
                      {"PARTITIONS", std::to_string(info.partitions())}}));
  out.section("BROKERS");
  Table brokers({"ID", "HOST", "PORT", "RACK"});
  for (const BrokerInfo& broker : info.metadata.brokers) {
    brokers.add({std::to_string(broker.id), broker.address.host, std::to_string(broker.address.port),
                 broker.rack.value_or("-")});
  }
  out.print(brokers);
  if (info.features.empty()) return;
  out.section("FEATURES");
  Table features({"NAME", "FINALIZED", "SUPPORTED"});
  for (const Feature& feature : info.features) {
    features.add({feature.name, std::to_string(feature.finalized),
                  fmt::format("{}-{}", feature.supported_min, feature.supported_max)});
  }
  out.print(features);
}

void print_health(Output& out, const HealthCheck& health, const ClusterHealthOptions&) {
  print_health_tables(out, health);
  print_problems(out, health.problems);
}

void print_quorum(Output& out, const QuorumState& quorum, const QuorumDescribeOptions&) {
  out.print(to_lines({{"LEADER", cell_of(quorum.leader)},
                      {"EPOCH", std::to_string(quorum.epoch)},
                      {"HIGH-WATERMARK", std::to_string(quorum.high_watermark)}}));
  out.print("\n");
  Table table({"ID", "ROLE", "ENDPOINTS", "DIRECTORY-ID", "END-OFFSET", "SILENT-MS"});
  for (const QuorumNode& node : quorum.nodes) {
    table.add({std::to_string(node.id), node.role, cell_of(node.endpoints), node.directory_id.to_string(),
               cell_of(node.end_offset), cell_of(node.silent_ms)});
  }
  out.print(table);
}

}  // namespace tributary::cli
