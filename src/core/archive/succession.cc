#include "tributary/archive/succession.h"

#include <algorithm>
#include <tuple>

namespace tributary::archive {
namespace {

// Retention has taken the record before `start` from the log. Mostly, only one leader's records reach that
// far. Otherwise those that end right there are the likeliest, and then those that have counted so far.
LeaderEpoch epoch_before(const SegmentListing& stored, LeaderEpoch epoch, Offset start) {
  const Lineage lineage(stored.epochs);
  std::tuple best{false, false, false, LeaderEpoch{0}};
  const auto consider = [&](LeaderEpoch other, Offset first, Offset next) {
    if (other >= epoch || first >= start) return;
    const bool counts = lineage.shared_with(other).until >= std::min(next, start);
    best = std::max(best, std::tuple{next >= start, next == start, counts, other});
  };
  for (const SegmentObject& object : stored.objects) consider(object.epoch, object.first, object.next);
  for (const Deletion& deletion : stored.deletions) consider(deletion.epoch, 0, deletion.until);
  for (const auto& [other, begun] : stored.epochs) consider(other, 0, begun.offset);
  return std::get<LeaderEpoch>(best);
}

// `listed` need not have all objects.
Result<Epochs> find_unmarked(ObjectStore& store, const PartitionAddress& address,
                             const SegmentListing& listed, const Epochs& of_log) {
  const bool needs_objects = std::ranges::any_of(of_log, [&](const auto& one) {
    return one.second.previous == kNoLeaderEpoch && one.second.offset > 0 &&
           !listed.epochs.contains(one.first);
  });
  if (!needs_objects) return unmarked_epochs(listed, of_log);
  TRIBUTARY_ASSIGN(const SegmentListing all, list_segments(store, address, 0));
  return unmarked_epochs(all, of_log);
}

// Returns whether readers would get other records, or more, than those of the log with the `unmarked` epochs.
bool misleads_readers(const SegmentListing& stored, Epochs unmarked) {
  const Offset first_unmarked = unmarked.begin()->second.offset;
  unmarked.insert(stored.epochs.begin(), stored.epochs.end());
  const Lineage before(stored.epochs), after(unmarked);
  const auto changes = [&](LeaderEpoch epoch, Offset next) {
    return std::min(next, before.shared_with(epoch).until) != std::min(next, after.shared_with(epoch).until);
  };
  return after.shared_with(before.leader()).until < first_unmarked ||
         std::ranges::any_of(
             stored.objects, [&](const auto& one) { return changes(one.epoch, one.next); }) ||
         std::ranges::any_of(
             stored.deletions, [&](const auto& one) { return changes(one.epoch, one.until); });
}

// Returns whether there is an epoch between the store's newest one and the leader's that the log does not
// have. Its leader may have had another log, and its mark may still be on the way.
bool may_be_overtaken(const SegmentListing& stored, const Epochs& unmarked) {
  const int64_t newest = raw(Lineage(stored.epochs).leader());
  const auto known =
      std::ranges::count_if(unmarked, [&](const auto& one) { return raw(one.first) > newest; });
  return raw(unmarked.rbegin()->first) - newest > known;
}

}  // namespace

Epochs epochs_of(const storage::Log& log) {
  Epochs epochs;
  for (LeaderEpoch epoch = log.latest_epoch(); raw(epoch) > 0; epoch = epochs[epoch].previous) {
    const Offset start = log.end_offset_for_epoch(LeaderEpoch{raw(epoch) - 1}).end_offset;
    epochs[epoch] = {start, log.epoch_for_offset(start - 1)};
  }
  return epochs;
}

Epochs unmarked_epochs(const SegmentListing& stored, const Epochs& of_log) {
  Epochs unmarked = of_log;
  std::erase_if(unmarked, [&](const auto& one) { return stored.epochs.contains(one.first); });
  for (auto& [epoch, start] : unmarked)
    if (start.previous == kNoLeaderEpoch) start.previous = epoch_before(stored, epoch, start.offset);
  return unmarked;
}

Status mark_epochs(ObjectStore& store, const PartitionAddress& address, const SegmentListing& marks,
                   const Epochs& of_log) {
  TRIBUTARY_ASSIGN(const Epochs unmarked, find_unmarked(store, address, marks, of_log));
  return store_epochs(store, address, unmarked);
}

Result<SegmentListing> list_for_successor(ObjectStore& store, const PartitionAddress& address, Offset from,
                                          const Epochs& of_log) {
  TRIBUTARY_ASSIGN(SegmentListing stored, list_segments(store, address, from));
  TRIBUTARY_ASSIGN(const Epochs unmarked, find_unmarked(store, address, stored, of_log));
  if (!unmarked.empty() && (may_be_overtaken(stored, unmarked) || misleads_readers(stored, unmarked)))
    TRIBUTARY_TRY(store_epochs(store, address, unmarked));
  return stored;
}

Status delete_records(ObjectStore& store, const PartitionAddress& address, Offset until,
                      const Epochs& of_log) {
  if (!of_log.empty()) {
    TRIBUTARY_ASSIGN(const SegmentListing marks, list_marks(store, address));
    TRIBUTARY_TRY(mark_epochs(store, address, marks, of_log));
  }
  return delete_until(store, address, until, Lineage(of_log).leader());
}

}  // namespace tributary::archive
