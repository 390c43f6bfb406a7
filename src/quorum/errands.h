// The requests that a node must send to other voters in its role, for example to ask for votes or to announce
// an epoch. Each voter gets one at a time, and a failed one is sent again later. Reads no clock.
#pragma once
#include <algorithm>
#include <vector>

#include "voter_history.h"

namespace tributary::quorum {

class Errands {
 public:
  enum class Answer { kNone, kYes, kConsent /* counts if nobody disagrees */, kNo };
  struct Errand {
    VoterKey to;
    int64_t due = 0;
    int failures = 0;
    bool awaiting = false;
    Answer answer = Answer::kNone;  // ends the errand
  };

  void clear() { errands_.clear(); }
  void add(const VoterKey& to, int64_t due) { errands_.push_back({.to = to, .due = due}); }
  // Drops errands to voters that are not in `to`, and adds errands to those that have none.
  void retarget(const std::vector<VoterKey>& to, int64_t due) {
    std::erase_if(errands_, [&](const Errand& one) { return std::ranges::find(to, one.to) == to.end(); });
    for (const VoterKey& key : to) {
      if (find(key) == nullptr) add(key, due);
    }
  }

  Errand* find(const VoterKey& to) {
    const auto at = std::ranges::find(errands_, to, &Errand::to);
    return at == errands_.end() ? nullptr : &*at;
  }
  Errand* next_due(int64_t now_ms) {
    const auto at =
        std::ranges::find_if(errands_, [&](const Errand& one) { return is_open(one) && one.due <= now_ms; });
    return at == errands_.end() ? nullptr : &*at;
  }
  int64_t wake_time() const {
    int64_t first = INT64_MAX;
    for (const Errand& one : errands_) {
      if (is_open(one)) first = std::min(first, one.due);
    }
    return first;
  }
  size_t count(Answer answer) const {
    return static_cast<size_t>(std::ranges::count(errands_, answer, &Errand::answer));
  }
  const std::vector<Errand>& all() const { return errands_; }

  // The n-th failure in a row delays the errand by `backoff_ms` times 2^n, up to a limit.
  static void failed(Errand& one, int64_t now_ms, int64_t backoff_ms) {
    one.awaiting = false;
    one.due = now_ms + (backoff_ms << std::min(one.failures++, 5));
  }

 private:
  static bool is_open(const Errand& one) { return !one.awaiting && one.answer == Answer::kNone; }

  std::vector<Errand> errands_;
};

}  // namespace tributary::quorum
