#include "plans/new_partitions.h"

#include <fmt/format.h>

#include "tributary/control/inodes.h"
#include "tributary/control/topic_names.h"

namespace tributary::control {
namespace {

constexpr uint64_t kInodesOfSegment = 4;  // kept free for the next segment of every partition

// Returns the number of replicas on the fullest broker. Each broker may get a replica of each new partition.
size_t most_partitions(const Image& image) {
  int64_t most = 0;
  for (const auto& [id, broker] : image.brokers()) most = std::max(most, image.load(id).replicas);
  return static_cast<size_t>(most);
}

}  // namespace

uint64_t count_inodes(storage::FileSystem& fs, std::span<const std::string> directories,
                      uint64_t partitions) {
  std::optional<uint64_t> most;
  for (const std::string& path : directories) {
    if (const auto space = fs.space(path)) most = std::max(most.value_or(0), space->free_inodes);
  }
  if (!most || *most == UINT64_MAX) return UINT64_MAX;
  return *most + partitions * kInodesOfPartition;
}

storage::SpaceInfo count_space(storage::FileSystem& fs, std::span<const std::string> directories) {
  storage::SpaceInfo sum;
  for (const std::string& path : directories) {
    const storage::SpaceInfo space = fs.space(path).value_or(storage::SpaceInfo());
    sum.total_bytes += space.total_bytes;
    sum.usable_bytes += space.usable_bytes;
  }
  return sum;
}

NewPartitions::NewPartitions(const OperationContext& context)
    : limit_(static_cast<size_t>(context.values.get_int("max.broker.partitions"))),
      brokers_(placement_brokers(context)),
      disks_(context.disks),
      existing_(most_partitions(context.image)) {}

Checked<void> NewPartitions::add(std::string_view topic, size_t count) {
  if (!is_internal_topic(topic)) TRIBUTARY_TRY_API(check(count));
  added_ += count;
  return {};
}

Checked<void> NewPartitions::check(size_t count) const {
  const size_t added = added_ + count, all = existing_ + added;
  if (limit_ > 0 && all > limit_) {
    return refuse(wire::ErrorCode::kPolicyViolation,
                  fmt::format("Cannot create {} partition(s): the broker has {} and max.broker.partitions is "
                              "{}.",
                              count, existing_ + added_, limit_));
  }
  for (const placement::Broker& broker : brokers_) {
    const auto disk = disks_.find(NodeId{broker.id});
    if (!broker.is_running || disk == disks_.end()) continue;
    const auto existing = static_cast<uint64_t>(broker.load.replicas);
    const uint64_t inodes = disk->second.inodes;
    const uint64_t free = inodes - std::min(inodes, existing * kInodesOfPartition);
    if (added * kInodesOfPartition + (existing + added) * kInodesOfSegment <= free) continue;
    return refuse(
        wire::ErrorCode::kPolicyViolation,
        fmt::format(
            "Cannot create {} partition(s): only {} inodes are free in log.dirs of broker {}. Free some, or "
            "drain that broker.",
            count, free, broker.id));
  }
  return {};
}

}  // namespace tributary::control
