// The part of PartitionManager for periodic work and for the shutdown.
#include <future>

#include "partitions/full_disks.h"
#include "partitions/kept_logs.h"
#include "partitions/log_dir_failures.h"
#include "partitions/partition_manager.h"
#include "shard/shard.h"
#include "tributary/base/assert.h"

namespace tributary::broker {

void PartitionManager::check_invariants() const {
  std::vector<size_t> counted(directories_.size());
  for (const auto& [key, hosted] : hosted_) {
    const control::TopicPtr topic = image_->find_topic(key.first);
    TRIBUTARY_ASSERT(topic && is_ours(*topic, key.second), "{}-{} is not assigned here", hosted.topic,
                     key.second);
    TRIBUTARY_ASSERT(hosted.directory != LogDirFailures::kNowhere || hosted.state == HostState::kOffline);
    TRIBUTARY_ASSERT(
        hosted.state != HostState::kWaitingForName || leaving_.contains({hosted.topic, key.second}),
        "it would wait for ever");
    if (hosted.directory != LogDirFailures::kNowhere) ++counted[hosted.directory];
  }
  TRIBUTARY_ASSERT(counted == partitions_in_);
}

void PartitionManager::apply_retention() {
  check_invariants();
  check_truncated_folders();
  for (auto& shard : node_.shards) {
    shard->post([this, &shard = *shard] {
      shard.for_each_partition([&](replica::Partition& partition) {
        if (keeper_ != nullptr && service_.full_disks->is_filling(partition.log().directory()))
          keeper_->give_way(shard, partition);
        partition.delete_what_waits();
        auto removal = partition.log().apply_retention(node_.clock.wall_ms(), partition.high_watermark(),
                                                       partition.retention_end());
        shard.watch_sync(partition);  // a segment may have been closed
        if (!removal) {
          if (node_.storage_log.allow(shard.now_ns()))
            spdlog::error("cannot apply retention to {}: {}", partition.log().directory(),
                          removal.error().message);
          return;
        }
        if (removal->empty()) return;
        partition.notify_progress();
        remove_segments(std::move(*removal), partition.log().config().file_delete_delay_ms);
      });
    });
  }
}

// Until the checkpoint has the new log start, the renamed files tell a start after a crash that the segments
// were deleted on purpose.
void PartitionManager::remove_segments(storage::SegmentRemoval removal, int64_t delay_ms) {
  net::post(node_.control, [this, delay_ms, removal = std::move(removal)]() mutable {
    service_.full_disks->remove_after(delay_ms, [this, removal = std::move(removal)] {
      checkpoint([this, removal](const Status&) {
        net::post(node_.disk_pool, [files = removal]() mutable { files.run(); });
      });
    });
  });
}

void PartitionManager::expire_producers() {
  for (auto& shard : node_.shards) {
    shard->post([this, &shard = *shard] {
      shard.for_each_partition(
          [&](replica::Partition& partition) { partition.log().expire_producers(node_.clock.wall_ms()); });
    });
  }
}

Status PartitionManager::close() {
  service_.full_disks->begin_shutdown();
  std::vector<std::future<Status>> results;
  for (auto& shard : node_.shards) {
    shard->for_each_partition([&](replica::Partition& partition) {
      auto task = std::make_shared<std::packaged_task<Status()>>(
          [&partition] { return partition.log().close(storage::CloseSync::kLater); });
      results.push_back(task->get_future());
      net::post(node_.disk_pool, [task] { (*task)(); });
    });
  }
  Status outcome;
  for (auto& result : results) {
    if (Status one = result.get(); !one && outcome) outcome = std::move(one);
  }
  TRIBUTARY_TRY(checkpoints_.finish(loaded_));
  return outcome;
}

}  // namespace tributary::broker
