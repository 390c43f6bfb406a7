// What the parts of txn_sim share: time, bad luck, a network, and the counts of rare events.
#pragma once
#include "sim/branch_counts.h"
#include "sim/sim_world.h"
#include "tributary/txn/coordinator.h"

namespace tributary::sim {

using wire::ErrorCode;

enum class TxnSeen : size_t {
  kCommittedBy0,
  kCommittedBy1,
  kCommittedBy2,
  kAborted,
  kCommittedUnanswered,
  kZombieCommits,
  kTimeouts,
  kExpiredIds,
  kNewProducerIds,
  kLateRequests,
  kDeposedAnswers,
  kFailedButKept,
  kMovesWhilePrepared,
  kMarkerRetries,
  kLateMarkers,
  kFencedMarkers,
  kMarkersForDeleted,
  kRepeatedBatches,
  kRefusedIds,
  kUnstableOffsets,
  kExposed,
  kExposedAndTorn,
  kCount
};
std::span<const std::string_view> branch_names(TxnSeen);
inline uint64_t seeds_for(TxnSeen) { return 300; }
using TxnCounts = BranchCounts<TxnSeen>;

struct Answer {
  ErrorCode error = ErrorCode::kNone;
  txn::Producer producer = {};
  bool is_from_deposed = false;  // another coordinator had taken over; only the checks may look at this
};
using Respond = std::function<void(const Answer&)>;

class TxnWorld : public SimWorld {
 public:
  // `is_late`: the sender does not wait for this request any more.
  using Serve = std::function<void(bool is_late, const Respond&)>;

  TxnWorld(uint64_t seed, int trace, TxnCounts& all) : SimWorld(seed, trace), counts(all) {}

  int64_t between(int64_t least, int64_t most);
  // True once in `usual` times, or less often in a calm world. Never while it heals.
  bool unlucky(uint64_t usual) { return !healing && random.one_in(usual * calm_); }
  int64_t delay() { return healing ? 1 : between(1, unlucky(15) ? 80 : 3); }
  int64_t tick() { return ++ticks_; }  // orders events within a millisecond
  std::unique_ptr<coordinator::Timer> timer(std::chrono::milliseconds wait, Event action);
  // The request is served never, once or twice. `done` is called once.
  void call(const Serve& serve, Respond done);

  template <typename... Values>
  void note(fmt::format_string<Values...> format, Values&&... values) const {
    if (trace_level > 0) trace(fmt::format(format, std::forward<Values>(values)...));
  }

  TxnCounts& counts;
  int16_t level = static_cast<int16_t>(std::min<int64_t>(between(0, 3), 2));  // transaction.version

 private:
  const uint64_t calm_ = uint64_t{1} << random.below(3);
  const bool has_late_requests_ = !random.one_in(3);
  int64_t ticks_ = 0;
};

}  // namespace tributary::sim
