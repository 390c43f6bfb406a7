#include "plans/placement.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "image/config_view.h"
#include "plans/archive_readers.h"
#include "tributary/control/supported_features.h"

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

Status check_factor(std::span<const placement::Broker> brokers, int16_t replication_factor) {
  if (replication_factor <= 0) {
    return fail(Errc::kInvalidArgument,
                fmt::format("Invalid replication factor {}: the replication factor must be positive.",
                            replication_factor));
  }
  if (std::ranges::none_of(brokers, &placement::Broker::is_running)) {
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

std::vector<placement::Broker> all_brokers(const OperationContext& context) {
  std::vector<placement::Broker> brokers;
  for (const auto& [id, broker] : context.image.brokers()) {
    const auto told = context.disks.find(id);
    const DiskUse disk = told == context.disks.end() ? DiskUse{} : told->second;
    const BrokerLoad load = context.image.load(id);
    brokers.push_back(
        {.id = raw(id),
         .rack = broker->rack.value_or(""),
         .is_running = broker->active(),
         .is_drained = is_cordoned(*broker) || is_drained(context.image, id) || broker->replaced,
         .reads_archive = is_tributary(context.image, id),
         .load = {load.replicas, load.leaders, disk.bytes},
         .space = {disk.capacity, disk.free}});
  }
  return brokers;
}

std::vector<placement::Broker> placement_brokers(const OperationContext& context) {
  std::vector<placement::Broker> brokers = all_brokers(context);
  std::erase_if(brokers, [](const placement::Broker& broker) { return broker.is_drained; });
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

Result<std::vector<Replicas>> place_replicas(std::span<placement::Broker> brokers, int32_t partitions,
                                             int16_t replication_factor, Random& random,
                                             std::span<const PartitionImage> existing) {
  TRIBUTARY_TRY(check_factor(brokers, replication_factor));
  placement::Planner planner({brokers.begin(), brokers.end()}, {});
  for (const PartitionImage& partition : existing) planner.note_existing(raw_ids(partition.replicas));
  std::vector<Replicas> placed(static_cast<size_t>(partitions));
  for (Replicas& replicas : placed) {
    for (const int32_t id : planner.place(static_cast<size_t>(replication_factor), random))
      replicas.push_back(NodeId{id});
  }
  for (placement::Broker& broker : brokers) broker.load = planner.load_of(broker.id);
  return placed;
}

}  // namespace tributary::control
