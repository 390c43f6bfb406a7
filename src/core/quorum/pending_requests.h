// The requests that a node must send to other voters in its role, for example to ask for votes or to announce
// an epoch. Each voter gets one at a time, and a failed one is sent again later. Reads no clock.
#pragma once
#include <algorithm>
#include <vector>

#include "tributary/base/backoff.h"
#include "voter_history.h"

namespace tributary::quorum {

class PendingRequests {
 public:
  enum class Answer { kNone, kYes, kConsent /* counts if nobody disagrees */, kNo };
  struct Entry {
    VoterKey to;
    int64_t due = 0;
    int failures = 0;
    bool awaiting = false;
    Answer answer = Answer::kNone;  // ends the request
  };

  void clear() { pending_.clear(); }
  void add(const VoterKey& to, int64_t due) { pending_.push_back({.to = to, .due = due}); }
  // Drops requests to voters that are not in `to`, and adds requests to those that have none.
  void retarget(const std::vector<VoterKey>& to, int64_t due) {
    std::erase_if(pending_, [&](const Entry& one) { return std::ranges::find(to, one.to) == to.end(); });
    for (const VoterKey& key : to) {
      if (find(key) == nullptr) add(key, due);
    }
  }

  Entry* find(const VoterKey& to) {
    const auto at = std::ranges::find(pending_, to, &Entry::to);
    return at == pending_.end() ? nullptr : &*at;
  }
  Entry* next_due(int64_t now_ms) {
    const auto at =
        std::ranges::find_if(pending_, [&](const Entry& one) { return is_open(one) && one.due <= now_ms; });
    return at == pending_.end() ? nullptr : &*at;
  }
  int64_t wake_time() const {
    int64_t first = INT64_MAX;
    for (const Entry& one : pending_) {
      if (is_open(one)) first = std::min(first, one.due);
    }
    return first;
  }
  size_t count(Answer answer) const {
    return static_cast<size_t>(std::ranges::count(pending_, answer, &Entry::answer));
  }
  const std::vector<Entry>& all() const { return pending_; }

  // The n-th failure in a row delays the request by `backoff_ms` times 2^n, up to a limit.
  static void failed(Entry& one, int64_t now_ms, int64_t backoff_ms) {
    one.awaiting = false;
    one.due = now_ms + doubled(backoff_ms, one.failures++, 5);
  }

 private:
  static bool is_open(const Entry& one) { return !one.awaiting && one.answer == Answer::kNone; }

  std::vector<Entry> pending_;
};

}  // namespace tributary::quorum
