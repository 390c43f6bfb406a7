#include "links/schema_gate.h"

namespace tributary::broker {
namespace {

// The source may still register an id that it lacked, so that knowledge expires.
constexpr TimestampMs kSettledForMs = 60'000;
constexpr size_t kMostSettled = 256;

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
  const auto uses = std::exchange(uses_, nullptr);
  if (!answer.records || answer.records->empty()) return copy_.on_answer(answer);
  if (!uses || !uses->are_of(*answer.records))
    return {replica::FetchAction::Kind::kBackOff, -1, "the source has answered twice for the partition"};
  for (const SchemaUses::First& use : uses->firsts())
    if (!is_settled(use.schema, use.batch_offset)) return hold_back(answer, use.batch_position, use.schema);
  return copy_.on_answer(answer);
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
