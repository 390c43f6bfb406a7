#include "plans/placement.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <set>
#include <tuple>

#include "image/config_view.h"
#include "tributary/base/assert.h"

namespace tributary::control {
namespace {

using Replicas = std::vector<NodeId>;

bool is_cordoned(const BrokerImage& broker) {
  if (!broker.cordoned_directories || broker.log_directories.empty()) return false;
  const auto& cordoned = *broker.cordoned_directories;
  return std::all_of(broker.log_directories.begin(), broker.log_directories.end(),
                     [&](const Uuid& directory) {
                       return std::find(cordoned.begin(), cordoned.end(), directory) != cordoned.end();
                     });
}

// Chooses replicas. It refers to the brokers by their index in `brokers`, and to racks by number.
class Placer {
 public:
  Placer(std::span<PlacementBroker> brokers, Random& random) : brokers_(brokers), random_(random) {
    std::map<std::optional<std::string>, size_t> racks;
    for (const PlacementBroker& broker : brokers) {
      rack_of_.push_back(racks.emplace(broker.rack, racks.size()).first->second);
    }
    rack_count_ = racks.size();
  }

  Replicas place(int16_t replication_factor) {
    used_.assign(brokers_.size(), false);
    replicas_in_rack_.assign(rack_count_, 0);
    Replicas replicas;
    while (replicas.size() < static_cast<size_t>(replication_factor)) {
      const size_t chosen = best(replicas.empty());
      take(chosen, replicas.empty());
      replicas.push_back(brokers_[chosen].id);
    }
    return replicas;
  }

 private:
  // The lowest cost wins. The first element that differs decides.
  using Cost = std::tuple<int, bool, int64_t, int64_t, int64_t, uint64_t>;

  Cost cost(size_t broker, bool leader) {
    const PlacementBroker& candidate = brokers_[broker];
    const int in_rack = replicas_in_rack_[rack_of_[broker]];
    const auto [leaders, replicas] = candidate.load;
    if (leader) return {in_rack, candidate.fenced, leaders, replicas, candidate.disk.bytes, random_.next()};
    return {in_rack, candidate.fenced, replicas, leaders, candidate.disk.bytes, random_.next()};
  }

  size_t best(bool leader) {
    std::optional<std::pair<Cost, size_t>> best;
    for (size_t broker = 0; broker < brokers_.size(); ++broker) {
      if (used_[broker]) continue;
      const Cost candidate = cost(broker, leader);
      if (!best || candidate < best->first) best.emplace(candidate, broker);
    }
    TRIBUTARY_ASSERT(best, "there are fewer brokers than replicas");
    return best->second;
  }

  void take(size_t broker, bool leader) {
    TRIBUTARY_ASSERT(!used_[broker], "one broker would get two replicas");
    TRIBUTARY_ASSERT(!leader || !brokers_[broker].fenced);
    used_[broker] = true;
    ++replicas_in_rack_[rack_of_[broker]];
    ++brokers_[broker].load.replicas;
    if (leader) ++brokers_[broker].load.leaders;
  }

  std::span<PlacementBroker> brokers_;
  Random& random_;
  std::vector<size_t> rack_of_;
  size_t rack_count_ = 0;
  std::vector<bool> used_;
  std::vector<int> replicas_in_rack_;
};

Status check_factor(std::span<const PlacementBroker> brokers, int16_t replication_factor) {
  if (replication_factor <= 0) {
    return fail(Errc::kInvalidArgument,
                fmt::format("Invalid replication factor {}: the replication factor must be positive.",
                            replication_factor));
  }
  if (std::all_of(brokers.begin(), brokers.end(), [](const auto& broker) { return broker.fenced; })) {
    return fail(Errc::kInvalidArgument,
                "All brokers are currently fenced, or have all their log directories cordoned.");
  }
  if (static_cast<size_t>(replication_factor) > brokers.size()) {
    return fail(
        Errc::kInvalidArgument,
        fmt::format("The target replication factor of {} cannot be reached because only {} broker(s) are "
                    "registered or some brokers have all their log directories cordoned.",
                    replication_factor, brokers.size()));
  }
  return {};
}

}  // namespace

bool is_drained(const Image& image, NodeId broker) {
  const std::string* cordoned =
      find_value(image.find_config(ResourceType::kBroker, std::to_string(raw(broker))), kCordonedLogDirs);
  return cordoned != nullptr && *cordoned == "*";
}

std::vector<PlacementBroker> placement_brokers(const OperationContext& context) {
  std::vector<PlacementBroker> brokers;
  for (const auto& [id, broker] : context.image.brokers()) {
    if (is_cordoned(*broker) || is_drained(context.image, id) || broker->replaced) continue;
    const auto disk = context.disks.find(id);
    brokers.push_back({id, broker->rack, !broker->active(), context.image.load(id),
                       disk == context.disks.end() ? DiskUse{} : disk->second});
  }
  return brokers;
}

std::string name_drained(const Image& image) {
  std::vector<int32_t> drained;
  for (const auto& [id, broker] : image.brokers()) {
    if (is_cordoned(*broker) || is_drained(image, id)) drained.push_back(raw(id));
  }
  if (drained.empty()) return "";
  return fmt::format(
      " Drained brokers get no new replicas: {}. Ask for fewer replicas, or run: tributary broker undrain {}",
      fmt::join(drained, ","), drained.front());
}

Result<std::vector<Replicas>> place_replicas(std::span<PlacementBroker> brokers, int32_t partitions,
                                             int16_t replication_factor, Random& random) {
  TRIBUTARY_TRY(check_factor(brokers, replication_factor));
  Placer placer(brokers, random);
  std::vector<Replicas> placed;
  placed.reserve(static_cast<size_t>(partitions));
  for (int32_t partition = 0; partition < partitions; ++partition)
    placed.push_back(placer.place(replication_factor));
  return placed;
}

bool share_rack(const Image& image, std::span<const NodeId> replicas) {
  std::set<std::string> racks;
  return std::ranges::any_of(replicas, [&](NodeId replica) {
    const auto broker = image.find_broker(replica);
    return broker && broker->rack && !racks.insert(*broker->rack).second;
  });
}

std::optional<Replicas> spread_over_racks(std::span<PlacementBroker> brokers, Replicas replicas) {
  std::set<std::string> racks;
  NodeId* moved = nullptr;
  for (NodeId& replica : replicas) {
    const auto broker = std::ranges::find(brokers, replica, &PlacementBroker::id);
    if (broker == brokers.end() || !broker->rack) continue;
    if (!racks.insert(*broker->rack).second) moved = &replica;
  }
  PlacementBroker* target = nullptr;
  for (PlacementBroker& broker : brokers) {
    const bool is_elsewhere = !broker.fenced && broker.rack && !racks.contains(*broker.rack);
    const auto cost = [](const PlacementBroker& one) { return std::pair(one.load.replicas, one.disk.bytes); };
    if (is_elsewhere && (target == nullptr || cost(broker) < cost(*target))) target = &broker;
  }
  if (moved == nullptr || target == nullptr) return std::nullopt;
  TRIBUTARY_ASSERT(std::ranges::count(replicas, target->id) == 0);
  *moved = target->id;
  ++target->load.replicas;
  return replicas;
}

}  // namespace tributary::control
