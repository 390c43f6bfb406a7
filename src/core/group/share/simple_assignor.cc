#include "share/simple_assignor.h"

#include <set>

#include "tributary/base/assert.h"

namespace tributary::group {
namespace {

// Adds the partitions of one pool to the targets.
class PoolAssignor {
 public:
  PoolAssignor(const SharedPool& pool, std::vector<Slots>& targets)
      : pool_(pool),
        targets_(targets),
        sharing_((pool.readers.size() + pool.partitions.size() - 1) / pool.partitions.size()),
        loads_(pool.readers.size()),
        holders_(pool.partitions.size()) {}

  void run(std::span<const Slots> previous) {
    const size_t seats = sharing_ * holders_.size(), least = seats / loads_.size();
    for (size_t reader = 0; reader < loads_.size(); ++reader)
      keep(reader, previous[pool_.readers[reader]], least);
    for (size_t reader = 0, extra = seats % loads_.size(); reader < loads_.size() && extra > 0; ++reader) {
      keep(reader, previous[pool_.readers[reader]], least + 1);
      if (loads_[reader] > least) --extra;
    }
    hand_out_rest();
  }

 private:
  using Rank = std::tuple<size_t, size_t, size_t>;  // partitions of this pool, of all pools, and the reader

  Rank rank_of(size_t reader) const {
    return {loads_[reader], targets_[pool_.readers[reader]].size(), reader};
  }
  bool holds(size_t reader, size_t partition) const {
    return std::ranges::count(holders_[partition], reader) > 0;
  }

  void give(size_t reader, size_t partition) {
    holders_[partition].push_back(reader);
    ++loads_[reader];
    targets_[pool_.readers[reader]].push_back(pool_.partitions[partition]);
  }

  void keep(size_t reader, const Slots& previous, size_t most) {
    for (const Slot& slot : previous) {
      if (loads_[reader] == most) return;
      const auto found = std::ranges::lower_bound(pool_.partitions, slot);
      if (found == pool_.partitions.end() || *found != slot) continue;
      const auto partition = static_cast<size_t>(found - pool_.partitions.begin());
      if (holders_[partition].size() < sharing_ && !holds(reader, partition)) give(reader, partition);
    }
  }

  // Where partitions are shared, a reader gets one or two. More readers have only one than can share a
  // partition, so one of them can always take it.
  void hand_out_rest() {
    std::set<Rank> ranks;
    for (size_t reader = 0; reader < loads_.size(); ++reader) ranks.insert(rank_of(reader));
    for (size_t partition = 0; partition < holders_.size(); ++partition) {
      while (holders_[partition].size() < sharing_) {
        const auto next = std::ranges::find_if(
            ranks, [&](const Rank& rank) { return !holds(std::get<2>(rank), partition); });
        TRIBUTARY_ASSERT(next != ranks.end());
        const size_t reader = std::get<2>(*next);
        ranks.erase(next);
        give(reader, partition);
        ranks.insert(rank_of(reader));
      }
    }
  }

  const SharedPool& pool_;
  std::vector<Slots>& targets_;
  const size_t sharing_;                      // readers of each partition
  std::vector<size_t> loads_;                 // by reader
  std::vector<std::vector<size_t>> holders_;  // by partition
};

}  // namespace

std::vector<Slots> assign_simple(std::span<const SharedPool> pools, std::span<const Slots> previous) {
  std::vector<Slots> targets(previous.size());
  for (const SharedPool& pool : pools) PoolAssignor(pool, targets).run(previous);
  for (Slots& target : targets) target = normalized(std::move(target));
  return targets;
}

}  // namespace tributary::group
