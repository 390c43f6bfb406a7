#include "tributary/link/record_selector.h"

#include "tributary/link/failback.h"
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
  const Saving& saving = question.saving;
  if (saving.tail != nullptr && saving.tail->contains(batch) != saving.takes_tail) return {};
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
  if (verdict != Verdict::kKeep) return verdict != Verdict::kUndecided;
  kept_.push_back(question.saving.tail != nullptr
                      ? with_origin(record, batch.base_offset() + record.offset_delta, question)
                  : question.removes_added_keys ? without_added_key(record)
                                                : record);
  return true;
}

wire::RecordView RecordSelector::without_added_key(const wire::RecordView& record) {
  if (record.header_count == 0) return record;
  auto headers = wire::decode_headers(record).value_or(std::vector<wire::Header>());
  if (std::erase_if(headers, [](const wire::Header& one) { return one.key == wire::kAddedKeyHeader; }) == 0)
    return record;
  return rewrite(record, std::nullopt, headers);
}

// A record that is saved a second time keeps its first origin.
wire::RecordView RecordSelector::with_origin(const wire::RecordView& record, Offset offset,
                                             const Selection& question) {
  auto headers = wire::decode_headers(record).value_or(std::vector<wire::Header>());
  if (std::ranges::count(headers, kOriginOffsetHeader, &wire::Header::key) > 0) return record;
  const std::string partition_text = std::to_string(question.partition), offset_text = std::to_string(offset);
  headers.push_back({kOriginClusterHeader, as_bytes(question.saving.cluster_id)});
  headers.push_back({kOriginTopicHeader, as_bytes(question.saving.topic)});
  headers.push_back({kOriginPartitionHeader, as_bytes(partition_text)});
  headers.push_back({kOriginOffsetHeader, as_bytes(offset_text)});
  return rewrite(record, record.key, headers);
}

wire::RecordView RecordSelector::rewrite(const wire::RecordView& record, std::optional<ByteView> key,
                                         std::span<const wire::Header> headers) {
  wire::BatchBuilder builder({});
  builder.append(0, key, record.value, headers);
  const ByteView batch = rewritten_.emplace_front(builder.build());
  wire::RecordView changed = wire::RecordIterator(batch.subspan(wire::kBatchHeaderSize), 1).next().value();
  changed.timestamp_delta = record.timestamp_delta;
  changed.offset_delta = record.offset_delta;
  return changed;
}

}  // namespace tributary::link
