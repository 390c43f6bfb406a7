#include "backlog.h"

namespace tributary::table {

Status Backlog::look(const Demand& demand, Export& rows) {
  Metadata& draft = rows.draft();
  draft.positions.resize(std::max(draft.positions.size(), demand.partitions.size()));
  demand_ = demand;
  demand_.partitions.resize(draft.positions.size());
  obstacle_ = {};
  is_finished_ = true;
  const bool is_deleted = !demand.topic_id;
  for (archive::PartitionAddress address = topic_; address.partition < std::ssize(draft.positions);
       ++address.partition) {
    const auto index = static_cast<size_t>(address.partition);
    const std::optional<Archived>& archived = demand_.partitions[index];
    const auto seen = seen_.find(address.partition);
    if (!is_deleted && seen != seen_.end() && seen->second == archived) continue;
    Position& position = draft.positions[index];
    TRIBUTARY_ASSIGN(Location found, locate(store_, address, draft.kind, archived, position));
    Waiting& waiting = found.waiting;
    if (found.fork && draft.kind == Kind::kLatest) {
      rows.clear(address.partition);
      draft.written_until = draft.complete_until = 0;
    }
    if (is_deleted) waiting = {address, std::move(waiting.timeline), INT64_MAX, {}, waiting.is_finished};
    is_finished_ &= waiting.is_finished;
    if (obstacle_) obstacle_ = waiting.obstacle;
    waiting.obstacle ? void(seen_[address.partition] = archived) : void(seen_.erase(address.partition));
    add(std::move(waiting), draft);
  }
  return {};
}

// A commit should touch few parts of the table: few days, or few partitions.
void Backlog::add(Waiting waiting, const Metadata& table) {
  const int32_t partition = waiting.address.partition;
  if (const archive::Piece* piece = waiting.piece_at(table.positions[static_cast<size_t>(partition)].next)) {
    const int64_t rank = table.kind == Kind::kRecords ? piece->object.earliest : partition;
    waiting_.emplace(rank, std::move(waiting));
  }
}

Status Backlog::drain(Export& rows) {
  while (!waiting_.empty() && !rows.has_committed()) {
    Waiting waiting = std::move(waiting_.extract(waiting_.begin()).mapped());
    TRIBUTARY_TRY(rows.add(waiting));
    add(std::move(waiting), rows.draft());
  }
  return {};
}

}  // namespace tributary::table
