#include "world/in_sync.h"

#include "tributary/control/image_builder.h"
#include "tributary/quorum/snapshot_file.h"
#include "tributary/wire/record_batch.h"
#include "world/replica.h"

namespace tributary::sim::daemon {
namespace {

const Partition kMetadata("__cluster_metadata", 0);

wire::BatchView view_of(const std::string& bytes) { return wire::BatchView::parse(as_bytes(bytes)).value(); }

std::pair<LeaderEpoch, Offset> progress_of(const Node* controller) {
  const Replica log = read_replica(*controller, kMetadata);
  return {log.batches.empty() ? kNoLeaderEpoch : view_of(log.batches.rbegin()->second).leader_epoch(),
          log.end};
}

void apply(control::ImageBuilder& builder, ByteView record) {
  if (const Status applied = builder.apply(record); !applied)
    found("changed", "a controller has stored a wrong record: {}", applied.error().message);
}

// Returns the offset behind it.
Offset apply_last_snapshot(const Node& controller, control::ImageBuilder& builder) {
  Words paths = controller.files_of(kMetadata);
  std::erase_if(paths, [](const std::string& path) { return !path.ends_with(".checkpoint"); });
  if (paths.empty()) return 0;
  const std::string path = std::ranges::max(paths);
  const auto snapshot = quorum::read_snapshot_file(controller.disk(path).memory(), path);
  if (!snapshot) found("changed", "{}", snapshot.error().message);
  const Offset end = std::stoll(path.substr(path.rfind('/') + 1));
  for (const ByteView record : end > 0 ? (*snapshot)->values : std::vector<ByteView>())
    apply(builder, record);
  return end;
}

// Also true if the log was trimmed beyond it.
bool has_record(const Node& node, Offset offset, const Record& record) {
  const Replica replica = read_replica(node, record.partition, offset);
  return replica.start > offset || replica.id_at(offset) == record.id;
}

}  // namespace

control::ImagePtr newest_metadata(const Nodes& controllers) {
  const Node& best = **std::ranges::max_element(controllers, {}, progress_of);
  control::ImageBuilder builder({.accepts_rules = true});
  const Offset first = apply_last_snapshot(best, builder);
  const Replica log = read_replica(best, kMetadata);
  for (const auto& [base, bytes] : log.batches) {
    const wire::BatchView batch = view_of(bytes);
    if (base < first || batch.is_control()) continue;
    for (wire::RecordIterator records(batch.payload(), batch.record_count());
         const auto record = records.next();)
      apply(builder, record->value.value());
  }
  return builder.publish(log.end - 1, LeaderEpoch{0}).value();
}

void check_in_sync(const Cluster& cluster, Ledger& ledger, const Topic& topic) {
  const control::TopicPtr known = newest_metadata(cluster.controllers())->find_topic(topic.name);
  for (int32_t index = 0; index < topic.partitions; ++index) {
    const auto& placed = ledger.placed({topic.name, index});
    if (placed.empty()) continue;
    const auto& [offset, record] = *placed.rbegin();
    const control::PartitionImage& state = known->partitions.at(static_cast<size_t>(index));
    int copies = 0;
    for (const NodeId id : state.replicas) {
      const Node* node = cluster.node_with_id(raw(id));
      if (node != nullptr && has_record(*node, offset, *record)) {
        ++copies;
      } else if (std::ranges::count(state.isr, id) + std::ranges::count(state.eligible_leader_replicas, id) >
                 0) {
        found("unsafe", "broker {} may become leader, and lacks {} at offset {}", raw(id), *record, offset);
      }
    }
    if (copies < 2) found("unsafe", "only {} of the replicas have {} at offset {}", copies, *record, offset);
  }
}

}  // namespace tributary::sim::daemon
