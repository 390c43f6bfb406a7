// Random states for the tests of the share coordinator, and its rule for batches, offset by offset.
#pragma once
#include <map>

#include "tributary/base/random.h"
#include "tributary/share/coordinator_state.h"

namespace tributary::share::samples {

inline Uuid topic(uint8_t number) {
  Uuid id{};
  id.bytes[15] = number;
  return id;
}

inline int32_t below(Random& random, int32_t bound) {
  return static_cast<int32_t>(random.below(static_cast<uint64_t>(bound)));
}

// They overlap, and have no order.
inline std::vector<StateBatch> any_batches(Random& random) {
  std::vector<StateBatch> batches;
  while (!random.one_in(3)) {
    const Offset first = below(random, 60);
    batches.push_back({first, first + below(random, random.one_in(5) ? 30 : 4),
                       static_cast<RecordState>(below(random, 5)), static_cast<int16_t>(below(random, 3))});
  }
  return batches;
}

inline State any_state(Random& random) {
  return {below(random, 3), below(random, 3), below(random, 30) - 1, below(random, 5) - 1,
          any_batches(random)};
}

inline std::vector<StateBatch> slowly_combined(std::vector<StateBatch> all,
                                               const std::vector<StateBatch>& more, Offset start) {
  all.insert(all.end(), more.begin(), more.end());
  std::map<Offset, std::pair<int16_t, RecordState>> best;
  for (const StateBatch& one : all) {
    for (Offset at = std::max(one.first, start); at <= one.last; ++at)
      best[at] = std::max(best[at], std::pair(one.deliveries, one.state));
  }
  std::vector<StateBatch> out;
  for (const auto& [at, rank] : best) {
    if (!best.contains(at - 1) || best.at(at - 1) != rank) out.push_back({at, at, rank.second, rank.first});
    out.back().last = at;
  }
  return out;
}

}  // namespace tributary::share::samples
