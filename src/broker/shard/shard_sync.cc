// Syncs a shard's logs to disk. Appends start the syncs that are due because of the number of records or a
// full segment. A regular check starts those that are due because of the time, and those of logs that have no
// other replica.
#include "shard/shard.h"

namespace tributary::broker {

namespace {

// Keeps the delay after a topic's flush.ms short, whatever the scheduler's interval is.
constexpr int64_t kLongestSyncCheckMs = 1000;
// After a crash, all logs have to be synced soon, but other work needs the disk pool too.
constexpr size_t kSettledAtOnce = 64;
// Bounds what the syncs of logs without another replica cost. If there are more, they take turns.
constexpr size_t kSoleCopiesAtOnce = 64;

bool is_unsynced_sole_copy(const replica::Partition& partition) {
  return partition.state().replicas.size() == 1 &&
         partition.log().recovery_point() < partition.log().end_offset();
}

}  // namespace

void Shard::sync_if_due(replica::Partition& partition, bool force) {
  auto ticket = partition.begin_sync(node_.clock.wall_ms(), force);
  if (!ticket) return;
  net::post(node_.disk_pool, [this, id = partition.topic_id(), index = partition.name().partition,
                              pending = std::move(*ticket)]() mutable {
    Status status = pending.run();
    post([this, id, index, pending = std::move(pending), status = std::move(status)] {
      auto* target = find_partition(id, index);
      if (target == nullptr) return;
      target->sync_finished(pending, status);
      if (!status)
        spdlog::error("cannot sync {}-{} to disk: {}", target->name().topic, index, status.error().message);
      // After a failure, the next append or the next check tries again, not this function.
      if (status) sync_if_due(*target);
      watch_sync(*target);
    });
  });
}

void Shard::write_back_if_due(replica::Partition& partition) {
  if (auto due = partition.log().begin_writeback())
    net::post(node_.disk_pool, [due = std::move(*due)] { due.run(); });
}

void Shard::appended(replica::Partition& partition) {
  write_back_if_due(partition);
  sync_if_due(partition);
  watch_sync(partition);
}

void Shard::sync_up_to(replica::Partition& partition, Offset end, replica::Partition::SyncDone done) {
  partition.when_synced(end, std::move(done));
  sync_if_due(partition);
}

// Only checks logs that wait for a sync, because there may be tens of thousands of others.
void Shard::watch_sync(replica::Partition& partition) {
  if (partition.log().awaits_sync()) {
    awaiting_sync_.insert(&partition);
  } else if (is_unsynced_sole_copy(partition) && sole_copies_.insert(&partition).second) {
    sole_copies_in_turn_.push_back(&partition);
  } else {
    return;
  }
  check_syncs_soon();
}

void Shard::check_syncs_soon() {
  if (sync_check_.armed()) return;
  const int64_t interval_ms =
      std::min(values_->get_long("log.flush.scheduler.interval.ms"), kLongestSyncCheckMs);
  sync_check_ = timers().after(std::chrono::milliseconds(interval_ms), [this] { check_syncs(); });
}

void Shard::check_syncs() {
  sync_check_.cancel();
  size_t left = kSettledAtOnce;
  std::erase_if(awaiting_sync_, [&](replica::Partition* partition) {
    const bool settle = left > 0 && !partition->log().is_settled();
    if (settle) --left;
    sync_if_due(*partition, settle);
    return !partition->log().awaits_sync();
  });
  for (left = kSoleCopiesAtOnce; left > 0 && !sole_copies_in_turn_.empty(); --left) {
    replica::Partition* partition = sole_copies_in_turn_.front();
    sole_copies_in_turn_.pop_front();
    sole_copies_.erase(partition);
    sync_if_due(*partition, true);
  }
  if (!awaiting_sync_.empty() || !sole_copies_.empty()) check_syncs_soon();
}

}  // namespace tributary::broker
