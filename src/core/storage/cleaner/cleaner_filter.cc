#include "cleaner/cleaner_filter.h"

#include "tributary/wire/batch_rewrite.h"
#include "tributary/wire/control_record.h"
#include "tributary/wire/inflated.h"

namespace tributary::storage {

void LastBatches::add(int64_t producer_id, const ProducerEntry& entry) {
  const ProducerBatch* last = entry.last_batch();
  places_[producer_id] = {last == nullptr ? -1 : last->last_offset, entry.epoch};
}

bool LastBatches::has_data(const BatchHeader& batch) const {
  const auto place = places_.find(batch.producer_id);
  return place != places_.end() && place->second.last_offset == batch.last_offset;
}

bool LastBatches::has_marker(const BatchHeader& batch) const {
  const auto place = places_.find(batch.producer_id);
  return place != places_.end() && place->second.last_offset < 0 &&
         place->second.epoch == batch.producer_epoch;
}

// A replica that copies the log finds the leader epochs in its batches. With other starts than the archive
// has for them, it would take archived records for those of another log.
bool BatchFilter::begins_epoch(const BatchHeader& header) {
  if (header.leader_epoch > epoch_) {
    epoch_ = header.leader_epoch;
    epoch_start_ = header.base_offset;
  }
  return header.base_offset == epoch_start_;
}

// A batch with a delete horizon stores it as its base timestamp.
bool BatchFilter::horizon_is_over(const wire::BatchView& batch) const {
  return batch.has_delete_horizon() && batch.base_timestamp() <= rules_.now &&
         batch.last_offset() < rules_.tombstones_kept_from;
}

BatchFilter::Verdict BatchFilter::judge_control(const BatchHeader& header, const wire::BatchView& batch,
                                                BatchPosition position, CleanedTransactions& transactions,
                                                Outcome& outcome) const {
  const auto marker = transactions.on_control(header, read_end_marker(batch));
  outcome.aborted = marker.aborted;
  // A replay learns the producer's epoch from the marker's record, so that record must stay.
  const bool tells_epoch = header.has_producer() && (now_.has_marker(header) || at_bound_.has_marker(header));
  const bool can_go = marker.can_go || (batch.base_offset() < rules_.positions_named_at &&
                                        wire::records_of_position(batch).has_value());
  Verdict verdict;
  verdict.records_go = can_go && !tells_epoch && horizon_is_over(batch);
  outcome.has_expired = verdict.records_go && header.record_count > 0;
  verdict.keep_if_empty = position == BatchPosition::kLastOfGroup;
  verdict.sets_horizon = can_go;
  return verdict;
}

BatchFilter::Verdict BatchFilter::judge_data(const BatchHeader& header, BatchPosition position,
                                             CleanedTransactions& transactions) const {
  Verdict verdict;
  verdict.records_go = transactions.on_data(header);
  verdict.keep_if_empty = position == BatchPosition::kLastOfGroup ||
                          (header.has_producer() && (now_.has_data(header) || at_bound_.has_data(header)));
  return verdict;
}

bool BatchFilter::stays(const wire::BatchView& batch, const Candidate& candidate, Outcome& outcome) const {
  const wire::RecordView& record = candidate.record;
  if (!is_known_to_map(batch, record)) return true;
  if (!record.key) {
    ++outcome.keyless;
    return false;
  }
  if (!record.value && horizon_is_over(batch)) {
    outcome.has_expired = true;
    return false;
  }
  return batch.base_offset() + record.offset_delta >= map_.get(candidate.key);
}

Result<BatchFilter::Outcome> BatchFilter::filter(const BatchHeader& header, ByteView bytes,
                                                 BatchPosition position, CleanedTransactions& transactions,
                                                 std::vector<uint8_t>& out) {
  TRIBUTARY_ASSIGN(const auto batch, wire::BatchView::parse(bytes));
  Outcome outcome;
  outcome.records_read = static_cast<uint64_t>(header.record_count);
  const Verdict verdict = header.is_control() ? judge_control(header, batch, position, transactions, outcome)
                                              : judge_data(header, position, transactions);
  const size_t before = out.size();
  if (!verdict.records_go) TRIBUTARY_TRY(filter_records(batch, verdict, outcome, out));
  const bool must_stay = begins_epoch(header) || verdict.keep_if_empty;
  if (outcome.records_kept == 0 && must_stay) wire::write_empty_batch(batch, out);
  outcome.size = out.size() - before;
  if (outcome.has_expired) expired_.any = batch.next_offset();
  if (outcome.has_expired && !header.is_control()) expired_.tombstone = batch.next_offset();
  return outcome;
}

Status BatchFilter::read_records(const wire::BatchView& batch, ByteView plain) {
  wire::RecordIterator records(plain, batch.record_count());
  candidates_.clear();
  while (const auto record = records.next()) {
    const bool wanted = record->key && is_known_to_map(batch, *record);
    candidates_.push_back({*record, wanted ? map_.prepare(*record->key) : KeyHash{}});
  }
  return records.at_end() ? Status{} : fail(Errc::kCorruption, "the records of a batch cannot be read");
}

Status BatchFilter::filter_records(const wire::BatchView& batch, const Verdict& verdict, Outcome& outcome,
                                   std::vector<uint8_t>& out) {
  TRIBUTARY_ASSIGN(const auto plain, wire::Inflated::of(batch, {.limit = rules_.inflated_limit,
                                                                .copies = wire::kCopiesToRewrite}));
  TRIBUTARY_TRY(read_records(batch, plain.bytes()));
  kept_.clear();
  bool has_tombstone = false;
  for (const Candidate& candidate : candidates_) {
    if (!stays(batch, candidate, outcome)) continue;
    has_tombstone = has_tombstone || (!batch.is_control() && !candidate.record.value);
    kept_.push_back(candidate.record);
  }
  outcome.records_kept = kept_.size();
  if (kept_.empty()) return {};
  std::optional<TimestampMs> horizon;
  if ((has_tombstone || verdict.sets_horizon) && !batch.has_delete_horizon()) {
    horizon = rules_.delete_retention_ms > INT64_MAX - rules_.now ? INT64_MAX
                                                                  : rules_.now + rules_.delete_retention_ms;
  }
  if (horizon || kept_.size() < outcome.records_read) return wire::rewrite_batch(batch, kept_, horizon, out);
  out.insert(out.end(), batch.bytes().begin(), batch.bytes().end());
  return {};
}

}  // namespace tributary::storage
