#include "tributary/storage/future_log.h"

#include <algorithm>

#include "fs/segment_name.h"

namespace tributary::storage {

namespace {
constexpr size_t kComparedPiece = 1 << 20;
}

std::string future_directory_name(const TopicPartition& name, const Uuid& unique) {
  return renamed_directory(name, unique.to_string(), "-future");
}

Result<std::unique_ptr<FutureLog>> FutureLog::open(LogOptions options) {
  FileSystem& fs = *options.fs;
  TRIBUTARY_ASSIGN(auto log, Log::open(std::move(options)));
  return std::unique_ptr<FutureLog>(new FutureLog(fs, std::move(log)));
}

// If clients write to the live log all the time, the copy never quite catches up. take_place_of() copies what
// arrived during the last step.
Result<FutureLog::Step> FutureLog::next(const Log& live, size_t max_bytes) const {
  TRIBUTARY_ASSIGN(Step step, next_difference(live, max_bytes));
  if (step.begin_at || step.cut_to || (step.copy && !reached_)) return step;
  step.copy.reset();
  step.caught_up = synced_;
  step.sync = !synced_;
  return step;
}

// Returns a step without work if the copy and the live log are the same.
Result<FutureLog::Step> FutureLog::next_difference(const Log& live, size_t max_bytes) const {
  Step step;
  step.live_end = live.end_offset();
  const Offset end = log_->end_offset();
  if (end < live.start_offset()) {
    step.begin_at = live.start_offset();
    return step;
  }
  Offset common = std::min(end, live.end_offset());
  if (log_->latest_epoch() != kNoLeaderEpoch) {
    const EpochEndOffset there = live.end_offset_for_epoch(log_->latest_epoch());
    const EpochEndOffset here = log_->end_offset_for_epoch(there.epoch);
    if (there.end_offset >= 0) common = std::min(common, there.end_offset);
    if (there.end_offset >= 0 && here.end_offset >= 0) common = std::min(common, here.end_offset);
  }
  if (common < end) {
    step.cut_to = common;
  } else if (end < step.live_end) {
    TRIBUTARY_ASSIGN(step.copy, live.plan_read({end, max_bytes, Isolation::kLogEnd, true}, step.live_end));
  }
  return step;
}

Result<size_t> FutureLog::run(Step& step) {
  if (step.begin_at) {
    TRIBUTARY_TRY(log_->truncate_fully_and_start_at(*step.begin_at));
  } else if (step.cut_to) {
    TRIBUTARY_TRY(log_->truncate_to(*step.cut_to));
  }
  if (step.sync) {
    TRIBUTARY_TRY(sync());
    synced_ = true;
    reached_ = false;
  }
  if (!step.copy) return size_t{0};
  TRIBUTARY_ASSIGN(const size_t size, step.copy->size(ReadMode::kBlocking));
  std::vector<uint8_t> buffer(size);
  TRIBUTARY_ASSIGN(const auto outcome, step.copy->execute(buffer, ReadMode::kBlocking));
  if (outcome.bytes == 0) return fail(Errc::kCorruption, "the log has no data before its end offset");
  const size_t segments = log_->segment_count();
  TRIBUTARY_TRY(log_->append_as_follower(ByteView(buffer).first(outcome.bytes)));
  TRIBUTARY_TRY(log_->write_staged());
  if (log_->segment_count() != segments) TRIBUTARY_TRY(sync());
  reached_ = log_->end_offset() >= step.live_end;
  return outcome.bytes;
}

Status FutureLog::sync() {
  auto ticket = log_->begin_sync();
  if (!ticket) return {};
  TRIBUTARY_TRY(ticket->run());
  return log_->sync_done(*ticket);
}

Status FutureLog::copy_rest(const Log& live) {
  for (;;) {
    TRIBUTARY_ASSIGN(Step step, next_difference(live, kComparedPiece));
    if (!step.begin_at && !step.cut_to && !step.copy) break;
    TRIBUTARY_TRY(run(step));
  }
  TRIBUTARY_TRY(log_->advance_start_offset(live.start_offset(), live.end_offset()));
  TRIBUTARY_TRY(log_->note_deleted(live.deleted_until()));
  TRIBUTARY_TRY(log_->note_deleted_from(live.deleted_from()));
  return log_->close();
}

FutureLog::Promoted FutureLog::take_place_of(Log& live, LogOptions options, const Uuid& unique) {
  live.cancel_cleaning();
  if (Status copied = copy_rest(live); !copied) return {tl::unexpected(std::move(copied.error())), {}, true};
  options.clean_shutdown = true;
  options.log_start_offset = live.start_offset();
  options.recovery_point = log_->end_offset();
  const std::string parent = parent_path(live.directory());
  if (Status synced = fs_.sync_directory(parent); !synced)
    return {tl::unexpected(std::move(synced.error())), {}, true};
  const auto old = live.mark_deleted(unique);
  if (!old) return {tl::unexpected(old.error()), {}, true};
  is_the_log_ = true;
  // After a crash, two logs for one partition would be worse than none. So the live log's new name must be
  // durable before the copy is renamed.
  const auto take = [&]() -> Result<std::unique_ptr<Log>> {
    TRIBUTARY_TRY(fs_.sync_directory(parent));
    TRIBUTARY_TRY(fs_.rename(log_->directory(), options.directory));
    TRIBUTARY_TRY(fs_.sync_directory(parent_path(options.directory)));
    return Log::open(options);
  };
  auto taken = take();
  if (taken) return {std::move(taken), *old, false};
  // The next start would delete the old log, which may be the only readable one now. So make it a stray.
  const std::string kept = set_aside(fs_, *old, live.name(), unique).value_or(*old);
  taken.error().message += "; what was there before is kept in " + kept;
  return {std::move(taken), kept, false};
}

}  // namespace tributary::storage
