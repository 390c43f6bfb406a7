#include "cluster/node_report.h"

#include "tributary/base/clock.h"
#include "tributary/base/parse_number.h"
#include "tributary/client/kafka_error.h"
#include "tributary/ops/configs.h"
#include "tributary/reports/node.h"

namespace tributary::ops {
namespace {

constexpr std::string_view kProcessRoles = "process.roles";
// A firewall may drop what is sent to a controller, and a broker that is fenced may be switched off.
constexpr std::chrono::seconds kNodeTimeout{2};

void add_health_entry(int32_t node, std::string_view text, NodeReport& report) {
  const auto entry = reports::understood<reports::HealthEntry>(text);
  if (entry.quorum_size) report.quorum_size = entry.quorum_size;
  if (entry.clock_ms >= 0) report.clock_ms = entry.clock_ms;
  report.metadata_offset = std::max(report.metadata_offset, entry.metadata_offset);
  const Severity severity = entry.severity == "warning" ? Severity::kWarning
                            : entry.allows_restarts     ? Severity::kAttention
                                                        : Severity::kUnhealthy;
  if (!entry.kind.empty()) report.problems.push_back({node, entry.kind, severity, entry.text, entry.subject});
}

// The request has a view of `node`.
wire::DescribeConfigsRequest report_request(std::string_view node, bool with_check = false) {
  std::vector<std::string_view> keys = {reports::kHealth, kProcessRoles, kDefaultReplicationFactor};
  if (with_check) keys.push_back(reports::kCuts);
  wire::DescribeConfigsRequest request;
  auto& resource = request.resources.emplace_back();
  resource.resource_type = static_cast<int8_t>(ConfigResource::Type::kBroker);
  resource.resource_name = node;
  resource.configuration_keys = std::move(keys);
  return request;
}

// A node that was not allowed to tell its problems must not pass for one that has none.
Status check_allowed(const wire::DescribeConfigsResponse& response) {
  for (const auto& result : response.results) {
    if (result.error_code == wire::ErrorCode::kClusterAuthorizationFailed)
      return fail(Errc::kDenied,
                  describe(result.error_code, "this principal lacks DESCRIBE_CONFIGS on the cluster"));
  }
  return {};
}

Result<NodeCheck> to_check(int32_t node,
                           const Result<client::Answer<wire::DescribeConfigsResponse>>& answer) {
  if (!answer) return tl::unexpected(answer.error());
  TRIBUTARY_TRY(check_allowed(**answer));
  return NodeCheck{to_node_report(node, **answer), to_cuts(node, **answer)};
}

}  // namespace

Result<NodeReport> ask_broker_report(Cluster& cluster, int32_t broker) {
  const std::string name = std::to_string(broker);
  const TimestampMs asked_ms = SystemClock().wall_ms();
  TRIBUTARY_ASSIGN(const auto answer,
                   cluster.ask<wire::DescribeConfigsResponse>(broker, report_request(name)));
  TRIBUTARY_TRY(check_allowed(*answer));
  NodeReport report = to_node_report(broker, *answer);
  if (report.clock_ms)
    report.clock_offset = {*report.clock_ms - SystemClock().wall_ms(), *report.clock_ms - asked_ms};
  return report;
}

Result<NodeReport> ask_node_report(Cluster& cluster, int32_t node, const Address& address) {
  const std::string name = std::to_string(node);
  const Cluster impatient = cluster.with_timeout(kNodeTimeout);
  TRIBUTARY_ASSIGN(const auto answer,
                   impatient.ask_at<wire::DescribeConfigsResponse>(address, report_request(name)));
  TRIBUTARY_TRY(check_allowed(*answer));
  return to_node_report(node, *answer);
}

Result<NodeCheck> ask_broker_check(Cluster& cluster, int32_t broker) {
  const std::string name = std::to_string(broker);
  return to_check(broker, cluster.ask<wire::DescribeConfigsResponse>(broker, report_request(name, true)));
}

Result<NodeCheck> ask_node_check(const Cluster& cluster, int32_t node, const Address& address) {
  const std::string name = std::to_string(node);
  return to_check(node, cluster.ask_at<wire::DescribeConfigsResponse>(address, report_request(name, true)));
}

std::vector<NetworkCut> to_cuts(int32_t node, const wire::DescribeConfigsResponse& response) {
  std::vector<NetworkCut> cuts;
  for (const auto& result : response.results) {
    for (const auto& config : result.configs) {
      if (config.name != reports::kCuts) continue;
      const auto cut = reports::understood<reports::Cut>(config.value.value_or(""));
      if (cut.node) cuts.push_back({node, *cut.node, cut.role == "controller", cut.address, cut.cause});
    }
  }
  return cuts;
}

NodeReport to_node_report(int32_t node, const wire::DescribeConfigsResponse& response) {
  NodeReport report;
  for (const auto& result : response.results) {
    // Nothing but the node's id can be invalid in this request.
    report.is_other_node = result.error_code == wire::ErrorCode::kInvalidRequest;
    for (const auto& entry : result.configs) {
      const std::string_view value = entry.value.value_or("");
      if (entry.name == reports::kHealth) add_health_entry(node, value, report);
      if (entry.name == kDefaultReplicationFactor)
        report.default_replication_factor = parse_number<size_t>(value);
      if (entry.name != kProcessRoles || value.empty()) continue;
      report.is_broker = value.find("broker") != std::string_view::npos;
      report.is_controller = value.find("controller") != std::string_view::npos;
    }
  }
  return report;
}

}  // namespace tributary::ops
