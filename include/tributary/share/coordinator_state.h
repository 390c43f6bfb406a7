// What the share coordinator keeps for one key, and how writes and records change it. Pure functions.
#pragma once
#include <span>

#include "tributary/share/state.h"

namespace tributary::share {

struct StoredState {
  State state = {};
  int32_t snapshot_epoch = 0;
  // Of the last snapshot. They differ if it was only written so that the log's start can move.
  TimestampMs created = 0, written = 0;
  bool operator==(const StoredState&) const = default;
};

// A record of __share_group_state without its key.
struct StateRecord {
  enum class Kind : uint8_t { kSnapshot, kUpdate, kTombstone } kind = Kind::kTombstone;
  StoredState value = {};  // an update has only the batches that have changed, no state epoch and no times
  bool operator==(const StateRecord&) const = default;
};

// False for a range without offsets, and for an unknown state.
bool is_possible(const StateBatch& batch);

// Adds batches in any order, and drops what is impossible or lies below the start. Where two overlap, the
// higher delivery count wins, and then the higher state. Equal neighbours are joined.
void combine_batches(State& state, std::span<const StateBatch> batches);

// Adds what a leader has written. The order of several writes does not matter. The epochs stay.
void add_write(State& state, const State& write);

// `stored` is null if the key has no state.
void apply_record(std::optional<StoredState>& stored, StateRecord record);

// Records and messages each have their own type for a batch.
template <typename Wire>
void to_wire_batches(const std::vector<StateBatch>& batches, std::vector<Wire>& out) {
  out.reserve(batches.size());
  for (const StateBatch& one : batches)
    out.push_back({one.first, one.last, static_cast<int8_t>(one.state), one.deliveries});
}
template <typename Wire>
std::vector<StateBatch> from_wire_batches(const std::vector<Wire>& batches) {
  std::vector<StateBatch> out;
  out.reserve(batches.size());
  for (const Wire& one : batches)
    out.push_back({one.first_offset, one.last_offset, RecordState{one.delivery_state}, one.delivery_count});
  return out;
}

}  // namespace tributary::share
