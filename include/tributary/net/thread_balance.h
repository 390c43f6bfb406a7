// Decides how many threads run the shards. A hand-over between two threads wakes one of them, which costs as
// much as a small request. So shards share a thread until it is busy, and return when the load has gone.
// It has no IO: it is given the load of each period.
#pragma once
#include <chrono>
#include <optional>
#include <span>
#include <vector>

#include "tributary/base/random.h"

namespace tributary::net {

struct ThreadLoad {
  size_t shards = 0;
  double busy = 0;                  // 1: it has never waited for events
  std::chrono::nanoseconds turn{};  // on average

  bool is_busy() const { return busy >= 0.8; }
};

// `used` is the difference between two readings of a thread's busy time. It is negative if the reader was
// interrupted between its look at the clock and its look at the thread.
ThreadLoad load_of(size_t shards, std::chrono::nanoseconds used, uint64_t turns,
                   std::chrono::nanoseconds period);

struct ShardMove {
  size_t from;
  size_t to;
  size_t shards;
  bool operator==(const ShardMove&) const = default;
};

class ThreadBalance {
 public:
  static constexpr std::chrono::milliseconds kPeriod{100};

  // `idle_cpus` is what the machine had left in the period, if that is known. No thread is in two moves.
  std::vector<ShardMove> review(std::span<const ThreadLoad> threads, std::optional<double> idle_cpus,
                                std::chrono::nanoseconds period);

 private:
  static constexpr std::chrono::seconds kShortestCalm{1}, kLongestCalm{64}, kSoon{5};

  std::vector<bool> needed_help_;  // in the last period; a single one may have had a pause of the machine
  std::chrono::nanoseconds calm_for_{};                   // two threads have had little to do
  std::chrono::nanoseconds needed_calm_ = kShortestCalm;  // they are joined after this time
  std::chrono::nanoseconds since_join_{};
  bool just_joined_ = false;  // the last move was a join
};

// For tests: any move of one or more shards.
std::vector<ShardMove> random_move(std::span<const ThreadLoad> threads, Random& random);

}  // namespace tributary::net
