#include "tributary/storage/log.h"

#include <fmt/format.h>

#include <algorithm>

#include "fs/segment_name.h"
#include "log/log_impl.h"
#include "log/log_loader.h"
#include "segment/producer_snapshot.h"
#include "tributary/storage/cleaner.h"
#include "tributary/storage/segment_files.h"

namespace tributary::storage {

Log::Impl::Impl(LogOptions options)
    : fs(*options.fs),
      directory(std::make_shared<const std::string>(std::move(options.directory))),
      name(std::move(options.name)),
      config(options.config),
      probe(options.probe),
      clock(options.clock),
      last_now(options.now) {}

Status Log::Impl::why_not_open() const {
  if (closed) return fail(Errc::kInvalidArgument, fmt::format("{} is closed", *directory));
  return fail(Errc::kIo, fmt::format("a sync or a change of {} failed: the state on disk is unknown, so "
                                     "writes are rejected until the broker is restarted",
                                     *directory));
}

tl::unexpected<Error> Log::Impl::give_up(std::string_view what, const Error& why) {
  in_doubt = true;
  Error error{Errc::kIo, fmt::format("{} of {} failed partway: {}", what, *directory, why.message)};
  fs.give_up(*directory, error);
  return tl::unexpected<Error>(std::move(error));
}

uint64_t Log::Impl::size_bytes() const { return size_from(0); }

uint64_t Log::Impl::size_from(Offset offset) const {
  uint64_t size = active->size;
  Offset next = active->base;
  for (size_t i = sealed->size(); i-- > 0 && next > offset; next = (*sealed)[i]->base)
    size += (*sealed)[i]->size;
  return size;
}

Offset Log::Impl::begin_of_newest(uint64_t bytes) const {
  uint64_t size = active->size;
  Offset begin = active->base;
  for (size_t i = sealed->size(); i-- > 0; begin = (*sealed)[i]->base) {
    size += (*sealed)[i]->size;
    if (size > bytes) break;
  }
  return begin;
}

Log::Log(std::unique_ptr<Impl> impl) : impl_(std::move(impl)) {}
Log::~Log() = default;

Result<std::unique_ptr<Log>> Log::open(LogOptions options) {
  TRIBUTARY_ASSIGN(auto impl, LogLoader(std::move(options)).load());
  impl->check_invariants();
  return std::unique_ptr<Log>(new Log(std::move(impl)));
}

const TopicPartition& Log::name() const { return impl_->name; }
const std::string& Log::directory() const { return *impl_->directory; }
std::optional<Uuid> Log::topic_id() const { return impl_->topic_id; }
const LogConfig& Log::config() const { return impl_->config; }
void Log::set_config(const LogConfig& config, TimestampMs now) {
  impl_->last_now = std::max(impl_->last_now, now);
  impl_->watch_retention(config);
  const bool was_compacted = std::exchange(impl_->config, config).compact_policy;
  if (was_compacted && !config.compact_policy) impl_->cancel_cleaning();
}

Offset Log::start_offset() const { return impl_->start_offset; }
Offset Log::end_offset() const { return impl_->end_offset; }
Offset Log::next_offset() const { return impl_->next_offset(); }
Offset Log::recovery_point() const { return impl_->recovery_point; }
LeaderEpoch Log::latest_epoch() const { return impl_->epochs.latest(); }
uint64_t Log::size_bytes() const { return impl_->size_bytes(); }
uint64_t Log::size_from(Offset offset) const { return impl_->size_from(offset); }
Offset Log::begin_of_newest(uint64_t bytes) const { return impl_->begin_of_newest(bytes); }
size_t Log::segment_count() const { return impl_->sealed->size() + 1; }

Offset Log::last_stable_offset(Offset high_watermark) const {
  return std::min(impl_->first_unstable(high_watermark), high_watermark);
}

TimestampMs Log::max_timestamp_so_far() const {
  TimestampMs largest = impl_->active->max_timestamp;
  for (const auto& segment : *impl_->sealed) largest = std::max(largest, segment->max_timestamp);
  return largest;
}

const std::optional<LogLoss>& Log::loss() const { return impl_->loss; }
void Log::set_loss(const std::optional<LogLoss>& loss) { impl_->set_loss(loss); }

Status Log::begin_epoch(LeaderEpoch epoch) {
  TRIBUTARY_TRY(impl_->check_open());
  impl_->epochs.assign(raw(epoch), impl_->next_offset());
  return {};
}

tl::expected<AppendInfo, AppendError> Log::append(MutableBytes batch, LeaderEpoch epoch, AppendOrigin origin,
                                                  TimestampMs now, std::optional<Validation> validated) {
  return impl_->append(validated ? std::move(*validated) : validate(batch, impl_->config, origin, now), epoch,
                       origin, now);
}
Status Log::append_as_follower(ByteView batches, LeaderEpoch newest) {
  return impl_->append_as_follower(batches, newest);
}
void Log::keep_newest(bool on) {
  impl_->keeps_newest = on;
  if (!on && impl_->active) impl_->active->newest = std::vector<uint8_t>();
}
bool Log::keeps_newest() const { return impl_->keeps_newest; }
ByteView Log::read_newest(const ReadRequest& request, Offset end) const {
  return impl_->read_newest(request, end);
}
bool Log::has_staged() const { return !impl_->staged.empty(); }
Status Log::write_staged() { return impl_->write_staged(); }

Result<ReadPlan> Log::plan_read(const ReadRequest& request, Offset high_watermark) const {
  return impl_->plan_read(request, high_watermark);
}
Result<TimestampLookup> Log::plan_timestamp_lookup(TimestampMs timestamp, Offset upper_bound) const {
  return impl_->plan_timestamp_lookup(timestamp, upper_bound);
}
Result<TimestampLookup> Log::plan_max_timestamp_lookup() const { return impl_->plan_max_timestamp_lookup(); }

EpochEndOffset Log::end_offset_for_epoch(LeaderEpoch asked) const {
  return impl_->epochs.end_offset(raw(asked), impl_->end_offset);
}
LeaderEpoch Log::epoch_for_offset(Offset offset) const { return impl_->epochs.epoch_at(offset); }

Status Log::truncate_to(Offset offset, const std::string& keep_in) {
  return impl_->truncate_to(offset, keep_in);
}
Status Log::truncate_fully_and_start_at(Offset offset, const std::string& keep_in) {
  return impl_->truncate_fully_and_start_at(offset, keep_in);
}
void Log::announce_truncation(Offset offset) {
  impl_->lower_recovery_point(offset);
  impl_->cut_expected = true;
}
void Log::call_off_cut() { impl_->cut_expected = false; }
Result<bool> Log::advance_start_offset(Offset offset, Offset high_watermark) {
  return impl_->advance_start_offset(offset, high_watermark);
}
Result<SegmentRemoval> Log::apply_retention(TimestampMs now, Offset high_watermark, Offset deletable_end) {
  return impl_->apply_retention(now, high_watermark, deletable_end);
}

std::optional<SyncTicket> Log::begin_sync() { return impl_->begin_sync(); }
std::optional<Writeback> Log::begin_writeback() { return impl_->begin_writeback(); }
Status Log::sync_done(const SyncTicket& ticket) { return impl_->sync_done(ticket); }
void Log::sync_failed(const SyncTicket& ticket) {
  impl_->in_doubt |= ticket.is_of(impl_->directory, impl_->generation);
}
bool Log::sync_due(TimestampMs now) const { return impl_->sync_due(now); }
bool Log::awaits_sync() const { return impl_->awaits_sync(); }

Status Log::begin_copy_anew() {
  const LeaderEpoch epoch = latest_epoch();
  Status emptied = truncate_fully_and_start_at(start_offset());
  if (start_offset() == end_offset()) impl_->emptied_in = epoch;
  return emptied;
}
LeaderEpoch Log::emptied_in() const { return impl_->emptied_in; }
void Log::set_copied_end(Offset offset) { impl_->copied_end = offset; }

Offset Log::first_dirty_offset() const { return impl_->first_dirty_offset(); }
std::optional<Offset> Log::take_lowest_cut() { return std::exchange(impl_->lowest_cut, std::nullopt); }
void Log::set_first_dirty_offset(Offset offset) { impl_->first_dirty = std::min(offset, impl_->end_offset); }
Offset Log::purged_until() const { return std::min(impl_->purge.until, impl_->start_offset); }
void Log::watch_retention(bool is_archived) { impl_->watch_retention(impl_->config, is_archived); }
const std::vector<RaisedRetention>& Log::raised_retentions() const { return impl_->purge.raises; }
Offset Log::deleted_until() const { return impl_->deleted_until; }
Status Log::note_deleted(Offset until) {
  TRIBUTARY_TRY(impl_->check_open());
  return impl_->set_deleted_until(std::max(impl_->deleted_until, std::min(until, impl_->start_offset)));
}
Offset Log::deleted_from() const { return impl_->deleted_from; }
Status Log::note_deleted_from(Offset offset) {
  TRIBUTARY_TRY(impl_->check_open());
  return impl_->set_deleted_from(std::max(impl_->deleted_from, offset));
}
Offset Log::positions_end() const { return impl_->positions.end; }
Offset Log::deletable_until(Offset wanted) { return impl_->deletable_until(wanted); }
const RemovedTombstones& Log::removed_tombstones() const { return impl_->removed_tombstones; }
void Log::note_removed_tombstones(Offset below) { impl_->note_removed_tombstones(below); }
Offset Log::unarchived_removals_below() const { return impl_->unarchived_removals_below; }
Status Log::note_unarchived_removals(Offset below) { return impl_->note_unarchived_removals(below); }
const CopyPositions& Log::copies() const { return impl_->copies; }
void Log::note_copy(const CopyPosition& position) {
  if (impl_->copies.note(position)) impl_->store_copies();
}
std::optional<TimestampMs> Log::complete_at() const { return impl_->complete_at; }
void Log::set_complete_at(std::optional<TimestampMs> time) { impl_->complete_at = time; }
void Log::note_checkpointed(Offset recovery_point) {
  impl_->checkpointed_recovery = std::min(recovery_point, impl_->recovery_point);
}
bool Log::checkpoint_lags() const {
  return impl_->checkpointed_recovery < std::min(impl_->recovery_point, impl_->active->base);
}
CleanableLog Log::cleanable(TimestampMs now, Offset high_watermark) const {
  return impl_->cleanable(now, high_watermark);
}
Result<std::unique_ptr<Cleaning>> Log::begin_cleaning(const CleaningOptions& options, Offset high_watermark) {
  return impl_->begin_cleaning(options, high_watermark);
}
Result<SegmentRemoval> Log::swap_cleaned(Cleaning& cleaning) { return impl_->swap_cleaned(cleaning); }
void Log::end_cleaning(Cleaning& cleaning) { impl_->end_cleaning(cleaning); }
bool Log::is_settled() const { return impl_->tail_settled || impl_->recovery_point >= impl_->end_offset; }
bool Log::is_being_cleaned() const { return impl_->cleaning != nullptr; }
void Log::cancel_cleaning() { impl_->cancel_cleaning(); }

std::optional<SegmentCheck> Log::closed_segment_from(Offset offset) const {
  const auto found =
      std::ranges::lower_bound(*impl_->sealed, offset, {}, [](const auto& one) { return one->base; });
  if (found == impl_->sealed->end()) return std::nullopt;
  const Offset next = found + 1 == impl_->sealed->end() ? impl_->active->base : found[1]->base;
  return check_of_segment(*this, impl_->fs,
                          {(*found)->path(SegmentPart::kLog), (*found)->size, (*found)->base, next});
}
std::vector<ActiveProducer> Log::active_producers() const { return impl_->producers.active(); }
std::optional<ActiveProducer> Log::find_producer(ProducerId id) const {
  return impl_->producers.describe(raw(id));
}
std::optional<ActiveProducer> Log::oldest_open_transaction() const { return impl_->producers.oldest_open(); }
size_t Log::producer_count() const { return impl_->producers.size(); }
std::vector<uint8_t> Log::producer_snapshot() const { return encode_snapshot(impl_->producers, {}); }
Status Log::take_producers(ByteView snapshot) { return impl_->take_producers(snapshot); }
size_t Log::expire_producers(TimestampMs now) {
  return impl_->producers.expire(now, impl_->config.producer_id_expiration_ms);
}

Status Log::close(CloseSync sync) { return impl_->close(sync); }

Result<std::string> Log::mark_deleted(const Uuid& unique) {
  std::string path = join_path(parent_path(*impl_->directory),
                               renamed_directory(impl_->name, unique.to_string(), "-delete"));
  impl_->cancel_cleaning();
  TRIBUTARY_TRY(impl_->fs.rename(*impl_->directory, path));
  impl_->closed = true;
  return path;
}

}  // namespace tributary::storage
