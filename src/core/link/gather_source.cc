#include "tributary/link/gather_source.h"

#include <fmt/format.h>

#include <algorithm>
#include <ranges>

#include "dead_letters.h"
#include "source_refusal.h"
#include "tributary/base/assert.h"
#include "tributary/base/crc32c.h"
#include "tributary/link/hold.h"
#include "tributary/link/start_points.h"
#include "tributary/replica/compaction_guard.h"

namespace tributary::link {

using replica::FetchAction;
using replica::FetchPosition;
using wire::ErrorCode;
using Kind = FetchAction::Kind;
using Answer = wire::FetchResponse::PartitionData;

namespace {

constexpr int64_t kLeastRetentionMs = 2'000;

bool forgets_all(const storage::LogConfig& config) {
  const bool soon = config.retention_ms >= 0 && config.retention_ms < kLeastRetentionMs;
  return config.delete_policy && (soon || config.retention_bytes == 0);
}

// -1: the source has to be asked.
Offset end_of(const GatherFlow& flow, int32_t partition) {
  if (flow.replay) return flow.replay->offsets.at(partition).end;
  return flow.end ? -1 : INT64_MAX;
}

}  // namespace

std::string_view name_of(GatherState state) {
  switch (state) {
    case GatherState::kInit:
      return "init";
    case GatherState::kGathering:
      return "gathering";
    case GatherState::kDone:
      return "done";
    case GatherState::kFailed:
      return "failed";
  }
  return "";
}

Result<GatherFlow> GatherFlow::make(const FlowDefinition& definition) {
  GatherFlow flow;
  if (!definition.filter.empty()) {
    TRIBUTARY_ASSIGN(flow.filter, Filter::compile(definition.filter));
    flow.filter_id = crc32c(as_bytes(definition.filter));
  }
  flow.unparsable = definition.unparsable;
  if (flow.unparsable == Unparsable::kDefault) {
    flow.has_default_letters = !definition.replay;
    flow.unparsable = definition.replay ? Unparsable::kDrop : Unparsable::kDeadLetter;
  }
  flow.start = definition.start;
  flow.end = definition.end;
  flow.timestamps = definition.timestamps;
  flow.lost = definition.lost;
  flow.archive = definition.archive;
  flow.replay = definition.replay;
  return flow;
}

GatherSource::GatherSource(GatherHome& home, SourceKey key, std::shared_ptr<const GatherFlow> flow,
                           GatherCounters& counters)
    : home_(home),
      key_(std::move(key)),
      flow_(std::move(flow)),
      known_{flow_->start, {}, {}, kNoLeaderEpoch},
      counters_(counters),
      end_(end_of(*flow_, key_.partition)) {}

void GatherSource::know(Knowledge known) {
  known_ = std::move(known);
  resume_from(next_, epoch_, rewind_, done_until_, omitted_);
}

GatherState GatherSource::state() const {
  if (!reason_.empty()) return GatherState::kFailed;
  if (is_done()) return GatherState::kDone;
  return next_ < 0 ? GatherState::kInit : GatherState::kGathering;
}

// A failed write or a rewind can set a source back to any earlier state, but nothing ends a failure.
void GatherSource::note_state() {
  const GatherState now = state();
  if (now == noted_state_) return;
  TRIBUTARY_ASSERT(noted_state_ != GatherState::kFailed, "a failed source is {} again", name_of(now));
  on_transition(name_of(std::exchange(noted_state_, now)), name_of(now));
}

void GatherSource::check_invariants() const {
  TRIBUTARY_ASSERT(dead_letters_.empty() || held_bytes_ > 0,
                   "{} batches of dead letters wait without their source", dead_letters_.size());
}

FetchAction GatherSource::fail(std::string why) {
  reason_ = std::move(why);
  note_state();
  return {Kind::kStop, -1, reason_};
}

// If the source began before a rewind, it begins again. If it begins now, it does not need the rewind.
void GatherSource::resume_from(Offset next, LeaderEpoch epoch, int64_t rewind, TimestampMs done_until,
                               const Omissions& omitted) {
  rewinds_ = next >= 0 && rewind < known_.rewind.number;
  rewind_ = std::max(rewind, known_.rewind.number);
  if (const PositionTable::Stream* written = home_.table.find(key_)) witnesses_ = written->witnesses;
  if (const SourcePosition* staged = home_.stage.last_of(key_);
      staged != nullptr && !staged->witnesses.empty())
    witnesses_ = staged->witnesses;
  rewinds_ ? resume_from(-1, kNoLeaderEpoch) : resume_from(next, epoch);
  omitted_ = omitted;
  omitted_.key_partitions = known_.key_partitions;
  if (rewinds_) {
    rewound_from_ = next;
    omitted_.lost_offsets = omitted_.unparsable = omitted_.older_than = omitted_.older_until = 0;
    omitted_.complete_at = 0;
  } else {
    done_until_ = done_until;
    continue_ancestors();
  }
  doubt_source();
  note_state();
}

SourceKey GatherSource::key_of(const AncestorEnd& ancestor) const {
  return {ancestor.cluster_id, ancestor.topic, ancestor.topic_id, key_.partition};
}

// Skips the records that were gathered from an ancestor. After a failback, a topic is among its own.
void GatherSource::continue_ancestors() {
  for (const AncestorEnd& ancestor : known_.ancestors) {
    const PositionTable::Stream* written = home_.table.find(key_of(ancestor));
    if (written == nullptr || written->rewind < rewind_ || ancestor.topic_id == key_.topic_id) continue;
    const SourcePosition* staged = home_.stage.last_of(key_of(ancestor));
    const Offset read = std::min(staged ? staged->next : written->next, ancestor.end);
    if (read <= next_) continue;
    if (next_ < 0 || next_ == omitted_.began) omitted_.began = read;
    omitted_.complete_at = written->omitted.complete_at;
    omitted_.older_than = written->omitted.older_than;
    omitted_.older_until = std::min(written->omitted.older_until, ancestor.end);
    resume_from(read, kNoLeaderEpoch);
    home_.keeper.note_change();
  }
}

SourceKey GatherSource::gathered_as(Offset offset) const {
  for (const AncestorEnd& ancestor : known_.ancestors | std::views::reverse) {
    const PositionTable::Stream* written = home_.table.find(key_of(ancestor));
    if (written != nullptr && offset < written->next && offset <= ancestor.end) return key_of(ancestor);
  }
  return key_;
}

void GatherSource::resume_from(Offset next, LeaderEpoch epoch) {
  next_ = fetch_from_ = next;
  epoch_ = epoch;
  done_until_ = 0;
  has_seen_ = false;
  origins_ = OriginPaths(known_.origins);
  dead_letters_.clear();
  held_bytes_ = 0;  // the records may still be in use
  plain_.reset();
  std::erase_if(witnesses_, [next](const Witness& one) { return one.offset >= next; });
  hearing_.reset();
  truncation_ = {};
}

SourcePosition GatherSource::stated() const {
  const Offset next = origins_.awaits(next_) ? next_ - 1 : next_;
  return {.source = key_,
          .first = next,
          .next = next,
          .epoch = epoch_,
          .filter = flow_->filter_id,
          .kept = {},
          .origins = {},
          .rewind = rewind_,
          .done_until = is_done() ? flow_->end.value_or(0) : 0,
          .omitted = omitted_,
          .witnesses = witnesses_};
}

uint64_t GatherSource::lost_offsets() const {
  return flow_->replay ? static_cast<uint64_t>(omitted_.lost_offsets) : counters_.lost_offsets.value();
}

uint64_t GatherSource::unparsable() const {
  return flow_->replay ? static_cast<uint64_t>(omitted_.unparsable) : counters_.unparsable.value();
}

std::string GatherSource::unread() const {
  if (omitted_.lost_offsets > 0)
    return fmt::format("{} offsets were deleted before they were read", omitted_.lost_offsets);
  if (!flow_->end) return {};
  return fmt::format("offsets from {} on are not read, whatever their timestamps are", next_);
}

FetchAction GatherSource::begin() const {
  if (!home_.is_known) return {Kind::kStop, -1, "looking for the last copied position in the log"};
  if (forgets_all(home_.partition.log().config()))
    return {Kind::kStop, -1,
            "the topic's retention deletes records immediately, so the position of the copy would be lost"};
  if (!reason_.empty()) return {Kind::kStop, -1, reason_};
  if (!dead_letters_.empty())
    return {Kind::kDeadLetter, -1, "records have to be written to the dead-letter topic first"};
  if (held_bytes_ > 0) return {Kind::kYield, -1, {}};
  if (is_done()) return {Kind::kDone, -1, {}};
  if (next_ < 0 || end_ < 0 || (hearing_ && truncation_.is_suspected())) return {Kind::kAskOffsets, -1, {}};
  return {};
}

// At the flow's end, the position is written at once, so that a new leader need not look for the end again.
FetchAction GatherSource::next_action() {
  note_state();
  if (!is_done()) return {};
  home_.keeper.note_change();
  return {Kind::kDone, -1, {}};
}

// The log start tells the source that this flow has read records.
FetchPosition GatherSource::position() const {
  const Offset start = next_ > omitted_.began ? omitted_.began : -1;
  if (hearing_) return {witnesses_[hearing_->left - 1].offset, kNoLeaderEpoch, known_.leader, start};
  return {fetch_from_, epoch_, known_.leader, start};
}

// ---- where to read

// The source looks up its end before its beginning. So if a failed write makes it look up its beginning
// again, it cannot mistake the response about its end for that.
StartAt GatherSource::sought() const {
  if (end_ < 0) return {.kind = StartAt::Kind::kTime, .time_ms = *flow_->end};
  return rewinds_ ? known_.rewind.to : known_.start;
}

FetchAction GatherSource::on_source_offsets(Offset start, Offset end, Offset at_time) {
  source_start_ = start;
  source_end_ = end;
  if (end_ < 0) {
    end_ = first_offset(sought(), start, end, at_time);
    return next_action();
  }
  if (next_ < 0) return start_reading(start, end, at_time);
  if (hearing_) return seek_witness(start, end);
  const bool is_cut = truncation_.is_cut(end < next_);
  if (end < next_) {
    const std::string why =
        fmt::format("the source's log was truncated to offset {}, but was already read up to {}", end, next_);
    if (!is_cut) return {Kind::kBackOff, -1, why};
    has_diverged = flow_->lost == Lost::kStop;
    return has_diverged ? fail(why) : continue_at_fork(end, kNoLeaderEpoch);
  }
  return next_ >= start ? FetchAction{} : skip_to(start);
}

FetchAction GatherSource::start_reading(Offset start, Offset end, Offset at_time) {
  const StartAt point = sought();
  Offset first = first_offset(point, start, end, at_time);
  if (flow_->replay) {
    const auto& range = flow_->replay->offsets.at(key_.partition);
    first = point.kind == StartAt::Kind::kEarliest ? range.start : std::clamp(first, range.start, range.end);
  }
  if (point.kind == StartAt::Kind::kTime) {
    omitted_.older_than = point.time_ms;
    omitted_.older_until = end;
  }
  if (rewinds_ && !flow_->replay)
    add_span(omitted_.repeated, {std::max(first, omitted_.began), rewound_from_});
  omitted_.began = rewinds_ ? std::min(first, omitted_.began) : first;
  resume_from(first, kNoLeaderEpoch);
  fetch_from_ = std::max(first - 1, start);
  home_.keeper.note_change();
  return first < start && !is_done() ? skip_to(start) : next_action();
}

void GatherSource::lose_until(Offset until) {
  counters_.lost_offsets.add_unshared(static_cast<uint64_t>(until - next_));
  if (flow_->replay) omitted_.lost_offsets += until - next_;
  add_span(omitted_.missed, {next_, until});
  home_.keeper.note_change();
}

FetchAction GatherSource::skip_to(Offset start) {
  const Offset until = std::min(start, end_);
  const std::string why =
      fmt::format("the source deleted offsets {} to {} before they were read", next_, until - 1);
  if (flow_->lost == Lost::kStop) return fail(why);
  lose_until(until);
  resume_from(until, kNoLeaderEpoch);
  const FetchAction next = next_action();
  return next.kind == Kind::kFetch ? FetchAction{Kind::kBackOff, -1, why} : next;
}

FetchAction GatherSource::skip_hole(const wire::ArchiveNotes& notes, const std::string& why) {
  const Offset until = std::min(notes.continues_at, end_);
  const bool is_lost = !notes.gaps.empty();
  if (is_lost && flow_->lost == Lost::kStop) return fail(why);
  if (is_lost) {
    lose_until(until);
    last_gap = why;
  }
  resume_from(until, kNoLeaderEpoch);
  const FetchAction next = next_action();
  return is_lost && next.kind == Kind::kFetch ? FetchAction{Kind::kBackOff, -1, why} : next;
}

FetchAction GatherSource::refused(const Answer& answer) {
  const auto notes = wire::find_archive_notes(answer.unknown_tags).value_or(wire::ArchiveNotes{});
  const std::string why = describe_refusal(answer.error_code, notes);
  if (answer.error_code != ErrorCode::kOffsetOutOfRange) return {Kind::kBackOff, -1, why};
  if (hearing_) return {Kind::kAskOffsets, -1, why};
  if (fetch_from_ != next_) {  // the batches before it have been deleted, so they are not asked for again
    fetch_from_ = next_;
    has_seen_ = true;
    return {};
  }
  if (notes.continues_at > next_) return skip_hole(notes, why);
  return {Kind::kAskOffsets, -1, why};
}

// ---- what came

FetchAction GatherSource::on_answer(const Answer& answer) {
  if (answer.error_code != ErrorCode::kNone) return refused(answer);
  if (const auto& diverged = answer.diverging_epoch; diverged.end_offset >= 0)
    return continue_at_fork(diverged.end_offset, LeaderEpoch{diverged.epoch});
  source_end_ = answer.high_watermark;
  stable_end_ = answer.last_stable_offset;
  source_start_ = answer.log_start_offset;
  if (hearing_) return hear_witness(answer);
  if (FetchAction action = reread_reopened(answer); action.kind != Kind::kFetch) return action;
  if (FetchAction action = check_tombstones(answer); action.kind != Kind::kFetch) return action;
  aborted_ = AbortedRecords(answer);
  ByteView batches = answer.records.value_or(ByteView{});
  if (begins_within(batches)) {
    fetch_from_ = wire::BatchView::parse(batches)->base_offset() - 1;
    return {};
  }
  plain_.reset();
  FetchAction action = take(batches);
  held_ = std::vector(batches.begin(), batches.end());
  held_bytes_ = held_.size();
  check_invariants();
  return action;
}

// The source may have been compacted only for a while. Earlier versions have not stored when the flow was
// complete, but that cannot be before its last record was written.
FetchAction GatherSource::check_tombstones(const Answer& answer) {
  const bool reads_table =
      known_.is_table || omitted_.complete_at != 0 || !replica::CopyNote::find(answer).copies.empty();
  if (flow_->replay || !reads_table) return {};
  if (omitted_.complete_at == 0 && !witnesses_.empty())
    omitted_.complete_at = std::max<TimestampMs>(witnesses_.back().max_timestamp, 0);
  const int64_t kept_ms = known_.delete_retention_ms >= 0
                              ? known_.delete_retention_ms
                              : home_.partition.log().config().delete_retention_ms;
  if (!tombstones_.has_missed(answer, next_, kept_ms)) return {};
  const std::string why = fmt::format(
      "the link was behind for so long that compaction in the source may have removed tombstones from offset "
      "{} on before they were read, so this topic may keep deleted keys",
      next_);
  if (flow_->lost == Lost::kStop)
    return fail(why +
                ". Delete this topic to aggregate it again, or set 'lost: gap' in the flow and delete the "
                "keys that the source lacks");
  if (last_gap.empty()) last_gap = why;
  return {};
}

// A control batch before a batch has its origins. A source that begins inside the batch has not read that.
bool GatherSource::begins_within(ByteView batches) const {
  const auto first = wire::BatchView::parse(batches);
  if (has_seen_ || !first || first->is_control() || first->record_count() == 0) return false;
  const Offset base = first->base_offset();
  return base < next_ && first->last_offset() >= next_ && base <= fetch_from_ &&
         base > std::max<Offset>(source_start_, 0);
}

FetchAction GatherSource::take(ByteView& waiting) {
  TRIBUTARY_ASSERT(home_.is_known, "records came before the position in the log was known");
  for (ByteView batches = std::exchange(waiting, {}); !batches.empty();) {
    const auto batch = wire::BatchView::parse(batches);
    if (!batch && batch.error().code == Errc::kTooLarge) break;  // the response's last batch may be partial
    if (!batch && batch.error().code == Errc::kUnsupported) return fail(batch.error().message);
    if (!batch || !batch->crc_matches()) {
      counters_.bad_batches.add_unshared();
      return {Kind::kBackOff, -1,
              batch ? "the source sent a batch with a wrong checksum" : batch.error().message};
    }
    FetchAction action = take(*batch);
    home_.selector.forget();
    if (action.kind != Kind::kYield) plain_.reset();
    if (action.kind == Kind::kDeadLetter || action.kind == Kind::kYield || action.kind == Kind::kInflate)
      waiting = batches;
    if (action.kind != Kind::kFetch) return action;
    batches = batches.subspan(batch->size());
  }
  return {};
}

FetchAction GatherSource::take(const wire::BatchView& batch) {
  // This batch was read before, but now it has a newer leader epoch: the source's log was truncated and
  // written again. A fetch from an offset before the truncation does not report that.
  if (batch.base_offset() < next_ && epoch_ != kNoLeaderEpoch && batch.leader_epoch() > epoch_)
    return continue_at_fork(batch.base_offset(), epoch_);
  has_seen_ = true;
  if (batch.is_control()) origins_.note(batch);
  const bool is_aborted = aborted_.drop(batch);
  if (batch.last_offset() < next_) {
    fetch_from_ = batch.next_offset();
    return {};
  }
  const bool is_within = batch.base_offset() >= next_ && batch.next_offset() <= end_;
  if (known_.keeps_producers && batch.has_producer() && is_within) {
    if (FetchAction action = take_unchanged(batch, is_aborted); action.kind != Kind::kFetch) return action;
  } else if (batch.base_offset() < end_ && !is_aborted && !batch.is_control() && batch.record_count() > 0) {
    if (FetchAction action = take_records(batch); action.kind != Kind::kFetch) return action;
  }
  next_ = fetch_from_ = std::min(batch.next_offset(), end_);
  epoch_ = batch.leader_epoch();
  if (const auto witness = Witness::of(batch); witness && witness->offset < next_)
    add_witness(witnesses_, *witness);
  counters_.bytes.add_unshared(batch.size());
  home_.keeper.note_read(batch.size());
  return next_action();
}

RecordSelector::Selection GatherSource::selection_for(const wire::BatchView& batch) const {
  RecordSelector::Selection selection{flow_->filter ? &*flow_->filter : nullptr,
                                      key_.partition,
                                      flow_->unparsable,
                                      next_,
                                      {home_.partition.log().config().inflated_limit,
                                       home_.allowance ? wire::IfLarge::kRefuse : wire::IfLarge::kOverdraw,
                                       wire::kCopiesToRewrite, home_.allowance},
                                      end_};
  selection.schemas = {known_.catalog, key_.topic};
  selection.keeps_tombstones = known_.keeps_tombstones;
  selection.is_table = known_.is_table && flow_->filter;
  selection.share = {.partition = home_.partition.name().partition, .key_partitions = known_.key_partitions};
  if (known_.key_partitions > 0) selection.key_ids = &home_.key_ids;
  // The source keeps its own dead letters. Otherwise two clusters could pass them to each other for ever.
  if (flow_->has_default_letters && key_.topic.ends_with(kUnparsableSuffix))
    selection.unparsable = Unparsable::kDrop;
  selection.removes_added_keys = flow_->replay.has_value();
  if (flow_->failback)
    selection.saving = {flow_->failback->tail_of(key_.partition), flow_->takes_tails, key_.cluster_id,
                        key_.topic};
  if (flow_->replay) selection.times = flow_->replay->times;
  if (flow_->replay && flow_->replay->placement.spreads())
    selection.share = {&flow_->replay->placement, home_.partition.name().topic,
                       home_.partition.name().partition};
  if (batch.base_offset() < omitted_.older_until)
    selection.times.from = std::max(selection.times.from, omitted_.older_than);
  return selection;
}

// Returns whether the batch can be copied unchanged if all its records are kept.
bool GatherSource::takes_whole(const wire::BatchView& batch, size_t plain_bytes) const {
  return batch.base_offset() >= next_ && batch.next_offset() <= end_ &&
         flow_->timestamps == Timestamps::kKeep && home_.stage.takes_whole(batch, plain_bytes);
}

bool GatherSource::wants_all(const wire::BatchView& batch) const {
  const RecordSelector::Selection selection = selection_for(batch);
  return selection.filter == nullptr && !selection.times.is_limited() &&
         selection.share.placement == nullptr && known_.key_partitions == 0 && !flow_->failback;
}

// Returns whether the batch can be copied without reading its records.
bool GatherSource::takes_unread(const wire::BatchView& batch) const {
  return wants_all(batch) && !home_.partition.log().config().compact_policy && takes_whole(batch, 0) &&
         origins_.of(batch).front().clusters.empty();
}

// Returns whether the selected records are the batch as it is.
bool GatherSource::keeps_whole(const wire::BatchView& batch) const {
  const RecordSelector& selector = home_.selector;
  return std::ssize(selector.kept()) == batch.record_count() && !selector.has_changed_records() &&
         takes_whole(batch, selector.read_bytes()) && origins_.of(batch).size() == 1;
}

Offset GatherSource::selected_until(const wire::BatchView& batch) const {
  return home_.selector.stopped_at().value_or(batch.next_offset());
}

FetchAction GatherSource::select(const wire::BatchView& batch, size_t most_bytes) {
  if (batch.codec_id() != 0 && !plain_ && home_.allowance != nullptr && home_.allowance->is_spent())
    return {Kind::kYield, -1, {}};
  RecordSelector::Selection selection = selection_for(batch);
  selection.most_bytes = most_bytes;
  const auto select = [&](std::optional<wire::Inflated> plain) {
    return home_.selector.select(batch, selection, std::move(plain));
  };
  const Status read = plain_ ? std::move(*plain_).and_then(select) : select(std::nullopt);
  if (read) return {};
  if (read.error().code == Errc::kWouldBlock) return {Kind::kInflate, -1, {}};
  if (read.error().code == Errc::kBusy) return {Kind::kBackOff, -1, read.error().message};
  const bool is_large = read.error().code == Errc::kTooLarge;
  return fail(fmt::format(
      "cannot read the source's batch at offset {}: {}{}", batch.base_offset(), read.error().message,
      is_large ? "; set max.decompressed.batch.bytes higher than that on this cluster's brokers" : ""));
}

FetchAction GatherSource::fail_at(const wire::BatchView& batch, const DeadLetter& record) {
  return fail(fmt::format("cannot write the source's record at offset {}: {}",
                          batch.base_offset() + record.record.offset_delta, record.why));
}

// The batch was acknowledged, so its size does not matter. But compaction would drop records without a key.
FetchAction GatherSource::take_unchanged(const wire::BatchView& batch, bool is_aborted) {
  const auto records = static_cast<uint64_t>(is_aborted || batch.is_control() ? 0 : batch.record_count());
  if (records > 0 && home_.partition.log().config().compact_policy) {
    if (FetchAction action = select(batch); action.kind != Kind::kFetch) return action;
    for (const wire::RecordView& record : home_.selector.kept())
      if (!record.key) return fail_at(batch, {record, std::string(kKeyIsMissing)});
  }
  home_.stage.add_unchanged(position_behind(batch), batch);
  count(records, records);
  return {};
}

FetchAction GatherSource::take_records(const wire::BatchView& batch) {
  if (takes_unread(batch)) {
    home_.stage.add_whole(position_behind(batch), batch);
    count(static_cast<uint64_t>(batch.record_count()), static_cast<uint64_t>(batch.record_count()));
    return {};
  }
  // To filter and compress a large batch at once would hold up the shard's other clients.
  const bool is_quick = home_.allowance == nullptr || (wants_all(batch) && takes_whole(batch, SIZE_MAX));
  if (FetchAction action = select(batch, is_quick ? SIZE_MAX : wire::kOrdinaryBytes);
      action.kind != Kind::kFetch)
    return action;
  const std::vector<DeadLetter> letters = unusable(batch);
  const size_t unread = home_.selector.dead_letters().size();  // they come first
  if (letters.size() > unread && (flow_->unparsable != Unparsable::kDeadLetter || flow_->has_default_letters))
    return fail_at(batch, letters[unread]);
  if (!letters.empty() && selected_until(batch) > letters_end_) {
    next_letters_end_ = selected_until(batch);
    dead_letters_ = write_dead_letters(key_, batch, letters);
    return {Kind::kDeadLetter, -1,
            fmt::format("{} records must be written to the dead-letter topic", letters.size())};
  }
  counters_.unparsable.add_unshared(home_.selector.unparsable().count);
  if (flow_->replay) omitted_.unparsable += static_cast<int64_t>(home_.selector.unparsable().count);
  if (home_.selector.unparsable().count > 0) unparsable_example_ = home_.selector.unparsable().example();
  stage(batch, letters.empty());
  return home_.selector.stopped_at() ? pause_within(batch) : FetchAction{};
}

FetchAction GatherSource::pause_within(const wire::BatchView& batch) {
  next_ = fetch_from_ = selected_until(batch);
  epoch_ = batch.leader_epoch();
  if (batch.codec_id() != 0) plain_ = home_.selector.release();
  home_.allowance->spend(wire::kOrdinaryBytes);
  return {Kind::kYield, -1, {}};
}

std::vector<DeadLetter> GatherSource::unusable(const wire::BatchView& batch) const {
  std::vector<DeadLetter> letters;
  for (const wire::RecordView& record : home_.selector.dead_letters())
    letters.push_back({record, why_unparsable(record, {known_.catalog, key_.topic})});
  const bool fits = keeps_whole(batch);
  for (const wire::RecordView& record : home_.selector.kept()) {
    if (fits && (record.key || !home_.partition.log().config().compact_policy)) continue;
    if (auto why = home_.stage.objection(batch, record, flow_->timestamps))
      letters.push_back({record, std::move(*why)});
  }
  return letters;
}

void GatherSource::stage(const wire::BatchView& batch, bool all_usable) {
  std::span<const wire::RecordView> rest = home_.selector.kept();
  const bool whole = all_usable && keeps_whole(batch);
  uint64_t kept = 0;
  for (OriginPaths::Range& range : origins_.of(batch)) {
    const auto end = std::ranges::partition_point(rest, [&](const wire::RecordView& record) {
      return batch.base_offset() + record.offset_delta < range.end;
    });
    const auto part = rest.first(static_cast<size_t>(end - rest.begin()));
    rest = rest.subspan(part.size());
    // If the source is this cluster itself, its records may be copied again. The origins do not repeat it.
    if (key_.cluster_id == home_.cluster_id) std::erase(range.clusters, home_.cluster_id);
    if (part.empty() || std::ranges::find(range.clusters, home_.cluster_id) != range.clusters.end()) continue;
    // When a recovery puts records back, the links read theirs again.
    if (known_.keeps_producers && key_.topic.starts_with(kSideTopicPrefix) && !range.clusters.empty())
      continue;
    SourcePosition from = position_behind(batch);
    from.next = std::min({range.end, selected_until(batch), end_});
    const bool is_replay = flow_->replay && !known_.keeps_producers;
    from.origins = is_replay ? std::vector{std::string(kReplayOrigin)} : std::move(range.clusters);
    if (whole) {
      home_.stage.add_whole(std::move(from), batch);
    } else {
      home_.stage.add(from, batch, part, flow_->timestamps);
    }
    kept += part.size();
  }
  count(home_.selector.seen(), kept);
}

SourcePosition GatherSource::position_behind(const wire::BatchView& batch) const {
  return {.source = key_,
          .first = batch.base_offset(),
          .next = batch.next_offset(),
          .epoch = batch.leader_epoch(),
          .filter = flow_->filter_id,
          .kept = {},
          .origins = {},
          .rewind = rewind_,
          .omitted = omitted_,
          .witnesses = unwritten_witnesses(batch)};
}

void GatherSource::count(uint64_t seen, uint64_t kept) {
  counters_.scanned.add_unshared(seen);
  counters_.kept.add_unshared(kept);
  counters_.dropped.add_unshared(seen - kept);
}

FetchAction GatherSource::on_dead_letters_written() {
  if (dead_letters_.empty()) return begin();
  dead_letters_.clear();
  letters_end_ = next_letters_end_;
  return go_on();
}

FetchAction GatherSource::go_on(std::optional<Result<wire::Inflated>> plain) {
  if (held_bytes_ == 0) return begin();
  if (plain && home_.allowance != nullptr) home_.allowance->spend(wire::kOrdinaryBytes);
  if (plain) plain_ = std::move(plain);
  ByteView batches = held();
  FetchAction action = take(batches);
  held_bytes_ = batches.size();
  if (batches.empty()) held_ = std::vector<uint8_t>();
  check_invariants();
  return action;
}

}  // namespace tributary::link
