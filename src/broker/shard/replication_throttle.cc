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

bool can_wait_for(const control::PartitionImage& partition, NodeId self, size_t min_insync) {
  const size_t copies = partition.replicas.size() - partition.adding_replicas.size();
  return std::ranges::count(partition.adding_replicas, self) > 0 &&
         partition.isr.size() >= std::min(copies, std::max<size_t>(min_insync, 2));
}

size_t CatchUpProgress::advance(Offset end, Offset lag, size_t bytes) {
  constexpr double kMuchBytes = 64 << 20;
  const bool is_first = end_ < 0;
  const Offset fetched = end - std::exchange(end_, end);
  lag_ = lag;
  if (is_first) least_lag_ = lag;
  if (is_first || fetched <= 0) return last_gain_ = bytes;
  const double bytes_per_offset = static_cast<double>(bytes) / static_cast<double>(fetched);
  lacks_much_ = static_cast<double>(lag) * bytes_per_offset > kMuchBytes;
  const Offset gained = std::clamp<Offset>(least_lag_ - lag, 0, fetched);
  least_lag_ = std::min(least_lag_, lag);
  last_gain_ = static_cast<size_t>(static_cast<double>(gained) * bytes_per_offset);
  const size_t paid = std::min(prepaid_, last_gain_);
  prepaid_ -= paid;
  return last_gain_ - paid;
}

size_t CatchUpProgress::prepay() {
  const size_t more = last_gain_ - std::min(last_gain_, prepaid_);
  prepaid_ += more;
  return more;
}

void CopySlots::set_count(size_t count) {
  const Lock lock(mutex_);
  if (std::exchange(count_, count) > count) asked_ms_.clear();
}

bool CopySlots::take(const Uuid& topic, int32_t partition, int64_t now_ms) {
  constexpr int64_t kLeaseMs = 5000;
  const Lock lock(mutex_);
  std::erase_if(asked_ms_, [&](const auto& slot) { return now_ms - slot.second > kLeaseMs; });
  if (asked_ms_.size() >= count_ && !asked_ms_.contains({topic, partition})) return false;
  asked_ms_[{topic, partition}] = now_ms;
  return true;
}

void CopySlots::give_back(const Uuid& topic, int32_t partition) {
  const Lock lock(mutex_);
  asked_ms_.erase({topic, partition});
}

}  // namespace tributary::broker
