#include "coordinators/view_piece.h"

#include "tributary/replica/compaction_guard.h"

namespace tributary::broker {

void FreshRecords::replace(coordinator::Record record, Offset offset) {
  const size_t key_bytes = record.key.size();
  const auto [at, added] = newest_.try_emplace(std::move(record.key));
  Newest& newest = at->second;
  if (added) bytes_ += key_bytes + sizeof(*at);
  bytes_ -= newest.value ? newest.value->size() : 0;
  bytes_ += record.value ? record.value->size() : 0;
  newest = {offset, std::move(record.value)};
}

void FreshRecords::append(coordinator::Record record, Offset offset) {
  bytes_ += sizeof(record) + record.key.size() + (record.value ? record.value->size() : 0);
  in_order_.emplace_back(offset, std::move(record));
}

Status FreshRecords::apply_to(coordinator::View& view, int32_t partition,
                              const coordinator::ViewPosition& position) const {
  const auto changes = view.begin(partition);
  for (const auto& [key, newest] : newest_) {
    TRIBUTARY_TRY(changes->add(coordinator::LogRecord{newest.offset, key, newest.value, kNoProducer}));
  }
  for (const auto& [offset, record] : in_order_) {
    TRIBUTARY_TRY(changes->add(coordinator::LogRecord{offset, record.key, record.value, kNoProducer}));
  }
  return view.apply(*changes, position);
}

void ViewPiece::run(SharedView& keeper, const Place& place) {
  const auto view = keeper.open();
  status = view ? apply(keeper, **view, place) : tl::unexpected(view.error());
  ran = true;
  if (!status && status.error().code == Errc::kBusy) return;
  if (reached) flush_due = keeper.note_applied(**view);
  if (falls_short()) return;
  const Result<coordinator::View*> asked =
      status ? Result<coordinator::View*>(view->get()) : tl::unexpected(status.error());
  for (const ViewQuestion& question : questions) answers.push_back(question(asked));
}

Status ViewPiece::apply(SharedView& keeper, coordinator::View& view, const Place& place) {
  if (read) return apply_read(keeper, view, place);
  if (fresh.empty()) return {};
  Status applied = fresh.apply_to(view, place.partition, fresh_position);
  if (!applied) keeper.note_failure(applied.error());
  if (applied) reached = fresh_position.applied;
  return applied;
}

Status ViewPiece::apply_read(SharedView& keeper, coordinator::View& view, const Place& place) {
  TRIBUTARY_ASSIGN(const size_t size, read->size(storage::ReadMode::kBlocking));
  const std::unique_ptr<uint8_t[]> buffer(new uint8_t[size]);
  TRIBUTARY_ASSIGN(const auto outcome, read->execute({buffer.get(), size}, storage::ReadMode::kBlocking));
  if (needs_all_records && replica::first_missing_offset({buffer.get(), outcome.bytes}, range.from))
    return fail(Errc::kOutOfRange, "compaction has removed records that it has not applied");
  const auto changes = view.begin(place.partition);
  ReplayCount replayed;
  TRIBUTARY_ASSIGN(auto position, replay({buffer.get(), outcome.bytes}, range, *changes, replayed));
  // Compaction may have removed all records below the end.
  if (!position) position = coordinator::ViewPosition{range.end - 1, range.end_epoch, {}};
  position->topic_id = place.topic_id;
  Status applied = view.apply(*changes, *position);
  if (!applied) keeper.note_failure(applied.error());
  if (!applied) return applied;
  reached = position->applied;
  count = std::move(replayed);
  return {};
}

}  // namespace tributary::broker
