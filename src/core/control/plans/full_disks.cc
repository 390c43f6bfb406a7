#include "plans/full_disks.h"

#include "plans/partition_changes.h"
#include "tributary/wire/own_tags.h"

namespace tributary::control {
namespace {

constexpr size_t kMostHandovers = 1000;  // for one heartbeat

std::span<const Uuid> full_directories_of(const OperationContext& context, NodeId broker) {
  const auto disk = context.disks.find(broker);
  return disk == context.disks.end() ? std::span<const Uuid>() : disk->second.full_directories;
}

// If the metadata does not say in which directory the replica is, any full one counts.
bool has_room(const OperationContext& context, const PartitionImage& partition, NodeId replica) {
  const auto full = full_directories_of(context, replica);
  if (full.empty()) return true;
  const auto broker = context.image.find_broker(replica);
  const auto place =
      static_cast<size_t>(std::ranges::find(partition.replicas, replica) - partition.replicas.begin());
  if (!broker || place >= partition.directories.size()) return false;
  const Uuid& directory = partition.directories[place];
  return std::ranges::count(broker->log_directories, directory) > 0 &&
         std::ranges::count(full, directory) == 0;
}

}  // namespace

std::vector<Uuid> full_directories_in(const wire::BrokerHeartbeatRequest& request) {
  constexpr size_t kSize = sizeof(Uuid::bytes);
  std::vector<Uuid> ids;
  ByteView rest = wire::find_own_tag(request.unknown_tags, wire::kFullDirectoriesTag).value_or(ByteView());
  for (; rest.size() >= kSize; rest = rest.subspan(kSize))
    std::ranges::copy(rest.first(kSize), ids.emplace_back().bytes.begin());
  return ids;
}

NodeId prefer_room(const OperationContext& context, const PartitionImage& partition, NodeId winner,
                   const std::function<bool(NodeId)>& may_lead) {
  if (has_room(context, partition, winner)) return winner;
  const auto fits = [&](NodeId replica) {
    return may_lead(replica) && has_room(context, partition, replica);
  };
  if (fits(partition.leader)) return partition.leader;
  const auto other = std::ranges::find_if(partition.replicas, fits);
  if (other != partition.replicas.end()) return *other;
  return may_lead(partition.leader) ? partition.leader : winner;
}

RecordList leave_full_disks(const OperationContext& context, NodeId broker) {
  if (full_directories_of(context, broker).empty()) return {};
  PartitionChanges changes(context);
  size_t elected = 0;
  for_each_partition(context.image, [&](const TopicImage& topic, size_t i, const PartitionImage& partition) {
    const auto fits = [&](NodeId replica) { return has_room(context, partition, replica); };
    if (elected == kMostHandovers || partition.leader != broker || fits(broker)) return;
    if (std::ranges::any_of(partition.isr, fits) && changes.apply(topic, i, partition)) ++elected;
  });
  return changes.take_records();
}

}  // namespace tributary::control
