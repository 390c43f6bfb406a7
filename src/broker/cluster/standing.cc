#include "cluster/standing.h"

#include <fmt/format.h>

#include <algorithm>
#include <future>

#include "shard/health_report.h"
#include "shard/shard.h"
#include "tributary/base/endpoint.h"

namespace tributary::broker {
namespace {

constexpr const char* kFencedByController =
    "fenced: the controller does not allow this broker to lead partitions";

}  // namespace

// A broker that is fenced does not count: its successor may have its address. Brokers on different machines
// may each have a listener for local tools, so a loopback address is only a warning.
void find_shared_addresses(const control::Image& image, NodeId self, HealthProblems& problems) {
  constexpr const char* kSharedAddress = "shared_address";
  const auto own = image.find_broker(self);
  if (!own) return;
  std::vector<HealthProblem> found;
  for (const control::EndpointImage& endpoint : own->endpoints) {
    const auto is_same = [&](const control::EndpointImage& other) {
      return other.port == endpoint.port && other.host == endpoint.host;
    };
    const auto twin = std::ranges::find_if(image.brokers(), [&](const auto& entry) {
      return entry.first != self && !entry.second->fenced &&
             std::ranges::any_of(entry.second->endpoints, is_same);
    });
    if (twin == image.brokers().end()) continue;
    found.push_back(
        {kSharedAddress, endpoint.listener,
         fmt::format(
             "brokers {} and {} advertise the same address, {}, so clients of listener {} reach only one "
             "of them. Give each broker its own advertised.listeners, and restart it",
             raw(self), raw(twin->first), join_address(endpoint.host, endpoint.port), endpoint.listener),
         is_loopback(endpoint.host) ? HealthProblem::Severity::kWarning
                                    : HealthProblem::Severity::kUnhealthy});
  }
  replace_problems(problems, kSharedAddress, std::move(found));
}

void find_stranded_replicas(const control::Image& image, NodeId self, HealthProblems& problems) {
  constexpr const char* kStranded = "stranded_replicas";
  const int64_t replicas = image.load(self).replicas;
  if (replicas == 0) return problems.clear(kStranded);
  problems.raise({kStranded, "",
                  fmt::format("node {0} has {1} replica(s), but cannot serve them without the broker role. "
                              "Set process.roles=broker,controller and restart it. To remove the role, first "
                              "run: tributary broker decommission {0}",
                              raw(self), replicas),
                  HealthProblem::Severity::kWarning});
}

std::string why_fenced(ClusterService& cluster) {
  if (!cluster.has_controller(cluster.node.clock.monotonic_ns()))
    return "fenced: no controller confirms that this broker may lead";
  auto answer = std::make_shared<std::promise<control::ImagePtr>>();
  auto image = answer->get_future();
  Shard& shard = *cluster.node.shards.front();
  shard.post([answer, &shard] { answer->set_value(shard.image()); });
  if (image.wait_for(std::chrono::seconds(1)) != std::future_status::ready) return "a thread is unresponsive";
  const auto own = image.get()->find_broker(cluster.node.node_id);
  return own && own->active() ? "" : kFencedByController;
}

std::string why_left_behind(const ClusterService& cluster) {
  if (cluster.leads_until_ms == 0) return kFencedByController;
  return first_problem(cluster.node.problems, kCutOff);
}

}  // namespace tributary::broker
