#include "shard/replication_throttle.h"

#include <algorithm>
#include <charconv>
#include <optional>

namespace tributary::broker {

namespace {

std::optional<int32_t> number(std::string_view text) {
  int32_t value = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), value);
  if (error != std::errc{} || end != text.data() + text.size()) return std::nullopt;
  return value;
}

std::string_view without_spaces(std::string_view text) {
  while (text.starts_with(' ')) text.remove_prefix(1);
  while (text.ends_with(' ')) text.remove_suffix(1);
  return text;
}

}  // namespace

ThrottledReplicas::ThrottledReplicas(std::string_view list, NodeId self) : all_(without_spaces(list) == "*") {
  while (!list.empty()) {
    const size_t comma = std::min(list.find(','), list.size());
    const std::string_view pair = without_spaces(list.substr(0, comma));
    list.remove_prefix(std::min(comma + 1, list.size()));
    const size_t colon = pair.find(':');
    if (colon == std::string_view::npos) continue;
    const auto partition = number(pair.substr(0, colon)), broker = number(pair.substr(colon + 1));
    if (partition && broker == raw(self)) partitions_.push_back(*partition);
  }
  std::ranges::sort(partitions_);
}

bool ThrottledReplicas::contains(int32_t partition) const {
  return all_ || std::ranges::binary_search(partitions_, partition);
}

TopicThrottles throttles_of(const control::Image& image, std::string_view topic, NodeId self) {
  const control::ConfigMap* configs = image.find_config(control::ResourceType::kTopic, topic);
  if (configs == nullptr) return {};
  const auto read = [&](std::string_view key) {
    const auto found = configs->find(key);
    return found == configs->end() ? ThrottledReplicas{} : ThrottledReplicas(found->second, self);
  };
  return {read("leader.replication.throttled.replicas"), read("follower.replication.throttled.replicas")};
}

bool is_spread_to(const control::PartitionImage& partition, NodeId self) {
  const auto is_added = [&](NodeId id) { return std::ranges::count(partition.adding_replicas, id) > 0; };
  const auto is_in_sync = [&](NodeId id) { return std::ranges::count(partition.isr, id) > 0; };
  return partition.may_spread && is_added(self) &&
         std::ranges::all_of(partition.replicas, [&](NodeId id) { return is_added(id) || is_in_sync(id); });
}

}  // namespace tributary::broker
