#include "cluster/node_report.h"

#include "tributary/base/parse_number.h"
#include "tributary/client/kafka_error.h"
#include "tributary/ops/configs.h"

namespace tributary::ops {
namespace {

constexpr std::string_view kHealthReport = "tributary.health";
constexpr std::string_view kCutReport = "tributary.cuts";
constexpr std::string_view kProcessRoles = "process.roles";
// A firewall may drop what is sent to a controller, and a broker that is fenced may be switched off.
constexpr std::chrono::seconds kNodePatience{2};

std::string text_field(const Json& entry, const char* name) {
  const auto found = entry.find(name);
  return found != entry.end() && found->is_string() ? found->get<std::string>() : std::string();
}

void add_health_entry(int32_t node, std::string_view text, NodeReport& report) {
  const Json entry = read_json<Json>(text);
  if (!entry.is_object()) return;
  if (const auto size = entry.find("quorum_size"); size != entry.end() && size->is_number_unsigned())
    report.quorum_size = size->get<size_t>();
  if (const auto offset = entry.find("metadata_offset"); offset != entry.end() && offset->is_number_integer())
    report.metadata_offset = offset->get<int64_t>();
  const auto field = [&](const char* name) { return text_field(entry, name); };
  if (field("kind").empty()) return;
  const Severity severity = field("severity") == "warning" ? Severity::kWarning : Severity::kUnhealthy;
  report.problems.push_back({node, field("kind"), severity, field("text"), field("subject")});
}

// The request has a view of `node`.
wire::DescribeConfigsRequest report_request(std::string_view node, bool with_check = false) {
  std::vector<std::string_view> keys = {kHealthReport, kProcessRoles, kDefaultReplicationFactor};
  if (with_check) keys.push_back(kCutReport);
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
                  describe(result.error_code, "this login lacks DESCRIBE_CONFIGS on the cluster"));
  }
  return {};
}

}  // namespace

Result<NodeReport> ask_broker_report(Cluster& cluster, int32_t broker) {
  const std::string name = std::to_string(broker);
  TRIBUTARY_ASSIGN(const auto answer,
                   cluster.ask<wire::DescribeConfigsResponse>(broker, report_request(name)));
  TRIBUTARY_TRY(check_allowed(*answer));
  return to_node_report(broker, *answer);
}

Result<NodeReport> ask_node_report(Cluster& cluster, int32_t node, const Address& address) {
  const std::string name = std::to_string(node);
  const Cluster impatient = cluster.with_timeout(kNodePatience);
  TRIBUTARY_ASSIGN(const auto answer,
                   impatient.ask_at<wire::DescribeConfigsResponse>(address, report_request(name)));
  TRIBUTARY_TRY(check_allowed(*answer));
  return to_node_report(node, *answer);
}

Result<NodeCheck> ask_node_check(const Cluster& cluster, int32_t node, const Address& address) {
  const std::string name = std::to_string(node);
  TRIBUTARY_ASSIGN(const auto answer,
                   cluster.ask_at<wire::DescribeConfigsResponse>(address, report_request(name, true)));
  TRIBUTARY_TRY(check_allowed(*answer));
  return NodeCheck{to_node_report(node, *answer), to_cuts(node, *answer)};
}

std::vector<NetworkCut> to_cuts(int32_t node, const wire::DescribeConfigsResponse& response) {
  std::vector<NetworkCut> cuts;
  for (const auto& result : response.results) {
    for (const auto& config : result.configs) {
      if (config.name != kCutReport) continue;
      const Json entry = read_json<Json>(config.value.value_or(""));
      const auto to = entry.find("node");
      if (to == entry.end() || !to->is_number_integer()) continue;
      cuts.push_back({node, to->get<int32_t>(), text_field(entry, "role") == "controller",
                      text_field(entry, "address"), text_field(entry, "cause")});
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
      if (entry.name == kHealthReport) add_health_entry(node, value, report);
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
