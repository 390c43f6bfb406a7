#include "replica_progress.h"

#include <algorithm>

namespace tributary::quorum {
namespace {

constexpr int64_t kHourMs = 3'600'000;
constexpr int64_t kForgetMs = 300'000;  // Kafka forgets observers after the same time

// The largest value that a majority reaches.
template <typename Number>
Number majority_value(std::vector<Number> values) {
  const auto middle = values.begin() + static_cast<ptrdiff_t>(values.size() / 2);
  std::ranges::nth_element(values, middle, std::greater<>());
  return *middle;
}

}  // namespace

const ReplicaProgress::Entry* ReplicaProgress::find(const VoterKey& key) const {
  const auto at = std::ranges::find(entries_, key, &Entry::key);
  return at == entries_.end() ? nullptr : &*at;
}

ReplicaProgress::Entry& ReplicaProgress::entry(const VoterKey& key) {
  const auto at = std::ranges::find(entries_, key, &Entry::key);
  return at != entries_.end() ? *at : entries_.emplace_back(Entry{.key = key});
}

void ReplicaProgress::forget_observers(const std::vector<Voter>& voters, int64_t now_ms) {
  std::erase_if(entries_, [&](const Entry& known) {
    return now_ms - known.contact_ms > kForgetMs &&
           std::ranges::find(voters, known.key, key_of) == voters.end();
  });
}

void ReplicaProgress::heard(const VoterKey& replica, int64_t allowance_ms, Moment now) {
  Entry& one = entry(replica);
  one.contact_ms = now.monotonic_ms;
  one.allowance_ms = allowance_ms;
  one.heard_ms = one.answered_ms + allowance_ms;
}

void ReplicaProgress::answered(const VoterKey& replica, int64_t now_ms) {
  const auto at = std::ranges::find(entries_, replica, &Entry::key);
  if (at != entries_.end()) at->answered_ms = now_ms;
}

int64_t ReplicaProgress::majority_heard(const std::vector<Voter>& voters, int64_t now_ms) const {
  std::vector<int64_t> times;
  times.reserve(voters.size());
  for (const Voter& voter : voters) {
    const Entry* known = find(key_of(voter));
    times.push_back(key_of(voter) == self_ ? now_ms : known != nullptr ? known->heard_ms : kNever);
  }
  return majority_value(std::move(times));
}

void ReplicaProgress::fetched(const VoterKey& replica, Offset end, Offset leader_end, Moment now) {
  Entry& one = entry(replica);
  // If a replica now has what the leader had at its last fetch, it was caught up at that time.
  if (end >= leader_end) {
    one.caught_up = now;
  } else if (one.fetched && end >= one.leader_end) {
    one.caught_up = one.fetched;
  }
  one.end = end;
  one.leader_end = leader_end;
  one.contact_ms = now.monotonic_ms;
  one.fetched = now;
}

Offset ReplicaProgress::end_of(const VoterKey& key, Offset synced) const {
  if (key == self_) return synced;
  const Entry* known = find(key);
  return known != nullptr ? known->end : -1;
}

Offset ReplicaProgress::majority_end(const std::vector<Voter>& voters, Offset synced) const {
  std::vector<Offset> ends;
  ends.reserve(voters.size());
  for (const Voter& voter : voters) ends.push_back(end_of(key_of(voter), synced));
  return majority_value(std::move(ends));
}

int64_t ReplicaProgress::majority_contact(const std::vector<Voter>& voters, int64_t now_ms) const {
  std::vector<int64_t> times;
  times.reserve(voters.size());
  for (const Voter& voter : voters) {
    const Entry* known = find(key_of(voter));
    const int64_t since = known != nullptr ? known->contact_ms + known->allowance_ms : begin_ms_;
    times.push_back(key_of(voter) == self_ ? now_ms : std::max(since, begin_ms_));
  }
  return majority_value(std::move(times));
}

bool ReplicaProgress::is_caught_up(const VoterKey& replica, int64_t since_ms, int64_t now_ms) const {
  const Entry* known = find(replica);
  return known != nullptr && known->fetched && known->fetched->monotonic_ms >= since_ms && known->caught_up &&
         now_ms - known->caught_up->monotonic_ms <= kHourMs;
}

std::vector<VoterKey> ReplicaProgress::successors(const std::vector<Voter>& voters) const {
  std::vector<VoterKey> keys;
  for (const Voter& voter : voters) {
    if (key_of(voter) != self_) keys.push_back(key_of(voter));
  }
  std::ranges::sort(keys, std::greater<>(), [this](const VoterKey& key) { return end_of(key, -1); });
  return keys;
}

void ReplicaProgress::describe(const std::vector<Voter>& voters, TimestampMs now, Offset own_end,
                               QuorumFacts& out) const {
  const auto facts = [](const Entry& one) {
    return ReplicaFacts{one.key.id, one.key.directory_id, one.end,
                        one.fetched ? one.fetched->wall_ms : kNoTimestamp,
                        one.caught_up ? one.caught_up->wall_ms : kNoTimestamp};
  };
  const auto is_voter = [&](const VoterKey& key) {
    return std::ranges::find(voters, key, key_of) != voters.end();
  };
  for (const Voter& voter : voters) {
    const VoterKey key = key_of(voter);
    const Entry* known = find(key);
    if (key == self_) {
      out.voters.push_back({key.id, key.directory_id, own_end, now, now});
    } else {
      out.voters.push_back(facts(known != nullptr ? *known : Entry{.key = key}));
    }
  }
  for (const Entry& one : entries_) {
    if (!is_voter(one.key)) out.observers.push_back(facts(one));
  }
}

}  // namespace tributary::quorum
