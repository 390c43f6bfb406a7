#include "coordinator_table.h"

#include <algorithm>

#include "coordinator_rules.h"
#include "tributary/base/assert.h"
#include "tributary/share/coordinator_records.h"

namespace tributary::share {
namespace {

using RecordKind = StateRecord::Kind;

constexpr size_t kBytesOfRecord = 100;  // without its group and its batches
constexpr size_t kBytesOfStateBatch = 20;

State without_batches(const State& state) {
  return {state.state_epoch, state.leader_epoch, state.start, state.finished};
}

// A late copy of an initialization may also find that the leader has decided the start meanwhile.
bool repeats_initialization(const State& known, const State& asked) {
  return asked.state_epoch == known.state_epoch && (asked.start == known.start || asked.start == kUndecided);
}

}  // namespace

StateTable::StateTable(int32_t updates_per_snapshot, StoredStates states)
    : updates_per_snapshot_(updates_per_snapshot) {
  for (auto& [key, stored] : states) entries_.emplace(std::move(key), Entry{std::move(stored)});
}

bool StateTable::has_any(const IsDeleted& is_deleted) const {
  return std::ranges::any_of(entries_, [&](const auto& one) { return is_deleted(one.first.topic); });
}

// Returns null if the key has no state. The batches may be only a part.
const State* StateTable::newest(const Entry& entry) const {
  if (entry.draft == kNoDraft) return entry.stored ? &entry.stored->state : nullptr;
  const StateRecord& record = drafts_[entry.draft].record;
  return record.kind == RecordKind::kTombstone ? nullptr : &record.value.state;
}

State StateTable::whole(const Entry& entry) const {
  State state = *newest(entry);
  if (entry.draft != kNoDraft && drafts_[entry.draft].record.kind == RecordKind::kUpdate)
    combine_batches(state, std::exchange(state.batches, entry.stored->state.batches));
  return state;
}

// ---- drafts

StateTable::Draft& StateTable::add_draft(Entries::iterator at, StateRecord record) {
  at->second.draft = drafts_.size();
  drafted_bytes_ += kBytesOfRecord + at->first.group.size();
  return drafts_.emplace_back(Draft{at, std::move(record)});
}

// A new one changes nothing yet.
StateTable::Draft& StateTable::draft_of(Entries::iterator at) {
  const Entry& entry = at->second;
  if (entry.draft != kNoDraft) return drafts_[entry.draft];
  if (!entry.stored) return add_draft(at, {RecordKind::kTombstone});
  const StoredState& stored = *entry.stored;
  Draft& draft = add_draft(
      at, {RecordKind::kUpdate, {without_batches(stored.state), stored.snapshot_epoch, stored.created}});
  if (entry.is_in_doubt || entry.updates >= updates_per_snapshot_) make_snapshot(draft);
  return draft;
}

void StateTable::make_snapshot(Draft& draft) {
  if (draft.record.kind != RecordKind::kUpdate) return;
  StoredState& next = draft.record.value;
  next.state = whole(draft.at->second);
  next.snapshot_epoch = next.snapshot_epoch == INT32_MAX ? 0 : next.snapshot_epoch + 1;
  draft.record.kind = RecordKind::kSnapshot;
  drafted_bytes_ += kBytesOfStateBatch * next.state.batches.size();
}

State& StateTable::change(Entries::iterator at) {
  Draft& draft = draft_of(at);
  TRIBUTARY_ASSERT(draft.record.kind != RecordKind::kTombstone);
  draft.is_cold = false;
  return draft.record.value.state;
}

void StateTable::erase(Entries::iterator at) { draft_of(at).record = {RecordKind::kTombstone}; }

// A tombstone before it stays: only that makes Kafka forget the older epochs.
void StateTable::initialize(Entries::iterator at, const State& asked) {
  const State* known = newest(at->second);
  if (known != nullptr && repeats_initialization(*known, asked)) return;
  const State fresh{.state_epoch = asked.state_epoch,
                    .leader_epoch = known != nullptr ? known->leader_epoch : 0,
                    .start = asked.start,
                    .finished = asked.start == kUndecided ? -1 : 0};
  if (known == nullptr) add_draft(at, {RecordKind::kSnapshot});
  make_snapshot(draft_of(at));
  change(at) = fresh;
}

Outcome StateTable::serve(const Command& command, bool partition_exists) {
  auto at = entries_.find(command.key);
  const State* known = at == entries_.end() ? nullptr : newest(at->second);
  if (auto refusal = refusal_of(command, known, partition_exists)) return std::move(*refusal);
  Outcome outcome;
  switch (command.verb) {
    case Verb::kSummarize:
      return {.state = known != nullptr ? without_batches(*known) : State{.leader_epoch = 0}};
    case Verb::kDelete:
      if (at != entries_.end()) erase(at);
      return {};
    case Verb::kInitialize:
      at = entries_.try_emplace(command.key).first;
      initialize(at, command.state);
      break;
    case Verb::kRead:
      if (command.state.leader_epoch > known->leader_epoch)
        change(at).leader_epoch = command.state.leader_epoch;
      outcome.state = whole(at->second);
      break;
    case Verb::kWrite:
      add_write(change(at), command.state);
      drafted_bytes_ += kBytesOfStateBatch * command.state.batches.size();
      break;
  }
  if (at->second.is_in_doubt) change(at);  // the next coordinator must find what was answered
  return outcome;
}

std::optional<Key> StateTable::rewrite(const Key& from, size_t bytes, const IsDeleted& is_deleted) {
  const size_t most = drafted_bytes_ + bytes;
  for (auto at = entries_.lower_bound(from); at != entries_.end(); ++at) {
    if (drafted_bytes_ > most) return at->first;
    is_deleted(at->first.topic) ? erase(at) : make_snapshot(draft_of(at));
  }
  return std::nullopt;
}

// ---- a batch

std::vector<coordinator::Record> StateTable::seal(TimestampMs now) {
  std::vector<coordinator::Record> records;
  records.reserve(drafts_.size());
  for (auto& [at, record, is_cold] : drafts_) {
    record.value.written = now;
    if (!is_cold) record.value.created = now;
    records.push_back(to_record(at->first, record));
  }
  return records;
}

void StateTable::commit() {
  for (size_t i = 0; i < drafts_.size(); ++i) {
    Draft& draft = drafts_[i];
    Entry& entry = draft.at->second;
    const bool is_update = draft.record.kind == RecordKind::kUpdate;
    TRIBUTARY_ASSERT(!is_update || (entry.stored && !entry.is_in_doubt));
    apply_record(entry.stored, std::move(draft.record));
    entry.updates = is_update ? entry.updates + 1 : 0;
    entry.is_in_doubt = false;
    if (entry.draft != i) continue;
    entry.draft = kNoDraft;
    if (!entry.stored) entries_.erase(draft.at);
  }
  drafts_ = std::vector<Draft>();
  drafted_bytes_ = 0;
}

void StateTable::abort() {
  for (const Draft& draft : std::exchange(drafts_, {})) {
    draft.at->second.draft = kNoDraft;
    draft.at->second.is_in_doubt = true;
  }
  drafted_bytes_ = 0;
}

}  // namespace tributary::share
