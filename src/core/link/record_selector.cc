#include "tributary/link/record_selector.h"

#include "tributary/base/large_buffer.h"
#include "tributary/link/failback.h"
#include "tributary/link/key_ids.h"
#include "tributary/link/placement.h"
#include "tributary/schema/framing.h"
#include "tributary/wire/letter_headers.h"

namespace tributary::link {

void RecordSelector::forget() {
  for (auto* views : {&kept_, &dead_letters_}) {
    views->clear();
    free_if_large(*views);
  }
  rewritten_.clear();
  if (read_bytes() > wire::kOrdinaryBytes) scratch_.clear();
  plain_ = {};
}

wire::Inflated RecordSelector::release() {
  wire::Inflated plain = std::move(plain_);
  forget();
  return plain;
}

Status RecordSelector::select(const wire::BatchView& batch, const Selection& question,
                              std::optional<wire::Inflated> plain) {
  forget();
  seen_ = 0;
  stopped_at_.reset();
  unparsable_ = {};
  scratch_.forget_schemas();  // a selector lives long, and schemas can be deleted
  if (question.key_ids != nullptr) question.key_ids->forget_schemas();
  const Saving& saving = question.saving;
  if (saving.tail != nullptr && saving.tail->contains(batch) != saving.takes_tail) return {};
  TRIBUTARY_ASSIGN(plain_, plain ? std::move(*plain) : wire::Inflated::of(batch, question.inflation));
  wire::RecordIterator records(plain_.bytes(), batch.record_count());
  for (size_t bytes = 0; const auto record = records.next();) {
    const Offset offset = batch.base_offset() + record->offset_delta;
    if (offset < question.from || offset >= question.until) continue;
    if (bytes >= question.most_bytes && offset > question.from) {
      stopped_at_ = offset;
      return {};
    }
    bytes += static_cast<size_t>(record->size);
    const auto& [placement, topic, partition, key_partitions] = question.share;
    if (placement != nullptr && place(*placement, topic, *record, question.partition) != partition) continue;
    if (key_partitions > 1 && place_by_key(*record, key_partitions, question.partition) != partition)
      continue;
    TRIBUTARY_TRY(judge(batch, *record, question));
  }
  return records.at_end() ? Status{} : fail(Errc::kCorruption, "the records of a batch cannot be read");
}

Status RecordSelector::judge(const wire::BatchView& batch, const wire::RecordView& record,
                             const Selection& question) {
  ++seen_;
  const TimestampMs time = wire::timestamp_of(batch, record);
  if (!question.times.contains(time)) return {};
  const Offset offset = batch.base_offset() + record.offset_delta;
  if (question.filter == nullptr) return keep(record, offset, question);
  const FilteredRecord filtered{&record, time, question.partition, offset, {}, question.schemas};
  if (question.keeps_tombstones && !record.value && record.key)
    return question.filter->may_concern(filtered, scratch_) ? keep(record, offset, question) : Status{};
  switch (question.filter->evaluate(filtered, scratch_)) {
    case Verdict::kKeep:
      return keep(record, offset, question);
    case Verdict::kDrop:
      if (!question.is_table || !record.key || !passes_as_tombstone(*question.filter, filtered)) return {};
      return keep(without_value(record), offset, question);
    case Verdict::kUnparsable:
      unparsable_.add(filtered);
      if (question.unparsable == Unparsable::kDeadLetter) dead_letters_.push_back(record);
      return question.unparsable == Unparsable::kKeep ? keep(record, offset, question) : Status{};
    case Verdict::kUndecided:
      break;
  }
  return fail(Errc::kBusy, "the filter waits for a schema: " + scratch_.why_undecided().message);
}

Status RecordSelector::keep(wire::RecordView record, Offset offset, const Selection& question) {
  if (question.saving.tail != nullptr) {
    record = with_origin(record, offset, question);
  } else if (question.removes_added_keys) {
    record = without_added_key(record);
  } else if (question.key_ids != nullptr) {
    const auto id = question.key_ids->replacement_for(record, question.schemas);
    if (!id) return fail(Errc::kBusy, "a key waits for its schema: " + id.error().message);
    if (*id) record = with_key_id(record, **id);
  }
  kept_.push_back(record);
  return {};
}

bool RecordSelector::passes_as_tombstone(const Filter& filter, FilteredRecord filtered) {
  wire::RecordView tombstone = *filtered.record;
  tombstone.value.reset();
  filtered.record = &tombstone;
  return filter.may_concern(filtered, scratch_);
}

// Headers can tell as much as the value. Only the one that is needed to decode the key stays.
wire::RecordView RecordSelector::without_value(wire::RecordView record) {
  auto headers = wire::decode_headers(record).value_or(std::vector<wire::Header>());
  std::erase_if(headers,
                [](const wire::Header& one) { return one.key != schema::header_of(schema::Part::kKey); });
  record.value.reset();
  return rewrite(record, record.key, headers);
}

wire::RecordView RecordSelector::with_key_id(const wire::RecordView& record, int32_t id) {
  std::vector<uint8_t> key;
  schema::append_id(id, key);
  const ByteView rest = key_without_id(record);
  key.insert(key.end(), rest.begin(), rest.end());
  return rewrite(record, key, wire::decode_headers(record).value_or(std::vector<wire::Header>()));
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
