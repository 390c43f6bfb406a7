#include "share_state/share_state_host.h"

#include "share_state/shard_share_states.h"

namespace tributary::broker {
namespace {

// Retention soon stops waiting for a store that is down. But these records are only minutes old, so each
// outage would leave a gap.
Offset prunable_end(const replica::Partition& partition) {
  constexpr uint64_t kMostWaitingBytes = uint64_t{1} << 30;
  return partition.log().size_bytes() <= kMostWaitingBytes ? partition.tombstones_kept_from() : INT64_MAX;
}

}  // namespace

ShareStateEnvironment::ShareStateEnvironment(CoordinatorLog& log, ShareStateHost& host)
    : LogEnvironment(log, static_cast<wire::Codec>(log.shard().values().get_int(
                              "share.coordinator.state.topic.compression.codec"))),
      host_(host) {}

bool ShareStateEnvironment::has_partition(const Uuid& topic, int32_t partition) const {
  const control::TopicPtr found = shard_.image()->find_topic(topic);
  return found && static_cast<size_t>(partition) < found->partitions.size();
}

// A shard gets its roles before the image. An older image may lack a topic that the last coordinator knew.
bool ShareStateEnvironment::is_deleted(const Uuid& topic) const {
  const control::Image& image = *shard_.image();
  if (image.find_topic(topic)) return false;
  const control::TopicPtr own = image.find_topic(log_.partition().topic_id());
  const auto index = static_cast<size_t>(host_.partition());
  return own && index < own->partitions.size() &&
         own->partitions[index].leader_epoch >= log_.partition().leader_epoch();
}

size_t ShareStateEnvironment::max_batch_bytes() const {
  constexpr int64_t kMostBytes = 1 << 20;
  return static_cast<size_t>(std::min(log_.partition().log().config().max_message_bytes, kMostBytes));
}

void ShareStateEnvironment::prune(Offset before) { host_.prune(before); }

ShareStateHost::ShareStateHost(Shard& shard, ShardShareStates& states, replica::Partition& partition)
    : HostOf(shard, partition, states.view(), states.loads()), states_(states) {}

void ShareStateHost::read_active() {
  log().read<share::View>([](share::View& view, int32_t index) { return view.load(index); },
                          [this](Result<share::StoredStates> states) {
                            if (!states) return start(tl::unexpected(states.error()));
                            loaded_ = std::move(*states);
                            start({});
                          });
}

void ShareStateHost::start_coordinator(const std::vector<std::string>&) {
  coordinator_ = std::make_unique<share::Coordinator>(states_.config(), environment_, states_.probe(),
                                                      std::exchange(loaded_, {}));
}

// The partition is in the middle of reporting an append, and later of reporting the sync.
void ShareStateHost::prune(Offset before) {
  Shard& shard = log().shard();
  const auto self = std::static_pointer_cast<ShareStateHost>(shared_from_this());
  shard.schedule([&shard, self, before] {
    if (!self->coordinator_) return;
    replica::Partition& partition = self->log_partition();
    shard.sync_up_to(partition, partition.high_watermark(), [&shard, self, before](const Status& synced) {
      if (self->coordinator_) shard.schedule([self, before, synced] { self->move_start(before, synced); });
    });
  });
}

// The view must not miss a tombstone, and the archive no record. What stays now goes in the next round.
void ShareStateHost::move_start(Offset before, const Status& synced) {
  if (!coordinator_ || !synced) return;
  const Offset start = std::min({before, feed().applied() + 1, prunable_end(log_partition())});
  const wire::ErrorCode error = log_partition().delete_records_before(start);
  if (error == wire::ErrorCode::kNone)
    return spdlog::debug("pruned __share_group_state-{} up to offset {}", partition(), start);
  spdlog::warn("cannot prune __share_group_state-{}: {}", partition(), wire::error_name(error));
}

}  // namespace tributary::broker
