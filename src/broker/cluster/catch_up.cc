#include "cluster/catch_up.h"

#include <fmt/format.h>

#include <future>

#include "cluster/name_check.h"
#include "cluster/standing.h"
#include "shard/health_report.h"
#include "shard/shard.h"
#include "tributary/control/readiness.h"

namespace tributary::broker {

CatchUp::CatchUp(ClusterService& cluster)
    : cluster_(cluster), timeout_ms_(cluster.node.values->get_long("readiness.catch.up.timeout.ms")) {}

void CatchUp::begin(bool is_controller) {
  is_controller_ = is_controller;
  since_ns_ = node_.clock.monotonic_ns();
  const control::ImagePtr image = current_image();
  is_new_ = image && control::may_stand_in(*image, node_.node_id);
}

control::ImagePtr CatchUp::current_image() const {
  auto answer = std::make_shared<std::promise<control::ImagePtr>>();
  auto image = answer->get_future();
  Shard& shard = *node_.shards.front();
  shard.post([answer, &shard] { answer->set_value(shard.image()); });
  return image.wait_for(std::chrono::seconds(1)) == std::future_status::ready ? image.get() : nullptr;
}

std::string CatchUp::missing() {
  std::string text = why_left_behind(cluster_);
  if (!text.empty()) {
    done_ = false;
    since_ns_ = node_.clock.monotonic_ns();
  }
  if (std::string cause = cluster_.metadata_source->health().hindrance(); !cause.empty())
    text = std::move(cause);
  if (text.empty()) text = first_problem(node_.problems, kAdmitsNobody);
  if (text.empty() && done_) return text;
  // Alone it does not end the readiness of a node that has caught up: it may be the same on all nodes.
  if (std::string refusal = first_problem(node_.problems, kPeerConnection); !refusal.empty())
    return text.empty() ? refusal : fmt::format("{}. Also, {}", refusal, text);
  if (!text.empty()) return text;
  const control::ImagePtr image = current_image();
  if (!image) return "a thread is unresponsive";
  text = missing_member(*image);
  const int64_t waited_ms = (node_.clock.monotonic_ns() - since_ns_) / 1'000'000;
  if (text.empty() && waited_ms < timeout_ms_)
    text = control::missing_replicas(*image, node_.node_id, is_controller_, waited_ms);
  if (text.empty()) {
    done_ = true;
    is_new_ = false;
  }
  return text;
}

// A wiped node without node.id looks like an additional one, but the cluster is not whole again with it.
std::string CatchUp::missing_member(const control::Image& image) const {
  if (!is_new_) return "";
  if (const NodeId lost = control::broker_to_replace(image, node_.node_id); lost != kNoNode) {
    return fmt::format(
        "broker {0} is offline, and this new broker does not have its replicas. Start broker {0}, or wait "
        "until this broker has replaced it (lost.broker.replacement.delay.ms), or run: tributary broker "
        "replace {0} {1}",
        raw(lost), raw(node_.node_id));
  }
  return cluster_.metadata_source->health().text(QuorumHealth::Kind::kSilentVoter);
}

std::string CatchUp::describe_start(const std::string& step) const {
  for (const std::string_view kind : {kUnreached, kOutdatedPeers})
    if (std::string text = first_problem(node_.problems, kind); !text.empty()) return text;
  std::string text = first_problem(node_.problems, kPeerConnection);
  if (text.empty()) text = cluster_.metadata_source->health().hindrance();
  return text.empty() ? step : step + ", but " + text;
}

}  // namespace tributary::broker
