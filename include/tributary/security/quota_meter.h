// Measures what clients use, and computes their pauses as Kafka does (KIP-13, KIP-599). The caller passes in
// the time.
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
  // The most that fits into an empty window.
  double capacity(double per_second) const;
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
  int64_t pause_ms(double per_second, int64_t now_ms);  // until it is not overdrawn
  bool is_idle(int64_t now_ms) const;

 private:
  void refill(double per_second, int64_t now_ms);

  const QuotaWindow window_;
  double used_ = 0;
  double per_second_ = 0;
  int64_t refilled_ms_ = 0;
};

}  // namespace tributary::security
