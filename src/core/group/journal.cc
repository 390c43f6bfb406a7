// Writes changes that build on each other. If a batch failed and the next one did not, the log would have a
// state that the group never had. So a group has one such batch under way, and collects the next meanwhile.
#include <fmt/format.h>

#include <iterator>

#include "groups.h"
#include "tributary/group/answers.h"

namespace tributary::group {

void Groups::journal(Group& group, std::vector<ModernGroup::Change> changes) {
  constexpr size_t kBatchBytes = 256 << 10;
  constexpr size_t kRecordOverhead = 16;
  auto& batches = group.journal;
  const size_t under_way = batches.empty() ? 0 : 1;
  for (ModernGroup::Change& change : changes) {
    if (change.empty()) continue;
    size_t bytes = 0;
    for (const Record& record : change)
      bytes += record.key.size() + (record.value ? record.value->size() : 0) + kRecordOverhead;
    if (batches.size() == under_way || batches.back().bytes + bytes > kBatchBytes) batches.emplace_back();
    batches.back().bytes += bytes;
    std::ranges::move(change, std::back_inserter(batches.back().records));
  }
  if (under_way == 0) write_journal(group);
}

void Groups::when_journaled(Group& group, PendingAppend::Finish finish) {
  if (group.journal.empty()) return finish(alive_ ? ErrorCode::kNone : ErrorCode::kNotCoordinator);
  group.journal.back().waiting.push_back(std::move(finish));
}

void Groups::write_journal(Group& group) {
  if (group.journal.empty()) return;
  append(std::move(group.journal.front().records),
         {&group, false, 0, [this, &group](ErrorCode error) { journaled(group, error); }, {}});
}

void Groups::journaled(Group& group, ErrorCode error) {
  if (error == ErrorCode::kNone) {
    const auto waiting = std::move(group.journal.front().waiting);
    group.journal.pop_front();
    write_journal(group);
    for (const auto& finish : waiting) finish(error);
    return;
  }
  const auto lost = std::exchange(group.journal, {});
  const bool has_moved = append_error_for_client(error) == ErrorCode::kNotCoordinator;
  if (!has_moved) {
    environment_.report(
        fmt::format("cannot write {} bytes of group {:?}, which reverts to its last written state: {}",
                    lost.front().bytes, group.id, wire::error_name(error)));
  }
  on_lost_(group);
  group.lost_members = true;
  invalidate_offsets(group);
  // If a change was too large, that is fatal only for the request that made it.
  for (const JournalBatch& batch : lost) {
    for (const auto& finish : batch.waiting)
      finish(has_moved ? error : std::exchange(error, ErrorCode::kCoordinatorNotAvailable));
  }
}

}  // namespace tributary::group
