#include "links/schema_gate.h"

namespace tributary::broker {
namespace {

// The source may still register an id that it lacked, so that knowledge expires.
constexpr TimestampMs kSettledForMs = 60'000;
constexpr size_t kMostSettled = 256, kKeptInflatedBytes = 4 << 20;

}  // namespace

void SchemaGate::on_response(const replica::ResponseTimes& times) {
  if (std::abs(times.answered_ms - settled_since_ms_) >= kSettledForMs) {
    settled_.clear();
    settled_since_ms_ = times.answered_ms;
  }
  copy_.on_response(times);
}

replica::FetchAction SchemaGate::on_answer(const wire::FetchResponse::PartitionData& answer) {
  if (answer.diverging_epoch.end_offset >= 0 || answer.error_code == wire::ErrorCode::kOffsetOutOfRange) {
    question_.reset();  // newer records may have taken the offsets
    checked_until_ = -1;
  }
  if (question_ && source_schemas_->is_answered(question_->number))
    checked_until_ = std::exchange(question_, std::nullopt)->until;
  const ByteView batches = answer.records.value_or(ByteView());
  for (size_t size = 0; size < batches.size();) {
    const auto batch = wire::BatchView::parse(batches.subspan(size));
    if (!batch) break;
    if (const auto missing = missing_for(*batch)) return hold_back(answer, size, *missing);
    size += batch->size();
  }
  return copy_.on_answer(answer);
}

// The copy itself deals with batches that cannot be read. Keys of eight bytes are mostly numbers, each of
// which would look like another id.
std::optional<schema::SchemaName> SchemaGate::missing_for(const wire::BatchView& batch) {
  thread_local std::vector<uint8_t> inflated;
  if (inflated.capacity() > kKeptInflatedBytes) inflated = std::vector<uint8_t>();
  const auto plain = batch.is_control() ? ByteView() : wire::plain_records(batch, inflated, inflated_limit_);
  wire::RecordIterator records(plain.value_or(ByteView()), batch.record_count());
  while (const auto record = records.next()) {
    for (const schema::Part part : {schema::Part::kValue, schema::Part::kKey}) {
      if (part == schema::Part::kKey && record->key && record->key->size() == sizeof(int64_t)) continue;
      const auto framed = schema::unframe(*record, part);
      if (framed && !is_settled(framed->schema, batch.base_offset())) return framed->schema;
    }
  }
  return std::nullopt;
}

bool SchemaGate::is_settled(const schema::SchemaName& name, Offset offset) {
  if (settled_.contains(name)) return true;
  if (!source_schemas_->has_arrived(name) &&
      (offset >= checked_until_ || source_schemas_->is_on_its_way(name)))
    return false;
  if (settled_.size() == kMostSettled) settled_.clear();
  settled_.insert(name);
  return true;
}

// The copy also gets an answer that is left without records, because its lag goes by the source's end.
replica::FetchAction SchemaGate::hold_back(wire::FetchResponse::PartitionData answer, size_t passing_bytes,
                                           const schema::SchemaName& missing) {
  using Kind = replica::FetchAction::Kind;
  const uint64_t number = source_schemas_->ask();
  if (!question_) question_ = Question{number, answer.high_watermark};
  answer.records = answer.records->first(passing_bytes);
  replica::FetchAction action = copy_.on_answer(answer);
  const bool has_own_cause =
      action.kind != Kind::kFetch && (action.kind != Kind::kBackOff || passing_bytes > 0);
  if (has_own_cause) return action;
  return {Kind::kBackOff, -1, source_schemas_->waiting_for(missing)};
}

}  // namespace tributary::broker
