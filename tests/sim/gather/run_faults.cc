// What befalls the partition that is gathered into.
#include "sim/gather/run.h"
#include "tributary/base/assert.h"

namespace tributary::sim {

void GatherRun::open_log() {
  disk_.memory().fail_operations(0, 0, Errc::kIo);
  disk_.repair();
  storage::LogOptions options;
  options.fs = &disk_;
  options.directory = "/logs/t-0";
  options.name = {"t", 0};
  options.config = config_;
  options.probe = &probe_;
  options.now = now_;
  options.recovery_point = recovery_checkpoint_;
  options.log_start_offset = start_checkpoint_;
  auto log = storage::Log::open(std::move(options));
  TRIBUTARY_ASSERT(log, "{}", log ? "" : log.error().message);
  partition_ = std::make_unique<replica::Partition>(Uuid{}, std::move(*log), 0, *this);
  epoch_ = LeaderEpoch{raw(epoch_) + 1};
  TRIBUTARY_ASSERT(partition_->lead({{self()}, {self()}, epoch_, 0}));
}

void GatherRun::restart(bool power_cut) {
  counts_.hit(power_cut ? GatherSeen::kPowerCuts : GatherSeen::kKills);
  observe();
  gather_.reset();
  partition_.reset();
  power_cut ? disk_.memory().crash(random_) : disk_.memory().kill();
  open_log();
  forget_from(partition_->log().start_offset());
  observe();
  lead();
}

// Another replica leads, which had not come as far. Records are deleted once all replicas have what stands
// for them.
void GatherRun::cut_log() {
  counts_.hit(GatherSeen::kCutLogs);
  observe();
  const Offset end = partition_->log().end_offset();
  const Offset least = partition_->log().start_offset() == 0 ? 0 : std::min(named_at_ + 1, end);
  gather_.reset();
  partition_->abandon(wire::ErrorCode::kNotLeaderOrFollower);
  auto log = partition_->take_log();
  disk_.memory().fail_operations(0, 0, Errc::kIo);
  TRIBUTARY_ASSERT(log->truncate_to(std::max(least, end - static_cast<Offset>(random_.below(40)))));
  recovery_checkpoint_ = std::min(recovery_checkpoint_, log->end_offset());
  partition_ = std::make_unique<replica::Partition>(Uuid{}, std::move(log), 0, *this);
  epoch_ = LeaderEpoch{raw(epoch_) + 1};
  TRIBUTARY_ASSERT(partition_->lead({{self()}, {self()}, epoch_, 0}));
  forget_from(partition_->log().end_offset());
  lead();
}

void GatherRun::fail_writes() {
  auto& memory = disk_.memory();
  memory.fail_operations(memory.operations() + random_.below(4), 1 + random_.below(3), Errc::kNoSpace);
}

void GatherRun::sync() {
  auto ticket = partition_->begin_sync(now_, true);
  if (!ticket) return;
  const Status synced = ticket->run();
  partition_->sync_finished(*ticket, synced);
  if (!synced) return restart(true);
  recovery_checkpoint_ = partition_->log().recovery_point();
  start_checkpoint_ = partition_->log().start_offset();
}

void GatherRun::retain() {
  if (random_.one_in(2)) sync();
  observe();
  const Offset before = partition_->log().start_offset();
  if (random_.one_in(4)) {
    (void)partition_->delete_records_before(before + static_cast<Offset>(random_.below(static_cast<uint64_t>(
                                                         partition_->high_watermark() - before + 1))));
  }
  if (auto removal = partition_->log().apply_retention(now_, partition_->deletable_end())) removal->run();
  partition_->notify_progress();
  counts_.hit(GatherSeen::kSegmentsDeleted, partition_->log().start_offset() > before);
  if (std::exchange(flush_asked_, false)) end_turn();
}

}  // namespace tributary::sim
