#include "tributary/control/rebuilt_metadata.h"

#include "controller/snapshot_records.h"
#include "image/record_codec.h"
#include "plans/partition_records.h"
#include "tributary/control/image_builder.h"
#include "tributary/control/metadata_version.h"

namespace tributary::control {
namespace {

constexpr int32_t kPartitionEpochJump = 1'000'000;
constexpr int64_t kProducerIdJump = 1'000'000'000'000;

int32_t after_jump(int32_t epoch) { return epoch + std::min(kPartitionEpochJump, INT32_MAX - epoch); }

// Any replica may have left the ISR since. A sole one has all that there is.
PartitionImage distrusted(PartitionImage partition) {
  partition.leader = kNoNode;
  partition.isr = partition.replicas.size() == 1 ? partition.replicas : std::vector<NodeId>{};
  partition.eligible_leader_replicas.clear();
  partition.last_known_elr = partition.isr;
  partition.leader_epoch = LeaderEpoch{after_jump(raw(partition.leader_epoch))};
  partition.partition_epoch = after_jump(partition.partition_epoch);
  return partition;
}

}  // namespace

Result<ImagePtr> rebuilt_metadata(const Image& survivor) {
  RecordList records;
  for (const auto& [id, broker] : survivor.brokers()) {
    wire::metadata::BrokerRegistrationChangeRecord change;
    change.broker_id = raw(id);
    change.broker_epoch = broker->epoch;
    change.fenced = 1;
    records.add(change, 0);
  }
  const RecordVersions versions = record_versions(metadata_version(survivor));
  survivor.for_each_topic([&](const TopicPtr& topic) {
    for (int32_t index = 0; const PartitionImage& partition : topic->partitions)
      records.add(partition_record(topic->id, index++, distrusted(partition), versions), versions.partition);
  });
  // Without a first block, the controller still begins at random.
  if (survivor.next_producer_id() > 0) {
    wire::metadata::ProducerIdsRecord ids;
    ids.next_producer_id = survivor.next_producer_id() + kProducerIdJump;
    records.add(ids);
  }
  ImageBuilder builder(ReplayOptions{true}, survivor);
  for (const ByteView value : records.views()) TRIBUTARY_TRY(builder.apply(value));
  return builder.publish(survivor.offset(), survivor.epoch());
}

quorum::SnapshotSource snapshot_source(const Image& image) {
  return [&image](const auto& take) { return write_image(image, take); };
}

}  // namespace tributary::control
