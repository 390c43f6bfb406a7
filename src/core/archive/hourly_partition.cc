#include "tributary/archive/hourly_partition.h"

#include <fmt/format.h>

#include <algorithm>

#include "same_records.h"
#include "tributary/archive/gaps.h"
#include "tributary/archive/hourly_columns.h"
#include "tributary/base/assert.h"
#include "tributary/wire/record_batch.h"

namespace tributary::archive {
namespace {

// Returns the whole batches that have offsets from `offset` on.
ByteView batches_from(ByteView batches, Offset offset) {
  while (!batches.empty()) {
    const auto batch = wire::BatchView::parse(batches);
    if (!batch || batch->last_offset() >= offset) break;
    batches = batches.subspan(batch->size());
  }
  return batches;
}

ByteView batches_below(ByteView batches, Offset offset) {
  return batches.first(batches.size() - batches_from(batches, offset).size());
}

Offset end_of_batches(ByteView batches) {
  Offset end = 0;
  while (const auto batch = wire::BatchView::parse(batches)) {
    end = batch->next_offset();
    batches = batches.subspan(batch->size());
  }
  return end;
}

}  // namespace

Status wait_at_gap(const HourlyTarget& target, const PartitionAddress& address, const OffsetRange& gap) {
  return fail(Errc::kNotFound,
              fmt::format("there is a gap: {} are missing under {} in {}. Restore the objects, or run "
                          "'tributary archive verify {} --accept-gaps' to continue without them",
                          to_string(gap), address.prefix(), target.store.name(), address.topic));
}

HourlyPartition::HourlyPartition(const HourlyTarget& target, PartitionAddress address)
    : target_(target), address_(std::move(address)), hours_(target, HourlyTopic::of(address_)) {}

HourlyOutcome HourlyPartition::advance(const HourlyTurn& turn, TimestampMs now) {
  turn_ = turn;
  now_ = now;
  outcome_ = {};
  first_new_ = std::min(first_new_, turn.first_new);
  const uint64_t notes = hours_.stored_notes();
  outcome_.status = write_due();
  if (outcome_.status) first_new_ = INT64_MAX;
  outcome_.position = position_.value_or(HourlyPosition{});
  outcome_.has_noted_hours = hours_.stored_notes() > notes;
  outcome_.is_inheriting =
      may_inherit_ && (predecessors_ ? !predecessors_->empty() : turn.origin.has_value());
  options_ = {};  // a schema can be large, and most partitions are idle
  check_invariants();
  return outcome_;
}

Status HourlyPartition::finish(TimestampMs now) { return advance({.is_deleted = true}, now).status; }

void HourlyPartition::check_invariants() const {
  TRIBUTARY_ASSERT(position_ || !outcome_.status || !has_noted_place_,
                   "a successful turn knows the position");
  TRIBUTARY_ASSERT(may_inherit_ || !predecessors_, "own files end the inheritance");
  TRIBUTARY_ASSERT((outcome_.due == kNeverDue) == (outcome_.oldest_waiting == INT64_MAX),
                   "waiting records have a deadline");
  TRIBUTARY_ASSERT(!turn_.is_deleted || outcome_.due == kNeverDue, "records of a deleted topic do not wait");
  TRIBUTARY_ASSERT(!position_ || (position_->next >= 0 && position_->list_from >= 0));
}

// The place is noted first: from then on a restored topic leaves the records to this one.
Status HourlyPartition::write_due() {
  if (!has_noted_place_) TRIBUTARY_TRY(note_place(target_, HourlyTopic::of(address_)));
  has_noted_place_ = true;
  options_ = target_.options;
  TRIBUTARY_ASSIGN(options_.values, target_.schema_of(address_.topic));
  if (!position_) TRIBUTARY_TRY(find_position());
  for (;;) {
    TRIBUTARY_ASSIGN(const Waiting waiting, list());
    if (std::exchange(repeated_, position_->repeated) < position_->repeated) {
      may_inherit_ = true;
      predecessors_.reset();
    }
    TRIBUTARY_ASSIGN(const bool is_current, write_groups(waiting));
    if (is_current) return waiting.gap ? wait_at_gap(target_, address_, *waiting.gap) : Status{};
  }
}

// The leader before may have stopped in the middle of the last group.
Status HourlyPartition::find_position() {
  TRIBUTARY_ASSIGN(const auto last, last_decision(target_.store, address_));
  if (!last) {
    position_.emplace();
    return {};
  }
  if (!last->is_done) TRIBUTARY_TRY(write_decided(*last));
  move_behind(*last);
  return {};
}

void HourlyPartition::move_behind(const HourlyDecision& decision) {
  position_ = decision.end();
  repeated_ = decision.repeated;
  if (decision.is_inherited) return;
  may_inherit_ = false;
  predecessors_.reset();
}

// ---- gaps

// Usually only the newest objects are listed. If they seem to lack something, the whole partition is listed,
// so that the files see the same gaps as `tributary archive verify`.
Result<HourlyPartition::Waiting> HourlyPartition::list() {
  TRIBUTARY_ASSIGN(HourlyListing listed, list_waiting(target_.store, address_, first_new_, *position_));
  TRIBUTARY_ASSIGN(const Offset end, expected_end(listed.stored, listed.timeline));
  std::optional<OffsetRange> gap;
  if (listed.timeline.has_hole(position_->next, end)) {
    if (listed.from > 0) {
      TRIBUTARY_ASSIGN(listed, list_waiting(target_.store, address_, 0, *position_));
    }
    gap = first_open_gap(listed.stored, {position_->next, INT64_MAX}, end);
  }
  outcome_.listed_end = listed.timeline.end();
  return Waiting{std::move(listed.timeline), gap};
}

// Returns up to where the archive should have records. A listing cannot show that the last objects are gone.
// A new leader stores again what its log has; below the log's start, only the earlier leaders can tell.
Result<Offset> HourlyPartition::expected_end(const SegmentListing& stored, const Timeline& timeline) {
  if (!recorded_end_ && std::max(timeline.end(), position_->next) < turn_.log_start) {
    TRIBUTARY_ASSIGN(const RecordedEnds ends, read_recorded_ends(target_.store, address_.cluster_id));
    const auto recorded = ends.find({address_.topic_id, address_.partition});
    const Offset end = recorded == ends.end() ? 0 : archived_end(stored, recorded->second.end);
    recorded_end_ = std::min(end, turn_.log_start);
  }
  return std::max(archived_end(stored, turn_.stored_end), recorded_end_.value_or(0));
}

// Reports the gaps `within` the range up to the first one that the files must wait at, and returns that one.
// `stored` is the listing from offset 0 on, and should reach to `end`.
std::optional<OffsetRange> HourlyPartition::first_open_gap(const SegmentListing& stored, OffsetRange within,
                                                           Offset end) {
  for (OffsetRange gap : find_gaps(stored, Timeline::of(stored), {INT64_MAX, end})) {
    gap = {std::max(gap.from, within.from), std::min(gap.until, within.until)};
    if (gap.from >= gap.until) continue;
    const std::vector<OffsetRange> open = without({gap}, stored.accepted);
    const bool waits = !open.empty() && !turn_.is_deleted;
    if (gap.until > reported_until_)
      target_.on_gap(address_, gap,
                     waits ? "hourly files wait for them" : "hourly files continue without them");
    reported_until_ = std::max(reported_until_, gap.until);
    if (waits) return open.front();
  }
  return std::nullopt;
}

// ---- groups

Result<bool> HourlyPartition::write_groups(const Waiting& waiting) {
  const Offset limit = waiting.gap ? waiting.gap->from : INT64_MAX;
  while (auto group = next_group(waiting.timeline, *position_, limit)) {
    position_->list_from = group->list_from;
    if (group->from == 0) first_offset_ = waiting.timeline.start();
    if (may_inherit_) TRIBUTARY_TRY(find_inherited(waiting.timeline, *group));
    const bool may_grow = !group->is_full && !group->is_inherited && !waiting.gap && !turn_.is_deleted;
    if (may_grow && postpone(waiting.timeline, *group)) break;
    TRIBUTARY_ASSIGN(const HourlyDecision decision, decide(target_.store, address_, *group));
    const bool is_same =
        decision.until == group->until && decision.from == group->from && decision.epoch == group->epoch;
    if (!decision.is_done)
      TRIBUTARY_TRY(is_same ? write(waiting.timeline, decision) : write_decided(decision));
    move_behind(decision);
    if (!is_same) return false;
  }
  return true;
}

// Returns whether the last group waits for more records. The first files of a partition do not wait if they
// have an hour that is over.
bool HourlyPartition::postpone(const Timeline& timeline, const HourlyGroup& group) {
  TimestampMs due = turn_.deadline, oldest = now_;
  for (const Piece* piece = timeline.find(group.from); piece != nullptr;
       piece = timeline.find(piece->until)) {
    due = std::min(due, target_.due_of(piece->object, now_));
    oldest = std::min(oldest, piece->object.earliest);
  }
  if (group.from == first_offset_) due = std::min(due, target_.due_of(oldest));
  if (due <= now_) return false;
  outcome_.due = due;
  outcome_.oldest_waiting = oldest;
  return true;
}

// Writes a group that was decided earlier, or by another broker. Its log may be another one than the newest.
Status HourlyPartition::write_decided(const HourlyDecision& decision) {
  TRIBUTARY_ASSIGN(const SegmentListing stored, list_segments(target_.store, address_, 0));
  const Offset end = archived_end(stored, {decision.until, decision.epoch});
  if (const auto gap = first_open_gap(stored, {decision.from, end}, end))
    return wait_at_gap(target_, address_, *gap);
  return write(Timeline::of(stored, decision.epoch), decision);
}

Status HourlyPartition::make_files(const Timeline& timeline, const HourlyDecision& decision,
                                   const HourlyOptions& options, RegisteredColumns& registered,
                                   const std::function<Status(const HourlyFiles&)>& take) {
  TRIBUTARY_ASSIGN(const SegmentContent content, read_group(target_.store, address_, timeline, decision));
  LogPiece piece{address_.topic,  address_.partition, decision.from,     content.batches,
                 content.aborted, address_.topic_id,  decision.repeated, decision.until};
  const bool uses_registry = options.catalog != nullptr && !piece.batches.empty();
  if (uses_registry)
    TRIBUTARY_TRY(registered.find(target_, HourlyTopic::of(address_), piece.batches, options));
  while (!piece.batches.empty()) {
    TRIBUTARY_ASSIGN(const HourlyFiles made,
                     make_hourly_files(piece, options, uses_registry ? &registered : nullptr));
    TRIBUTARY_TRY(take(made));
    piece.first = made.next;
    piece.batches = batches_from(piece.batches, made.next);
  }
  return {};
}

Status HourlyPartition::write(const Timeline& timeline, const HourlyDecision& decision) {
  RegisteredColumns registered;
  std::set<Hour> hours;
  size_t count = 0;
  HourlyOptions options = options_;
  TRIBUTARY_TRY(decide_style(target_.store, address_, decision, options));
  TRIBUTARY_TRY(make_files(timeline, decision, options, registered, [&](const HourlyFiles& made) -> Status {
    for (const HourlyFiles::File& file : made.files) {
      TRIBUTARY_TRY(target_.files.put(target_.folder + file.name, file.content));
      hours.insert(file.hour);
    }
    count += made.files.size();
    target_.on_files(made);
    return {};
  }));
  for (const std::string& warning : registered.warnings()) target_.on_untyped(address_, warning);
  TRIBUTARY_TRY(hours_.note(hours, now_));
  TRIBUTARY_TRY(note_files(target_.store, address_, decision, count, hours));
  return set_done(target_.store, address_, decision);
}

// ---- lost files

Result<HourlyPartition::Remade> HourlyPartition::remake(Offset offset, const std::set<std::string>& wanted) {
  Remade remade;
  TRIBUTARY_TRY(remake_own(offset, wanted, remade));
  TRIBUTARY_ASSIGN(const auto topics, find_predecessors(target_, HourlyTopic::of(address_), std::nullopt));
  for (const HourlyTopic& topic : topics)
    TRIBUTARY_TRY(
        HourlyPartition(target_, topic.partition(address_.partition)).remake_own(offset, wanted, remade));
  return remade;
}

// A file with only a part of its rows would hide the loss of the others.
Status HourlyPartition::remake_own(Offset offset, const std::set<std::string>& wanted, Remade& remade) {
  TRIBUTARY_ASSIGN(const auto decisions, decisions_with(target_.store, address_, offset));
  options_ = target_.options;
  TRIBUTARY_ASSIGN(options_.values, target_.schema_of(address_.topic));
  for (const HourlyDecision& decision : decisions) {
    TRIBUTARY_ASSIGN(const SegmentListing stored, list_segments(target_.store, address_, decision.list_from));
    const Timeline timeline = Timeline::of(stored, decision.epoch);
    for (Offset next = decision.from; next < decision.until; next = timeline.find(next)->until) {
      if (timeline.find(next) == nullptr || timeline.find(next)->from > next)
        return fail(Errc::kNotFound,
                    fmt::format("the archive no longer has offset {} under {}. Put the objects back, or "
                                "restore the topic with --into to another topic that has hourly files",
                                next, address_.prefix()));
    }
    RegisteredColumns registered;
    TRIBUTARY_TRY(
        make_files(timeline, decision, options_, registered, [&](const HourlyFiles& made) -> Status {
          for (const HourlyFiles::File& file : made.files) {
            const std::string& key = remade.keys.emplace_back(target_.folder + file.name);
            if (!wanted.contains(key)) continue;
            TRIBUTARY_TRY(target_.files.put(key, file.content));
            remade.has_untyped_values |= made.unparsed > 0 || !registered.warnings().empty();
          }
          return {};
        }));
  }
  return {};
}

// ---- records that a restore has brought back, or that a mirror has copied again

// The records themselves are compared. Offsets cannot tell, because a restore can end anywhere, and new
// records then get offsets that the predecessor had.
Status HourlyPartition::find_inherited(const Timeline& timeline, HourlyGroup& group) {
  if (!predecessors_) TRIBUTARY_TRY(load_predecessors(timeline, group.from));
  if (predecessors_->empty()) return {};
  TRIBUTARY_ASSIGN(const SegmentContent content,
                   read_group(target_.store, address_, timeline, {group.from, group.until}));
  const ByteView batches = content.batches;
  size_t inherited = 0;
  for (Predecessor& predecessor : *predecessors_) {
    if (inherited == batches.size()) break;
    if (!predecessor.until && predecessor.timeline.end() < group.until) TRIBUTARY_TRY(complete(predecessor));
    const ByteView rest = batches_below(batches.subspan(inherited), predecessor.until.value_or(INT64_MAX));
    TRIBUTARY_ASSIGN(const size_t size, size_of_same_records(rest, target_.store, predecessor.address,
                                                             predecessor.timeline, options_.batch_limit));
    inherited += size;
  }
  if (inherited == 0 && !batches.empty()) {
    predecessors_->clear();  // the restored records have ended
    return {};
  }
  group.is_inherited = true;
  if (inherited < batches.size()) group.until = end_of_batches(batches.first(inherited));
  // Nobody else may be left to mark the predecessor's hours.
  TRIBUTARY_ASSIGN(const std::set<Hour> hours, hours_in(batches.first(inherited), options_));
  return hours_.note(hours, now_);
}

Status HourlyPartition::load_predecessors(const Timeline& timeline, Offset from) {
  TRIBUTARY_ASSIGN(const auto topics, find_predecessors(target_, HourlyTopic::of(address_), turn_.origin));
  TRIBUTARY_ASSIGN(auto earlier, find_earlier_log(timeline, from));
  predecessors_.emplace();
  if (earlier) predecessors_->push_back(std::move(*earlier));
  for (const HourlyTopic& topic : topics) {
    if (std::ranges::count(successors_, topic.id) == 0)
      predecessors_->push_back({topic.partition(address_.partition), {}});
  }
  return {};
}

// Returns the log that the last files were made of, if it was cut below their end.
Result<std::optional<HourlyPartition::Predecessor>> HourlyPartition::find_earlier_log(
    const Timeline& timeline, Offset from) const {
  if (position_->repeated == 0) return std::nullopt;
  TRIBUTARY_ASSIGN(const auto last, last_own_decision(target_.store, address_));
  if (!last || last->until <= from || last->epoch >= timeline.leader()) return std::nullopt;
  TRIBUTARY_ASSIGN(const SegmentListing stored, list_segments(target_.store, address_, 0));
  return Predecessor{address_, Timeline::of(stored, last->epoch), last->until};
}

// The predecessor's last leader may write the same files at the same time. Both follow the same decisions.
// The objects are listed first, so that all of them have files afterwards.
Status HourlyPartition::complete(Predecessor& predecessor) {
  TRIBUTARY_ASSIGN(const SegmentListing stored, list_segments(target_.store, predecessor.address, 0));
  if (stored.objects.empty()) return {};
  HourlyPartition files(target_, predecessor.address);
  files.successors_ = successors_;
  files.successors_.push_back(address_.topic_id);
  TRIBUTARY_TRY(files.finish(now_));
  predecessor.timeline = Timeline::of(stored);
  return {};
}

}  // namespace tributary::archive
