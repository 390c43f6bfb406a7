#include "tributary/archive/record_sieve.h"

#include <fmt/format.h>

#include <algorithm>

#include "tributary/archive/object_checks.h"
#include "tributary/wire/batch_rewrite.h"
#include "tributary/wire/control_record.h"

namespace tributary::archive {
namespace {

void keep_last(Offset& last, Offset offset) { last = std::max(last, offset); }

bool is_aborted(const wire::BatchView& batch, std::span<const storage::AbortedTransaction> aborted) {
  return batch.is_transactional() && std::ranges::any_of(aborted, [&](const auto& one) {
           return one.producer_id == batch.producer_id() && one.first_offset <= batch.base_offset() &&
                  batch.base_offset() <= one.last_offset;
         });
}

}  // namespace

Result<wire::Inflated> RecordSieve::read_records(const wire::BatchView& batch) {
  auto plain = wire::Inflated::of(
      batch, {.limit = storage::LogConfig{}.inflated_limit, .copies = wire::kCopiesToRewrite});
  wire::RecordIterator records(plain ? plain->bytes() : ByteView{}, batch.record_count());
  records_.clear();
  while (const auto record = records.next()) records_.push_back(*record);
  if (records.at_end()) return std::move(plain).value_or(wire::Inflated());
  return fail(Errc::kCorruption, fmt::format("the records of the batch at offset {} cannot be read{}",
                                             batch.base_offset(), plain ? "" : ": " + plain.error().message));
}

Status RecordSieve::find_tombstones(ByteView batches, std::span<const storage::AbortedTransaction> aborted) {
  for (; const auto batch = wire::BatchView::parse(batches); batches = batches.subspan(batch->size())) {
    if (batch->is_control()) {
      const auto ended = uncommitted_.extract(batch->producer_id());
      if (!ended || control_type_of(*batch) != wire::ControlType::kCommit) continue;
      for (const auto& [key, offset] : ended.mapped()) keep_last(committed_[key], offset);
      continue;
    }
    TRIBUTARY_ASSIGN(const auto plain, read_records(*batch));
    std::erase_if(records_, [&](const wire::RecordView& record) {
      return record.value || !record.key || wire::timestamp_of(*batch, record) >= times_.until;
    });
    if (records_.empty() || is_aborted(*batch, aborted)) continue;
    Tombstones& found = batch->is_transactional() ? uncommitted_[batch->producer_id()] : committed_;
    for (const wire::RecordView& record : records_)
      keep_last(found[std::string(as_text(*record.key))], batch->base_offset() + record.offset_delta);
  }
  return {};
}

bool RecordSieve::stays(const wire::BatchView& batch, const wire::RecordView& record, Offset begin) const {
  const Offset offset = batch.base_offset() + record.offset_delta;
  const TimestampMs time = wire::timestamp_of(batch, record);
  const bool is_too_late = time >= times_.until && times_.until < INT64_MAX;
  if (offset < begin || (time >= 0 && time < times_.from) || is_too_late) return false;
  const auto tombstone =
      record.key && record.value ? committed_.find(as_text(*record.key)) : committed_.end();
  return tombstone == committed_.end() || tombstone->second < offset;
}

Result<std::vector<uint8_t>> RecordSieve::sift(std::vector<uint8_t> batches, Offset begin) {
  if (!times_.is_limited() && committed_.empty()) return batches;
  std::vector<uint8_t> out;
  out.reserve(batches.size());
  for (ByteView rest = batches; const auto batch = wire::BatchView::parse(rest);
       rest = rest.subspan(batch->size())) {
    records_.clear();
    TRIBUTARY_ASSIGN(const auto plain, batch->is_control() ? wire::Inflated() : read_records(*batch));
    const size_t removed =
        std::erase_if(records_, [&](const auto& one) { return !stays(*batch, one, begin); });
    if (times_.is_limited())
      untimed_ += std::ranges::count_if(records_,
                                        [&](const auto& one) { return wire::timestamp_of(*batch, one) < 0; });
    if (removed == 0) {
      out.insert(out.end(), batch->bytes().begin(), batch->bytes().end());
    } else if (records_.empty()) {
      wire::write_empty_batch(*batch, out);
    } else {
      TRIBUTARY_TRY(wire::rewrite_batch(*batch, records_, std::nullopt, out));
    }
  }
  return out;
}

}  // namespace tributary::archive
