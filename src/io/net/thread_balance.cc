#include "tributary/net/thread_balance.h"

#include <algorithm>

#include "tributary/base/backoff.h"

namespace tributary::net {

namespace {

using namespace std::chrono_literals;

// With shorter turns, two threads would spend most of what they gain on waking each other.
constexpr auto kTurnWorthSharing = 300us;
// With longer turns requests queue up. Then the broker competes for CPUs, even if none is idle.
constexpr auto kOverloadedTurn = 2ms;
// With less, the new thread would take the CPU from others, such as clients on the same machine.
constexpr double kIdleWorthTaking = 0.75;

bool needs_help(const ThreadLoad& thread, double idle_cpus) {
  if (thread.shards < 2 || !thread.is_busy()) return false;
  return thread.turn >= kOverloadedTurn ||
         (thread.turn >= kTurnWorthSharing && idle_cpus >= kIdleWorthTaking);
}

// A thread gives away half of its shards. So a hot shard is alone after a few periods, and the threads of the
// others are joined again.
std::vector<ShardMove> splits(std::span<const ThreadLoad> threads, const std::vector<bool>& needed_help,
                              double idle_cpus) {
  std::vector<ShardMove> moves;
  size_t unused = 0;
  for (size_t from = 0; from < threads.size(); ++from) {
    if (!needed_help[from] || !needs_help(threads[from], idle_cpus)) continue;
    while (unused < threads.size() && threads[unused].shards > 0) ++unused;
    if (unused == threads.size()) break;
    moves.push_back({from, unused++, threads[from].shards / 2});
    idle_cpus -= 1;
  }
  return moves;
}

// Joins the two threads with the least to do, if one can do it all. It needs less than their sum.
std::optional<ShardMove> possible_join(std::span<const ThreadLoad> threads) {
  std::vector<size_t> calm;
  for (size_t i = 0; i < threads.size(); ++i) {
    if (threads[i].shards > 0 && !threads[i].is_busy()) calm.push_back(i);
  }
  std::ranges::sort(calm, {}, [&](size_t i) { return threads[i].busy; });
  if (calm.size() < 2 || threads[calm[0]].busy + threads[calm[1]].busy >= 1) return std::nullopt;
  const auto [to, from] = std::minmax(calm[0], calm[1]);
  return ShardMove{from, to, threads[from].shards};
}

}  // namespace

// A split soon after a join doubles the calm that a join needs, so that a load at the edge seldom moves
// shards.
ThreadLoad load_of(size_t shards, std::chrono::nanoseconds used, uint64_t turns,
                   std::chrono::nanoseconds period) {
  used = std::max(used, std::chrono::nanoseconds::zero());
  return {shards, std::chrono::duration<double>(used) / period, used / std::max<uint64_t>(turns, 1)};
}

std::vector<ShardMove> ThreadBalance::review(std::span<const ThreadLoad> threads,
                                             std::optional<double> idle_cpus,
                                             std::chrono::nanoseconds period) {
  since_join_ += period;
  needed_help_.resize(threads.size());
  auto moves = splits(threads, needed_help_, idle_cpus.value_or(0));
  for (size_t i = 0; i < threads.size(); ++i) needed_help_[i] = needs_help(threads[i], idle_cpus.value_or(0));
  if (!moves.empty()) {
    if (just_joined_)
      needed_calm_ =
          since_join_ < kSoon ? next_pause(needed_calm_, kShortestCalm, kLongestCalm) : kShortestCalm;
    just_joined_ = false;
    calm_for_ = {};
    return moves;
  }
  const auto join = possible_join(threads);
  calm_for_ = join ? calm_for_ + period : std::chrono::nanoseconds{};
  if (calm_for_ < needed_calm_) return {};
  just_joined_ = true;
  since_join_ = {};
  return {*join};
}

std::vector<ShardMove> random_move(std::span<const ThreadLoad> threads, Random& random) {
  const size_t from = random.below(threads.size()), to = random.below(threads.size());
  if (from == to || threads[from].shards == 0) return {};
  return {{from, to, 1 + random.below(threads[from].shards)}};
}

}  // namespace tributary::net
