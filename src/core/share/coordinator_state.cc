#include "tributary/share/coordinator_state.h"

#include <algorithm>

namespace tributary::share {
namespace {

using StoredBatches = std::vector<StateBatch>;

auto rank_of(const StateBatch& batch) { return std::pair(batch.deliveries, batch.state); }

// Appends these offsets, if there are any, with the state and the count of `like`.
void append_like(StoredBatches& out, const StateBatch& like, Offset first, Offset last) {
  if (first > last) return;
  if (!out.empty() && out.back().last + 1 == first && rank_of(out.back()) == rank_of(like)) {
    out.back().last = last;
  } else {
    out.push_back({first, last, like.state, like.deliveries});
  }
}

// Each of `olds` overlaps `added` or touches it.
StoredBatches overlaid(std::span<const StateBatch> olds, const StateBatch& added) {
  StoredBatches out;
  Offset next = added.first;
  for (const StateBatch& old : olds) {
    append_like(out, added, next, old.first - 1);
    append_like(out, old, old.first, added.first - 1);
    append_like(out, rank_of(added) > rank_of(old) ? added : old, std::max(old.first, added.first),
                std::min(old.last, added.last));
    append_like(out, old, added.last + 1, old.last);
    next = old.last + 1;
  }
  append_like(out, added, next, added.last);
  return out;
}

void combine_one(StoredBatches& all, const StateBatch& added) {
  if (all.empty() || all.back().last < added.first) return append_like(all, added, added.first, added.last);
  const auto from =
      std::ranges::partition_point(all, [&](const StateBatch& old) { return old.last + 1 < added.first; });
  const auto to = std::partition_point(from, all.end(),
                                       [&](const StateBatch& old) { return old.first <= added.last + 1; });
  const StoredBatches pieces = overlaid({from, to}, added);
  all.insert(all.erase(from, to), pieces.begin(), pieces.end());
}

void drop_below(StoredBatches& all, Offset start) {
  all.erase(all.begin(),
            std::ranges::partition_point(all, [&](const StateBatch& old) { return old.last < start; }));
  if (!all.empty()) all.front().first = std::max(all.front().first, start);
}

}  // namespace

bool is_possible(const StateBatch& batch) {
  return batch.first >= 0 && batch.first <= batch.last && batch.last < INT64_MAX &&
         batch.state >= RecordState::kAvailable && batch.state <= RecordState::kArchived;
}

void combine_batches(State& state, std::span<const StateBatch> batches) {
  drop_below(state.batches, state.start);
  for (StateBatch one : batches) {
    one.first = std::max(one.first, state.start);
    if (is_possible(one)) combine_one(state.batches, one);
  }
}

// The count of finished records belongs to its start offset.
void add_write(State& state, const State& write) {
  if (std::pair(write.start, write.finished) > std::pair(state.start, state.finished)) {
    state.start = write.start;
    state.finished = write.finished;
  }
  combine_batches(state, write.batches);
}

// Kafka's snapshot of an initialization has leader epoch 0, but older leaders stay fenced.
void apply_record(std::optional<StoredState>& stored, StateRecord record) {
  if (record.kind == StateRecord::Kind::kTombstone) return stored.reset();
  State& next = record.value.state;
  if (stored) next.leader_epoch = std::max(next.leader_epoch, stored->state.leader_epoch);
  if (record.kind == StateRecord::Kind::kSnapshot || !stored) {
    stored = std::move(record.value);
    return;
  }
  State& state = stored->state;
  state.leader_epoch = next.leader_epoch;
  if (next.start != kUndecided) state.start = next.start;
  state.finished = next.finished;
  combine_batches(state, next.batches);
}

}  // namespace tributary::share
