#include "tributary/link/record_selector.h"

#include "tributary/link/placement.h"
#include "tributary/wire/letter_headers.h"

namespace tributary::link {
namespace {

constexpr size_t kInflatedKept = 4 << 20;  // more memory than this is freed before the next batch

}  // namespace

Status RecordSelector::select(const wire::BatchView& batch, const Selection& question) {
  kept_.clear();
  dead_letters_.clear();
  rewritten_.clear();
  seen_ = 0;
  unparsable_ = {};
  scratch_.forget_schemas();  // a selector lives long, and schemas can be deleted
  if (inflated_.capacity() > kInflatedKept) std::vector<uint8_t>().swap(inflated_);
  TRIBUTARY_ASSIGN(const ByteView plain, wire::plain_records(batch, inflated_, question.inflated_limit));
  wire::RecordIterator records(plain, batch.record_count());
  while (const auto record = records.next()) {
    const Offset offset = batch.base_offset() + record->offset_delta;
    if (offset < question.from || offset >= question.until) continue;
    const auto& [placement, topic, partition] = question.share;
    if (placement != nullptr && place(*placement, topic, *record, question.partition) != partition) continue;
    if (!judge(batch, *record, question))
      return fail(Errc::kBusy, "the filter waits for a schema: " + scratch_.why_undecided().message);
  }
  return records.at_end() ? Status{} : fail(Errc::kCorruption, "the records of a batch cannot be read");
}

bool RecordSelector::judge(const wire::BatchView& batch, const wire::RecordView& record,
                           const Selection& question) {
  ++seen_;
  const TimestampMs time = wire::timestamp_of(batch, record);
  if (!question.times.contains(time)) return true;
  Verdict verdict = Verdict::kKeep;
  if (question.filter != nullptr) {
    const FilteredRecord filtered{
        &record, time, question.partition, batch.base_offset() + record.offset_delta, {}, question.schemas};
    if (question.keeps_tombstones && !record.value && record.key) {
      verdict = question.filter->may_concern(filtered, scratch_) ? Verdict::kKeep : Verdict::kDrop;
    } else {
      verdict = question.filter->evaluate(filtered, scratch_);
    }
    if (verdict == Verdict::kUnparsable) unparsable_.add(filtered);
  }
  if (verdict == Verdict::kUnparsable) {
    if (question.unparsable == Unparsable::kKeep) verdict = Verdict::kKeep;
    if (question.unparsable == Unparsable::kDeadLetter) dead_letters_.push_back(record);
  }
  if (verdict == Verdict::kKeep)
    kept_.push_back(question.removes_added_keys ? without_added_key(record) : record);
  return verdict != Verdict::kUndecided;
}

wire::RecordView RecordSelector::without_added_key(const wire::RecordView& record) {
  if (record.header_count == 0) return record;
  auto headers = wire::decode_headers(record).value_or(std::vector<wire::Header>());
  if (std::erase_if(headers, [](const wire::Header& one) { return one.key == wire::kAddedKeyHeader; }) == 0)
    return record;
  wire::BatchBuilder builder({});
  builder.append(0, std::nullopt, record.value, headers);
  const ByteView batch = rewritten_.emplace_front(builder.build());
  wire::RecordView changed = wire::RecordIterator(batch.subspan(wire::kBatchHeaderSize), 1).next().value();
  changed.timestamp_delta = record.timestamp_delta;
  changed.offset_delta = record.offset_delta;
  return changed;
}

}  // namespace tributary::link
