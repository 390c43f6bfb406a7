// Measures what clients use, and computes their pauses (KIP-13, KIP-599). The caller passes in the time.
#pragma once
#include <cstdint>
#include <deque>
#include <optional>

namespace tributary::security {

struct QuotaWindow {
  int64_t samples = 11;
  int64_t sample_ms = 1000;
};

// The amounts of the last samples. A pause is the time after which their sum fits the rate again: 130 kB in a
// window of 10 s, at 10 kB/s, give 3 s.
class RateMeter {
 public:
  explicit RateMeter(QuotaWindow window) : window_(window) {}

  void add(double amount, int64_t now_ms);
  int64_t pause_ms(double per_second, int64_t now_ms) { return pause_after(0, per_second, now_ms); }
  // Adds the amount and returns 0 if it fits the rate. Else returns the pause and adds nothing. An amount
  // that would never fit is added once the caller has waited for it.
  int64_t try_add(double amount, double per_second, int64_t now_ms);
  bool is_idle(int64_t now_ms);

 private:
  struct Sample {
    int64_t start_ms, last_ms;
    double amount;
  };
  int64_t pause_after(double more, double per_second, int64_t now_ms);
  void expire(int64_t now_ms);

  const QuotaWindow window_;
  std::deque<Sample> samples_;
  std::optional<int64_t> waited_at_ms_;  // for an amount above the capacity
};

// A bucket that holds a whole window's worth. One taker may overdraw it.
class TokenBucket {
 public:
  explicit TokenBucket(QuotaWindow window) : window_(window) {}

  void take(double amount, double per_second, int64_t now_ms);
  void give_back(double amount) { used_ -= amount; }
  int64_t pause_ms(double per_second, int64_t now_ms);  // until it is not overdrawn
  bool is_idle(int64_t now_ms) const;

 private:
  void refill(double per_second, int64_t now_ms);

  const QuotaWindow window_;
  double used_ = 0;
  double per_second_ = 0;
  int64_t refilled_ms_ = 0;
};

// A bucket of bytes that several connections share. While it is overdrawn, a connection waits until the debt
// is paid, or only until an equal share of the rate covers its own bytes if that is sooner. So one that needs
// little never waits for the large requests of another, and the others get what it leaves.
class FairBucket {
 public:
  // The part of one connection. It counts from its first bytes until leave().
  struct Share {
    std::optional<int64_t> covered_ms;  // when its share has covered all that it has taken
    double reserved = 0;                // taken, but not used yet
  };

  // As in RateMeter, all samples but one can be used at once.
  explicit FairBucket(QuotaWindow window);

  // Takes bytes that are used already, and returns the pause.
  int64_t take(Share& share, double amount, double per_second, int64_t now_ms);
  // Returns 0 if the bytes may be used now. Else reserves them, and returns the pause after which they may.
  int64_t try_take(Share& share, double amount, double per_second, int64_t now_ms);
  void leave(const Share& share);
  bool is_idle(int64_t now_ms) const { return bucket_.is_idle(now_ms); }

 private:
  const int64_t burst_ms_;
  TokenBucket bucket_;
  int64_t shares_ = 0;
};

}  // namespace tributary::security
