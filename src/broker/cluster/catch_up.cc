#include "cluster/catch_up.h"

#include <fmt/format.h>

#include <algorithm>
#include <future>

#include "cluster/metadata_source.h"
#include "shard/shard.h"

namespace tributary::broker {
namespace {

constexpr int64_t kLongestNs = 300'000'000'000;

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

bool has_own_replica(const control::Image& image, NodeId self) {
  bool found = false;
  image.for_each_topic([&](const control::TopicPtr& topic) {
    found = found || std::ranges::any_of(topic->partitions,
                                         [&](const auto& one) { return is_own_replica(one, self); });
  });
  return found;
}

// True if the broker has a place of its own. One that has the address of another was started in its place.
bool is_additional(const control::Image& image, NodeId self) {
  const auto own = image.find_broker(self);
  return own && std::ranges::none_of(image.brokers(), [&](const auto& other) {
           return other.first != self && other.second->endpoints == own->endpoints;
         });
}

}  // namespace

size_t replicas_behind(const control::Image& image, NodeId self) {
  size_t count = 0;
  image.for_each_topic([&](const control::TopicPtr& topic) {
    count += static_cast<size_t>(std::ranges::count_if(
        topic->partitions, [&](const auto& partition) { return is_behind(partition, self); }));
  });
  return count;
}

NodeId broker_to_replace(const control::Image& image, NodeId self) {
  const auto own = image.find_broker(self);
  NodeId found = kNoNode;
  if (!own) return found;
  image.for_each_topic([&](const control::TopicPtr& topic) {
    for (const control::PartitionImage& partition : topic->partitions) {
      if (has_lost_its_only_copy(partition) || names_node(partition.isr, self)) continue;
      for (const NodeId replica : partition.replicas) {
        const auto broker = image.find_broker(replica);
        if (replica != self && broker && broker->fenced && broker->rack == own->rack) found = replica;
      }
    }
  });
  return found;
}

void CatchUp::begin() {
  until_ns_ = context_.clock.monotonic_ns() + kLongestNs;
  const control::ImagePtr image = current_image();
  is_new_ = image && !has_own_replica(*image, context_.node_id) && !is_additional(*image, context_.node_id);
}

control::ImagePtr CatchUp::current_image() const {
  auto answer = std::make_shared<std::promise<control::ImagePtr>>();
  auto image = answer->get_future();
  Shard& shard = *context_.shards.front();
  shard.post([answer, &shard] { answer->set_value(shard.image()); });
  return image.wait_for(std::chrono::seconds(1)) == std::future_status::ready ? image.get() : nullptr;
}

std::string CatchUp::missing() {
  if (done_) return "";
  if (std::string text = context_.metadata_source->health().hindrance(); !text.empty()) return text;
  const control::ImagePtr image = current_image();
  if (!image) return "a thread does not answer";
  if (std::string text = missing_member(*image); !text.empty()) return text;
  const bool waits = context_.clock.monotonic_ns() <= until_ns_;
  const size_t behind = waits ? replicas_behind(*image, context_.node_id) : 0;
  done_ = behind == 0;
  return done_ ? "" : fmt::format("{} replica(s) not in sync yet", behind);
}

// A wiped node without node.id looks like an additional one, but the cluster is not whole again with it.
std::string CatchUp::missing_member(const control::Image& image) const {
  if (!is_new_) return "";
  if (const NodeId lost = broker_to_replace(image, context_.node_id); lost != kNoNode) {
    return fmt::format(
        "broker {0} is offline, and this new broker does not have its replicas. Start broker {0}, or wait "
        "until this one has taken over (lost.broker.replacement.delay.ms), or run: tributary broker "
        "decommission {0}",
        raw(lost));
  }
  return context_.metadata_source->health().text(QuorumHealth::Kind::kSilentVoter);
}

std::string CatchUp::describe_start(const std::string& step) const {
  const std::string text = context_.metadata_source->health().hindrance();
  return text.empty() ? step : step + ", but " + text;
}

}  // namespace tributary::broker
