#include "tributary/archive/upload.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "tributary/archive/succession.h"
#include "tributary/archive/timeline.h"
#include "tributary/storage/stored_segment.h"
#include "tributary/wire/record_batch.h"

namespace tributary::archive {
namespace {

// Consumers of a tiered topic must not get the records that were deleted while it was only backed up. So the
// first tiered leader records its log start, before retention may delete anything that the archive has.
Status keep_tiering_mark(ObjectStore& store, const PartitionAddress& address,
                         const std::optional<TieringMark>& last, const TermMarks& marks) {
  const bool is_current = last && last->start.has_value() == marks.is_tiered && !marks.was_untiered;
  if (is_current || (last && last->epoch > marks.leader_epoch)) return {};
  TieringMark mark{marks.leader_epoch, last ? last->number + 1 : 0, std::nullopt};
  // Without an earlier mark, a version that stored none may have tiered the topic long ago.
  if (marks.is_tiered) mark.start = last || marks.was_untiered ? marks.log_start : 0;
  return mark_tiering(store, address, mark);
}

// Returns the first offset of the partition's first object, or INT64_MAX.
Result<Offset> first_stored(ObjectStore& store, const PartitionAddress& address) {
  const std::string prefix = address.prefix();
  TRIBUTARY_ASSIGN(const Listing first_page, store.list({prefix, "", ""}));
  for (const Listing::Object& found : first_page.objects) {
    if (const auto object = SegmentObject::parse(std::string_view(found.key).substr(prefix.size())))
      return object->first;
  }
  return INT64_MAX;
}

// With this mark, a missing first object shows as a gap.
Status keep_start_mark(ObjectStore& store, const PartitionAddress& address, const SegmentListing& listed,
                       const TermMarks& marks) {
  const Offset start = marks.first_expected;
  if (listed.has_marked_start()) return {};
  // A version that stored no marks may have uploaded earlier records.
  TRIBUTARY_ASSIGN(const Offset first, start > 0 ? first_stored(store, address) : 0);
  return mark_absent(store, address, {0, std::min(start, first)}, marks.leader_epoch);
}

// The disks of a tiered topic have let records go, but the store has never heard of the partition. Most
// likely the broker has another bucket or prefix than before.
Status mark_if_unknown(ObjectStore& store, const PartitionAddress& address, const TermMarks& marks,
                       SegmentListing& stored) {
  const bool has_marks =
      stored.tiering || stored.has_marked_start() || !stored.epochs.empty() || !stored.deletions.empty();
  if (has_marks || marks.was_untiered || marks.first_expected == 0) return {};
  TRIBUTARY_ASSIGN(const Offset first, first_stored(store, address));
  if (first < INT64_MAX) return {};
  stored.had_gap = true;
  TRIBUTARY_TRY(mark_gap(store, address, {0, marks.first_expected}));
  return mark_absent(store, address, {0, 0});
}

// Returns whether a later leader, of which this one has not heard yet, may have uploaded the object. Its
// epoch would begin behind all committed records, and within this log.
bool may_be_of_successor(const SegmentObject& object, const TakeOverTask& task, const SegmentListing& stored,
                         const FindLogEnd& find_log_end) {
  const LeaderEpoch own = task.marks.leader_epoch;
  if (object.epoch > own) return true;
  const Offset log_end = find_log_end ? find_log_end() : task.log_end.offset;
  return std::any_of(stored.epochs.upper_bound(own), stored.epochs.end(), [&](const auto& later) {
    const EpochStart& start = later.second;
    return start.previous == own && start.offset >= std::max(object.next, task.high_watermark) &&
           start.offset <= log_end;
  });
}

// A node that was rolled back to a snapshot uses its leader epochs a second time. Its new records would pass
// for the archived ones with the same offsets, so it must not upload any.
Status refuse_diverged(ObjectStore& store, const PartitionAddress& address, const TakeOverTask& task,
                       const SegmentListing& stored, const FindLogEnd& find_log_end) {
  const LeaderEpoch own = task.marks.leader_epoch;
  const auto foreign = std::ranges::find_if(stored.objects, [&](const SegmentObject& object) {
    return object.epoch > own || (object.epoch == own && object.next > task.first_log_end);
  });
  if (foreign == stored.objects.end() && !stored.diverged) return {};
  if (!stored.diverged && !may_be_of_successor(*foreign, task, stored, find_log_end))
    TRIBUTARY_TRY(mark_diverged(store, address, foreign->first));
  return fail(
      Errc::kCorruption,
      fmt::format("{} in {} has records from offset {} on that this log never had. Was a disk rolled back to "
                  "a snapshot, or does a copy of this cluster use the bucket? See \"A cluster that was "
                  "rolled back\" in docs/guides/archive.md",
                  address.prefix(), store.name(), stored.diverged ? *stored.diverged : foreign->first));
}

// The cleaner waits for the uploads only while the topic is archived. If it has removed tombstones that the
// archive lacks, the objects have keys that were deleted, so the log is uploaded afresh. The newest object is
// marked last, so that the next leader goes on after a failure. A log that has lost its beginning cannot
// replace the objects.
Status renew_if_compacted(ObjectStore& store, const PartitionAddress& address, const TakeOverTask& task,
                          SegmentListing& stored) {
  if (task.cleaned_below == 0) return {};
  const Timeline timeline = Timeline::of_log(stored, task.marks.epochs);
  if (timeline.empty() || timeline.end() >= task.cleaned_below) return {};
  if (task.marks.log_start > 0 || task.marks.first_expected > 0)
    return stored.compacted.contains(timeline.end()) ? Status{}
                                                     : mark_compacted(store, address, timeline.end(), false);
  for (const SegmentObject& object : std::exchange(stored.objects, {}))
    TRIBUTARY_TRY(mark_outdated(store, address, object));
  return {};
}

// The other marks name the leader's epoch, so the epochs come first.
Status store_marks(ObjectStore& store, const PartitionAddress& address, const UploadTask& task) {
  SegmentListing listed;
  if (task.marks) {
    TRIBUTARY_ASSIGN(listed, list_marks(store, address));
    TRIBUTARY_TRY(mark_epochs(store, address, listed, task.marks->epochs));
  }
  for (const OffsetRange& offsets : task.absent)
    TRIBUTARY_TRY(mark_absent(store, address, offsets, task.leader_epoch));
  if (task.marks) {
    TRIBUTARY_TRY(keep_start_mark(store, address, listed, *task.marks));
    TRIBUTARY_TRY(keep_tiering_mark(store, address, listed.tiering, *task.marks));
  }
  if (task.may_lack_tombstones) TRIBUTARY_TRY(mark_compacted(store, address, task.offsets.from, false));
  return store_removals(store, address, task.leader_epoch, listed, task.removals);
}

// Collects the batches of one object from several reads.
class RecordCollector {
 public:
  RecordCollector(const OffsetRange& offsets, size_t capacity) : offsets_(offsets), capacity_(capacity) {
    records_.buffer = map_bytes(capacity);
    records_.next = offsets.from;
  }

  // Returns whether another read may add more.
  Result<bool> add(storage::ReadPlan& plan) {
    const size_t before = records_.batches.size();
    const MutableBytes room{records_.buffer.get() + before, capacity_ - before};
    TRIBUTARY_ASSIGN(const size_t size, plan.size(storage::ReadMode::kBlocking));
    TRIBUTARY_ASSIGN(const auto outcome, plan.execute(room, storage::ReadMode::kBlocking));
    const size_t taken = take(ByteView(room).first(outcome.bytes));
    records_.batches = {records_.buffer.get(), before + taken};
    for (const storage::AbortedTransaction& aborted : outcome.aborted) {
      // A transaction over several segments is in the outcome of each.
      if (aborted.first_offset < records_.next) aborted_.try_emplace(aborted.last_offset, aborted);
    }
    return taken > 0 && size < room.size() && records_.next < offsets_.until;
  }

  storage::ReadRequest next_request() const {
    return {records_.next, capacity_ - records_.batches.size(), storage::Isolation::kCommitted, false};
  }

  UploadRecords finish(std::span<const storage::AbortedTransaction> never_ended) && {
    std::vector<storage::AbortedTransaction> aborted;
    aborted.reserve(aborted_.size());
    for (const auto& [marker, transaction] : aborted_) aborted.push_back(transaction);
    for (const storage::AbortedTransaction& transaction : never_ended)
      if (transaction.first_offset < records_.next) aborted.push_back(transaction);
    records_.txn_index = storage::encode_txn_index(aborted);
    records_.ends_in_transaction = !open_.empty();
    if (records_.batches.empty()) records_.next = offsets_.until;
    return std::move(records_);
  }

 private:
  // Returns the size of the batches that begin within the offsets. The log has checked them.
  size_t take(ByteView batches) {
    size_t size = 0;
    while (size < batches.size()) {
      const auto batch = wire::BatchView::parse(batches.subspan(size));
      if (batch->base_offset() >= offsets_.until) break;
      size += batch->size();
      records_.next = batch->next_offset();
      if (!batch->is_transactional()) continue;
      batch->is_control() ? void(open_.erase(batch->producer_id()))
                          : void(open_.insert(batch->producer_id()));
    }
    return size;
  }

  const OffsetRange offsets_;
  const size_t capacity_;
  UploadRecords records_;
  std::map<Offset, storage::AbortedTransaction> aborted_;  // by the offset of the marker
  std::set<ProducerId> open_;  // these have records in the object, and no marker behind them
};

}  // namespace

Result<SegmentListing> take_over(ObjectStore& store, const PartitionAddress& address,
                                 const TakeOverTask& task, const FindLogEnd& find_log_end) {
  const TermMarks& marks = task.marks;
  TRIBUTARY_ASSIGN(SegmentListing stored,
                   list_for_successor(store, address, marks.first_expected, marks.epochs));
  TRIBUTARY_TRY(refuse_diverged(store, address, task, stored, find_log_end));
  TRIBUTARY_TRY(renew_if_compacted(store, address, task, stored));
  if (!marks.is_tiered) return stored;
  TRIBUTARY_TRY(mark_if_unknown(store, address, marks, stored));
  TRIBUTARY_TRY(keep_tiering_mark(store, address, stored.tiering, marks));
  return stored;
}

LogEnd end_of(const SegmentListing& stored, const TakeOverTask& task) {
  const Timeline timeline = Timeline::of_log(stored, task.marks.epochs);
  if (timeline.empty()) return {};
  return {std::min(timeline.end(), task.log_end.offset), timeline.pieces().back().object.epoch};
}

std::vector<storage::ActiveProducer> open_transactions_of(const storage::Log& log) {
  if (!log.oldest_open_transaction()) return {};
  std::vector<storage::ActiveProducer> producers = log.active_producers();
  std::erase_if(producers, [](const auto& producer) { return producer.current_transaction_start < 0; });
  return producers;
}

Result<UploadRecords> read_records(UploadTask& task, const PlanMore& plan_more) {
  if (!task.first_read) return UploadRecords{nullptr, {}, task.offsets.from, {}, false, {}};
  TRIBUTARY_ASSIGN(const size_t first_size, task.first_read->size(storage::ReadMode::kBlocking));
  RecordCollector collector(task.offsets, std::max(first_size, task.joins_segments ? task.most_bytes : 0));
  TRIBUTARY_ASSIGN(bool wants_more, collector.add(*task.first_read));
  while (wants_more && task.joins_segments) {
    auto plan = plan_more(collector.next_request());
    // If this read fails, the next task begins with it and reports the error.
    wants_more = plan && collector.add(*plan).value_or(false);
  }
  UploadRecords records = std::move(collector).finish(task.never_ended);
  if (task.producers.empty() || records.batches.empty()) return records;
  TRIBUTARY_ASSIGN(records.producers, storage::producers_before(task.producers, records.next));
  return records;
}

Result<std::optional<SegmentObject>> upload(ObjectStore& store, const PartitionAddress& address,
                                            const UploadTask& task, const UploadRecords& records,
                                            uint64_t unique, TimestampMs now) {
  TRIBUTARY_TRY(store_marks(store, address, task));
  if (records.batches.empty()) {
    if (task.first_read) TRIBUTARY_TRY(mark_absent(store, address, task.offsets, task.leader_epoch));
    return std::nullopt;
  }
  TRIBUTARY_ASSIGN(SegmentObject object,
                   describe(records.batches, task.offsets.from, records.next, unique, now));
  object.size = records.batches.size();
  // Readers find the other two by the records' object, so that one comes last.
  const std::string prefix = address.prefix();
  if (!records.txn_index.empty() || records.ends_in_transaction)
    TRIBUTARY_TRY(store.put(prefix + object.txn_index_name(), records.txn_index));
  if (!records.producers.empty())
    TRIBUTARY_TRY(store.put(prefix + object.snapshot_name(), records.producers));
  TRIBUTARY_TRY(store.put(prefix + object.name(), records.batches));
  return object;
}

}  // namespace tributary::archive
