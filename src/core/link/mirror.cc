#include "tributary/link/mirror.h"

#include <fmt/format.h>

#include <algorithm>

#include "same_records.h"
#include "source_refusal.h"
#include "tributary/base/assert.h"
#include "tributary/link/start_points.h"
#include "tributary/replica/follower_state.h"
#include "tributary/wire/batch_rewrite.h"
#include "tributary/wire/control_record.h"

namespace tributary::link {

using replica::FetchAction;
using replica::FetchPosition;
using wire::ErrorCode;
using Kind = FetchAction::Kind;
using Answer = wire::FetchResponse::PartitionData;

namespace {

constexpr std::string_view kCannotEndTransactions =
    "the source no longer has the markers of open transactions, and the gap has too few offsets for abort "
    "markers";

void shift_batches(MutableBytes batches, const OffsetShifts& shifts) {
  while (const auto batch = wire::BatchView::parse(batches)) {
    const size_t size = batch->size();
    wire::stamp_base_offset(batches, shifts.here(batch->base_offset()));
    batches = batches.subspan(size);
  }
}

// For a gap that no record follows. A promotion would give its offsets to new records, which consumers that
// have read the source would skip.
Status move_end_to(replica::Partition& partition, Offset end) {
  if (end <= partition.log().next_offset()) return {};
  std::vector<uint8_t> empty;
  wire::write_gap(end - 1, end - 1, partition.leader_epoch(), empty);
  return partition.append_copies(empty);
}

bool only_moves_end(ByteView bytes) {
  const auto batch = wire::BatchView::parse(bytes);
  return batch->record_count() == 0 && batch->max_timestamp() == kNoTimestamp && !batch->has_producer();
}

}  // namespace

std::string_view name_of(MirrorState state) {
  switch (state) {
    case MirrorState::kInit:
      return "init";
    case MirrorState::kChecking:
      return "checking";
    case MirrorState::kMirroring:
      return "mirroring";
    case MirrorState::kFailed:
      return "failed";
  }
  return "";
}

MirrorPartition::MirrorPartition(replica::Partition& partition, const StartAt& start, Lost lost,
                                 LeaderEpoch leader, MirrorCounters& counters, MirrorTerms terms)
    : partition_(partition),
      start_(start),
      lost_(lost),
      leader_(leader),
      counters_(counters),
      terms_(std::move(terms)),
      guard_(partition.log()) {}

// The states follow each other in the order of their declaration, but any can be skipped. So a failed mirror
// never copies again. Only doubt_source() goes back.
void MirrorPartition::enter(MirrorState next) {
  TRIBUTARY_ASSERT(state_ <= next, "a mirror cannot go from {} to {}", name_of(state_), name_of(next));
  if (next != MirrorState::kChecking) own_batch_.reset();
  const MirrorState before = std::exchange(state_, next);
  check_invariants();
  if (before != next) on_transition(name_of(before), name_of(next));
}

void MirrorPartition::check_invariants() const {
  TRIBUTARY_ASSERT(own_batch_.has_value() == (state_ == MirrorState::kChecking),
                   "a mirror holds its last batch exactly while it compares it, but it is {}",
                   name_of(state_));
  TRIBUTARY_ASSERT(reason_.empty() || state_ == MirrorState::kFailed, "a mirror is {} after a failure: {}",
                   name_of(state_), reason_);
}

FetchAction MirrorPartition::fail(std::string why) {
  reason_ = std::move(why);
  enter(MirrorState::kFailed);
  return {Kind::kStop, -1, reason_};
}

FetchAction MirrorPartition::diverge(std::string why, Offset from) {
  has_diverged = true;
  diverged_at_ = std::min(from, copied_end());
  return fail(std::move(why));
}

FetchAction MirrorPartition::found_other_records(Offset from) {
  return diverge(
      fmt::format(
          "the source has different records at offset {} than were copied: it was truncated or recreated",
          from),
      from);
}

// A source that has reported a shorter log may have grown again with other records. Only a comparison can
// rule that out.
FetchAction MirrorPartition::go_on_without_comparing() {
  if (shorter_end_)
    return diverge(fmt::format("the source's log ended at offset {} after it was copied up to {}, and no "
                               "batch is left to compare: it was probably truncated or recreated",
                               *shorter_end_, next()),
                   *shorter_end_);
  if (state_ == MirrorState::kChecking) on_unchecked();
  enter(MirrorState::kMirroring);
  return {};
}

void MirrorPartition::doubt_source() {
  if (state_ == MirrorState::kMirroring && partition_.log().end_offset() > 0) state_ = MirrorState::kInit;
}

bool MirrorPartition::begin_search() {
  if (!has_diverged || search_) return false;
  search_below(diverged_at_);
  return is_searching();
}

void MirrorPartition::search_below(Offset until) {
  const storage::Log& log = partition_.log();
  search_.emplace(std::min(shifts().there(log.start_offset()), until), until, log.config().inflated_limit);
}

FetchAction MirrorPartition::search(const Answer& answer) {
  if (answer.error_code == ErrorCode::kOffsetOutOfRange) {
    search_->on_deleted();
  } else if (!search_->on_fetched(answer.records.value_or(ByteView{}))) {
    return {Kind::kBackOff, -1,
            reason_.empty() ? "the source does not return the records to compare" : reason_};
  }
  conclude_check();
  return begin();
}

// Ends the check if it has searched the earlier records of a compacted source to the end.
void MirrorPartition::conclude_check() {
  if (state_ != MirrorState::kChecking || is_searching()) return;
  if (search_->fork() < copied_end()) {
    found_other_records(search_->fork());
  } else {
    if (!search_->has_compared()) on_unchecked();
    search_.reset();
    enter(MirrorState::kMirroring);
  }
}

FetchAction MirrorPartition::begin() const {
  const storage::Log& log = partition_.log();
  if (is_searching()) {
    const auto own = search_->own_offset();
    return own ? FetchAction{Kind::kReadOwn, shifts().here(*own), {}} : FetchAction{};
  }
  switch (state_) {
    case MirrorState::kInit:
      // A log that never had a record begins where the flow's definition says.
      if (log.end_offset() == 0) return {Kind::kAskOffsets, -1, {}};
      return {Kind::kReadOwn, log.end_offset() - 1, {}};
    case MirrorState::kChecking:
      return truncation_.is_suspected() ? FetchAction{Kind::kAskOffsets, -1, {}} : FetchAction{};
    case MirrorState::kMirroring:
      return shorter_end_ ? FetchAction{Kind::kAskOffsets, -1, {}} : FetchAction{};
    case MirrorState::kFailed:
      return {Kind::kStop, -1, reason_};
  }
  return {};
}

void MirrorPartition::on_own_batch(std::optional<std::vector<uint8_t>> batch) {
  if (batch) {
    const Offset here = wire::BatchView::parse(*batch)->base_offset(), there = shifts().there(here);
    wire::stamp_base_offset(*batch, there);
    if (shifts().here(there) != here) batch.reset();  // only a lost source had it
  }
  if (is_searching() && search_->own_offset()) {
    search_->on_own_batch(batch ? ByteView(*batch) : ByteView{});
    conclude_check();
  } else if (state_ == MirrorState::kInit) {
    if (batch && !only_moves_end(*batch)) own_batch_ = std::move(batch);
    enter(own_batch_ ? MirrorState::kChecking : MirrorState::kMirroring);
  }
}

void MirrorPartition::started() { enter(MirrorState::kMirroring); }

// A log start tells the source that this mirror has records.
FetchPosition MirrorPartition::position() const {
  const Offset start = partition_.log().end_offset() > partition_.log().start_offset() ? 0 : -1;
  if (is_searching()) return {search_->position(), kNoLeaderEpoch, leader_, start};
  if (own_batch_) return {wire::BatchView::parse(*own_batch_)->last_offset(), kNoLeaderEpoch, leader_, start};
  return {next(), source_epoch_, leader_, start};
}

FetchAction MirrorPartition::on_answer(const Answer& answer) {
  if (is_searching()) return search_->own_offset() ? begin() : search(answer);
  if (state_ == MirrorState::kFailed) return begin();
  if (state_ == MirrorState::kInit && partition_.log().end_offset() > 0) return begin();
  if (answer.error_code != ErrorCode::kNone) return refused(answer);
  if (answer.diverging_epoch.end_offset >= 0)
    return diverge(
        fmt::format("the source's log was truncated: its epoch {} ends at offset {}, but was copied up to {}",
                    answer.diverging_epoch.epoch, answer.diverging_epoch.end_offset, copied_end()),
        answer.diverging_epoch.end_offset);
  note_source_end(answer.high_watermark);
  return state_ == MirrorState::kChecking ? check(answer) : take(answer);
}

void MirrorPartition::note_source_end(Offset end) {
  source_end_ = end;
  if (first_end_ < 0) first_end_ = end;
}

FetchAction MirrorPartition::refused(const Answer& answer) {
  const auto notes = wire::find_archive_notes(answer.unknown_tags).value_or(wire::ArchiveNotes{});
  const std::string why = describe_refusal(answer.error_code, notes);
  if (answer.error_code != ErrorCode::kOffsetOutOfRange) return {Kind::kBackOff, -1, why};
  if (notes.continues_at <= position().offset) return {Kind::kAskOffsets, -1, why};
  if (state_ == MirrorState::kChecking) return go_on_without_comparing();
  const bool is_lost = !notes.gaps.empty();
  if (auto halt = is_lost ? lose({next(), notes.continues_at}, why) : std::nullopt) return *halt;
  const Offset skipped = notes.continues_at - next();
  const auto ended = end_transactions_before(shifts().here(notes.continues_at));
  if (!ended) return {Kind::kBackOff, -1, ended.error().message};
  if (!*ended && has_last_copies(next())) return keep_last_copies(kCannotEndTransactions);
  if (is_lost) {
    counters_.lost_offsets.add_unshared(static_cast<uint64_t>(skipped));
    last_gap = why;
  }
  skipped_until_ = notes.continues_at;
  source_epoch_ = kNoLeaderEpoch;
  if (!*ended) return {Kind::kStartAt, shifts().here(notes.continues_at), why};
  return is_lost ? FetchAction{Kind::kBackOff, -1, why} : FetchAction{};
}

// The markers of the open transactions may be in the hole, and a producer's next commit must not count for
// aborted records. So they are aborted, at offsets of the hole. Returns false if it has too few.
Result<bool> MirrorPartition::end_transactions_before(Offset end_of_hole) {
  const storage::Log& log = partition_.log();
  const auto open = std::ranges::count_if(log.active_producers(), [](const storage::ActiveProducer& one) {
    return one.current_transaction_start >= 0;
  });
  if (open > end_of_hole - log.end_offset()) return false;
  TRIBUTARY_TRY(abort_open_transactions(partition_, log.max_timestamp_so_far()));
  return true;
}

FetchAction MirrorPartition::on_source_offsets(Offset start, Offset end, Offset at_time) {
  const Offset here = next();
  const bool is_cut = truncation_.is_cut(end < here);
  if (end < here) {
    std::string why = fmt::format(
        "the source's log ends at offset {}, but was copied up to {}: it was truncated or recreated", end,
        here);
    if (is_cut) return diverge(std::move(why), end);
    shorter_end_ = std::min(end, shorter_end_.value_or(end));
    doubt_source();
    return {Kind::kBackOff, -1, std::move(why)};
  }
  // Only a fetch tells whether the source was trimmed, so a promotion has to wait for one.
  const storage::Log& log = partition_.log();
  const bool may_be_trimmed = log.start_offset() < std::min(shifts().behind(start), log.end_offset());
  may_be_trimmed ? void(source_end_ = end) : note_source_end(end);
  if (state_ == MirrorState::kInit && partition_.log().end_offset() == 0)
    return begin_at(start, end, at_time);
  if (start > here) return shorter_end_ ? go_on_without_comparing() : skip_deleted({here, start});
  const bool can_compare = own_batch_ && start <= wire::BatchView::parse(*own_batch_)->last_offset();
  return can_compare || state_ == MirrorState::kInit ? FetchAction{} : go_on_without_comparing();
}

// Returns what has to happen in place of going on behind the gap, if anything.
std::optional<FetchAction> MirrorPartition::lose(const OffsetSpan& gap, const std::string& why) {
  if (lost_ == Lost::kStop) return fail(why);
  if (record_gap(gap)) return std::nullopt;
  return FetchAction{Kind::kBackOff, -1,
                     why + "; the mirror continues when the controller has recorded the gap"};
}

FetchAction MirrorPartition::skip_deleted(const OffsetSpan& gap) {
  const std::string deleted = fmt::format("the source deleted offsets {} to {}", gap.from, gap.until - 1);
  if (auto halt = lose(gap, deleted + " before they were copied")) return *halt;
  // A mirror with records of its own, or with records that wait for the archive, keeps them, with a hole
  // behind.
  const bool keeps = has_last_copies(gap.until) || partition_.retention_end() < partition_.high_watermark();
  const auto ended = keeps ? end_transactions_before(shifts().here(gap.until)) : true;
  if (!ended) return {Kind::kBackOff, -1, ended.error().message};
  if (!*ended) return keep_last_copies(kCannotEndTransactions);
  if (keeps && gap.until >= source_end_) {
    if (const Status moved = move_end_to(partition_, shifts().here(gap.until)); !moved)
      return {Kind::kBackOff, -1, moved.error().message};
  }
  counters_.lost_offsets.add_unshared(static_cast<uint64_t>(gap.until - gap.from));
  source_epoch_ = kNoLeaderEpoch;
  last_gap = deleted;
  if (!keeps) return {Kind::kStartAt, shifts().here(gap.until), last_gap};
  skipped_until_ = gap.until;
  enter(MirrorState::kMirroring);
  return {};
}

// Returns whether the log may have records that the source lacks, and that nobody has asked to delete.
bool MirrorPartition::has_last_copies(Offset source_start) const {
  Offset until = terms_.has_own_retention ? shifts().behind(source_start) : 0;
  for (const auto& [from, by] : shifts().all) until = by > 0 ? std::max(until, from + by) : until;
  return std::min(until, partition_.log().end_offset()) > partition_.log().start_offset();
}

FetchAction MirrorPartition::keep_last_copies(std::string_view problem) {
  return fail(
      fmt::format("{0}. Resynchronizing the partition would delete records that only the mirror has. Save "
                  "them with 'tributary replay {1} --into TOPIC' and then delete {1}, or make the mirror "
                  "writable with 'tributary link failover'",
                  problem, partition_.name().topic));
}

FetchAction MirrorPartition::begin_at(Offset source_start, Offset source_end, Offset at_time) {
  const Offset first = first_offset(start_, source_start, source_end, at_time);
  if (first < source_start) return skip_deleted({first, source_start});
  if (first > 0) return {Kind::kStartAt, shifts().here(first), "first records of the mirror"};
  started();
  return {};
}

// Compares our last batch with the source's. If compaction removed that one, the source sends the next batch.
FetchAction MirrorPartition::check(const Answer& answer) {
  const auto ours = wire::BatchView::parse(*own_batch_);
  if (!answer.records || answer.records->empty()) {
    const std::string why = "the source does not return the last copied batch";
    // A newly elected leader may report a high watermark that is too low. It does not report the end of its
    // log until it knows it (KIP-207).
    return {answer.high_watermark <= ours->last_offset() ? Kind::kAskOffsets : Kind::kBackOff, -1, why};
  }
  const auto theirs = wire::BatchView::parse(*answer.records);
  if (!theirs && theirs.error().code == Errc::kUnsupported) return fail(theirs.error().message);
  if (!theirs) return {Kind::kBackOff, -1, theirs.error().message};
  const auto same = may_be_the_same(*ours, *theirs, partition_.log().config().inflated_limit);
  if (!same) return {Kind::kBackOff, -1, same.error().message};
  if (!*same) return found_other_records(ours->base_offset());
  if (theirs->base_offset() <= ours->last_offset()) source_epoch_ = theirs->leader_epoch();
  // Without a record to compare, the source may as well have been truncated.
  const bool is_compared = theirs->base_offset() <= ours->last_offset() && is_comparable(*ours, *theirs);
  if (auto why = is_compared ? std::nullopt : guard_.check(answer, ours->last_offset()))
    return begin_anew(answer, std::move(*why));
  if (!is_compared && shorter_end_) return go_on_without_comparing();
  follow_deletions(answer);  // a fetch session omits the partition from now on, until it changes
  shorter_end_.reset();
  if (is_compared) {
    enter(MirrorState::kMirroring);
    return {};
  }
  search_below(copied_end());
  conclude_check();
  return {};
}

FetchAction MirrorPartition::begin_anew(const Answer& answer, std::string why) {
  follow_deletions(answer);  // or the emptied log would begin with offsets that the source no longer has
  if (has_last_copies(answer.log_start_offset)) return keep_last_copies("at the source, " + why);
  storage::Log& log = partition_.log();
  log.note_removed_tombstones(shifts().here(answer.high_watermark));  // for mirrors of this mirror
  // Aggregates of this mirror miss the same tombstones.
  if (const Offset missed = guard_.missed_below(answer); missed > 0) {
    for (const storage::CopyPosition& reader : std::vector(log.copies().all()))
      log.note_copy({reader.copy, reader.offset, shifts().here(missed)});
  }
  return {Kind::kTruncate, partition_.log().start_offset(), std::move(why)};
}

FetchAction MirrorPartition::take(const Answer& answer) {
  TRIBUTARY_ASSERT(state_ == MirrorState::kMirroring, "a mirror that is {} must not append", name_of(state_));
  if (partition_.log().emptied_in() == partition_.leader_epoch()) {
    partition_.ask_for_new_epoch();
    return {Kind::kBackOff, -1,
            "the mirror is being resynchronized and is waiting for a new leader epoch; if this persists, "
            "restart the partition leader"};
  }
  if (auto why = guard_.check(answer, next())) return begin_anew(answer, std::move(*why));
  FetchAction action = append(answer);
  if (action.kind == Kind::kFetch) guard_.on_appended(answer, next());
  return action;
}

FetchAction MirrorPartition::append(const Answer& answer) {
  const Offset end = copied_end();
  const ByteView all = answer.records.value_or(ByteView{});
  size_t known = 0, whole = 0;  // bytes: of the batches that are here already, and of all complete batches
  uint64_t records = 0;
  std::vector<std::pair<Offset, LeaderEpoch>> epochs;  // changes of the epoch; append_copies() overwrites it
  while (whole < all.size()) {
    const auto batch = wire::BatchView::parse(all.subspan(whole));
    if (!batch && batch.error().code == Errc::kTooLarge) break;  // the response's last batch may be partial
    const bool good = batch && batch->crc_matches();
    if (!good && known < whole) break;  // copy those before it; the next response begins with it
    if (!batch && batch.error().code == Errc::kUnsupported) return fail(batch.error().message);
    if (!good) {
      counters_.bad_batches.add_unshared();
      return {Kind::kBackOff, -1,
              batch ? "the source sent a batch with a wrong checksum" : batch.error().message};
    }
    const bool is_left_out = shifts().there(shifts().here(batch->base_offset())) != batch->base_offset();
    if (is_left_out && known < whole) break;
    if (is_left_out) skipped_until_ = batch->next_offset();
    whole += batch->size();
    if (batch->last_offset() < end || is_left_out) {
      known = whole;
      continue;
    }
    if (batch->leader_epoch() != (epochs.empty() ? source_epoch_ : epochs.back().second))
      epochs.emplace_back(batch->last_offset(), batch->leader_epoch());
    records += static_cast<uint64_t>(std::max(batch->record_count(), 0));
  }
  if (known < whole) {
    const MutableBytes batches = mutable_bytes(all.subspan(known, whole - known));
    if (!shifts().all.empty()) shift_batches(batches, shifts());
    const Status stored = partition_.append_copies(batches);
    // A failed write may have stored a part of the batches, up to the end of a segment.
    for (const auto& [last_offset, epoch] : epochs)
      if (last_offset < copied_end()) source_epoch_ = epoch;
    if (!stored) return {Kind::kBackOff, -1, stored.error().message};
    counters_.records.add_unshared(records);
    counters_.bytes.add_unshared(whole - known);
  }
  follow_deletions(answer);
  return {};
}

// Deletes records that the source has deleted. An idle source does not repeat that, and a batch that was just
// appended can begin with such records.
void MirrorPartition::follow_deletions(const Answer& answer) {
  const auto here = [this](Offset start) {
    return std::min(shifts().behind(start), partition_.log().end_offset());
  };
  const Offset deleted = here(replica::deleted_until(answer)), from = here(replica::deleted_from(answer));
  // A log can only be deleted from its start. Nobody has asked for that if only the mirror has these records.
  if (terms_.has_own_retention && partition_.log().start_offset() < from) {
    unfollowed_ = {from, deleted};
    return;
  }
  unfollowed_ = {};
  if (deleted > partition_.deleted_until()) (void)partition_.log().note_deleted_from(from);
  partition_.note_deleted(deleted);
  const Offset start = here(answer.log_start_offset);
  partition_.delete_once_committed(terms_.has_own_retention ? deleted : std::min(deleted, start));
  if (!terms_.has_own_retention) partition_.expire_once_committed(start);
}

std::string MirrorPartition::unfollowed_deletion() const {
  if (unfollowed_.until <= partition_.log().start_offset()) return {};
  return fmt::format(
      "the source has deleted its records below offset {0}, but the mirror keeps them, because only it has "
      "those "
      "below {1}; to delete them here too, run 'tributary topic trim-prefix {2} -p {3} -o {0}'",
      unfollowed_.until, std::min(unfollowed_.from, unfollowed_.until), partition_.name().topic,
      partition_.name().partition);
}

Status abort_open_transactions(replica::Partition& partition, TimestampMs now) {
  std::vector<uint8_t> markers;
  Offset next = partition.log().next_offset();
  for (const storage::ActiveProducer& producer : partition.log().active_producers()) {
    if (producer.current_transaction_start < 0) continue;
    auto marker = wire::end_txn_batch({producer.producer_id, static_cast<int16_t>(producer.producer_epoch),
                                       false, std::max(producer.coordinator_epoch, 0)},
                                      now);
    wire::stamp_base_offset(marker, next++);
    markers.insert(markers.end(), marker.begin(), marker.end());
  }
  return markers.empty() ? Status{} : partition.append_copies(markers);
}

}  // namespace tributary::link
