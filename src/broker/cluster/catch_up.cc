#include "cluster/catch_up.h"

#include <fmt/format.h>

#include <algorithm>
#include <future>

#include "cluster/metadata_source.h"
#include "cluster/name_check.h"
#include "cluster/standing.h"
#include "shard/health_report.h"
#include "shard/shard.h"
#include "tributary/control/successors.h"

namespace tributary::broker {
namespace {

constexpr int64_t kLongestWithoutLeaderMs = 300'000;

bool names_node(const std::vector<NodeId>& nodes, NodeId node) {
  return std::ranges::find(nodes, node) != nodes.end();
}

bool is_own_replica(const control::PartitionImage& partition, NodeId self) {
  return names_node(partition.replicas, self) && !names_node(partition.adding_replicas, self);
}

bool is_behind(const control::PartitionImage& partition, NodeId self) {
  return partition.leader != kNoNode && is_own_replica(partition, self) && !names_node(partition.isr, self);
}

// No other broker can ever take such a partition over.
bool has_lost_its_only_copy(const control::PartitionImage& partition) {
  return partition.leader == kNoNode && partition.replicas.size() - partition.adding_replicas.size() == 1;
}

bool is_down(const control::Image& image, NodeId node) {
  const auto broker = image.find_broker(node);
  return broker && broker->fenced && control::broker_in_place_of(image, *broker) == kNoNode;
}

// True if the broker has a place of its own. One that has the address of another was started in its place.
bool is_additional(const control::Image& image, NodeId self) {
  const auto own = image.find_broker(self);
  return own && std::ranges::none_of(image.brokers(), [&](const auto& other) {
           return other.first != self && other.second->endpoints == own->endpoints;
         });
}

}  // namespace

bool has_own_replica(const control::Image& image, NodeId self) {
  bool found = false;
  image.for_each_topic([&](const control::TopicPtr& topic) {
    found = found || std::ranges::any_of(topic->partitions,
                                         [&](const auto& one) { return is_own_replica(one, self); });
  });
  return found;
}

size_t replicas_behind(const control::Image& image, NodeId self) {
  size_t count = 0;
  image.for_each_topic([&](const control::TopicPtr& topic) {
    count += static_cast<size_t>(std::ranges::count_if(
        topic->partitions, [&](const auto& partition) { return is_behind(partition, self); }));
  });
  return count;
}

size_t partitions_without_leader(const control::Image& image, NodeId self, bool may_start_first) {
  const auto is_awaited = [&](NodeId node) { return may_start_first && is_down(image, node); };
  const auto counts = [&](const control::PartitionImage& partition) {
    return partition.leader == kNoNode && is_own_replica(partition, self) &&
           !has_lost_its_only_copy(partition) && std::ranges::none_of(partition.replicas, is_awaited);
  };
  size_t count = 0;
  image.for_each_topic([&](const control::TopicPtr& topic) {
    count += static_cast<size_t>(std::ranges::count_if(topic->partitions, counts));
  });
  return count;
}

// A new controller takes some seconds to fence a broker at whose address another process answers.
NodeId broker_to_replace(const control::Image& image, NodeId self) {
  const auto own = image.find_broker(self);
  NodeId at_address = kNoNode, in_rack = kNoNode;
  if (!own) return kNoNode;
  image.for_each_topic([&](const control::TopicPtr& topic) {
    for (const control::PartitionImage& partition : topic->partitions) {
      if (has_lost_its_only_copy(partition) || names_node(partition.isr, self)) continue;
      for (const NodeId replica : partition.replicas) {
        const auto broker = image.find_broker(replica);
        if (replica == self || !broker) continue;
        if (broker->endpoints == own->endpoints) at_address = replica;
        if (broker->fenced && broker->rack == own->rack) in_rack = replica;
      }
    }
  });
  return at_address == kNoNode ? in_rack : at_address;
}

CatchUp::CatchUp(ClusterService& cluster)
    : cluster_(cluster), timeout_ms_(cluster.node.values->get_long("readiness.catch.up.timeout.ms")) {}

void CatchUp::begin(bool is_controller) {
  is_controller_ = is_controller;
  since_ns_ = node_.clock.monotonic_ns();
  const control::ImagePtr image = current_image();
  is_new_ = image && !has_own_replica(*image, node_.node_id) && !is_additional(*image, node_.node_id);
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
  if (!image) return "a thread does not answer";
  text = missing_member(*image);
  if (text.empty()) text = missing_replicas(*image);
  if (text.empty()) {
    done_ = true;
    is_new_ = false;
  }
  return text;
}

// A node that is a controller, too, is never started first and alone: it would find no majority.
std::string CatchUp::missing_replicas(const control::Image& image) const {
  const int64_t waited_ms = (node_.clock.monotonic_ns() - since_ns_) / 1'000'000;
  if (waited_ms >= timeout_ms_) return "";
  if (const size_t count = partitions_without_leader(image, node_.node_id, !is_controller_);
      count > 0 && waited_ms < kLongestWithoutLeaderMs)
    return fmt::format("{} of its partitions have no leader; see: tributary cluster health", count);
  const size_t behind = replicas_behind(image, node_.node_id);
  return behind == 0 ? "" : fmt::format("{} replica(s) not in sync yet", behind);
}

// A wiped node without node.id looks like an additional one, but the cluster is not whole again with it.
std::string CatchUp::missing_member(const control::Image& image) const {
  if (!is_new_) return "";
  if (const NodeId lost = broker_to_replace(image, node_.node_id); lost != kNoNode) {
    return fmt::format(
        "broker {0} is offline, and this new broker does not have its replicas. Start broker {0}, or wait "
        "until this one has taken over (lost.broker.replacement.delay.ms), or run: tributary broker "
        "replace {0} {1}",
        raw(lost), raw(node_.node_id));
  }
  return cluster_.metadata_source->health().text(QuorumHealth::Kind::kSilentVoter);
}

std::string CatchUp::describe_start(const std::string& step) const {
  if (std::string text = first_problem(node_.problems, kUnreached); !text.empty()) return text;
  std::string text = first_problem(node_.problems, kPeerConnection);
  if (text.empty()) text = cluster_.metadata_source->health().hindrance();
  return text.empty() ? step : step + ", but " + text;
}

}  // namespace tributary::broker
