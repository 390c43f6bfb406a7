#include "tributary/security/quota_meter.h"

#include <cmath>

namespace tributary::security {
namespace {

// throttle_time_ms has 32 bits.
int64_t whole_pause(double ms) { return ms > 0 ? std::llround(std::min(ms, double{INT32_MAX})) : 0; }

}  // namespace

void RateMeter::expire(int64_t now_ms) {
  while (!samples_.empty() && now_ms - samples_.front().last_ms >= window_.samples * window_.sample_ms)
    samples_.pop_front();
}

void RateMeter::add(double amount, int64_t now_ms) {
  expire(now_ms);
  if (samples_.empty() || now_ms - samples_.back().start_ms >= window_.sample_ms)
    samples_.push_back({now_ms, now_ms, 0});
  samples_.back().last_ms = std::max(samples_.back().last_ms, now_ms);
  samples_.back().amount += amount;
}

// A window that is not full counts as if it were, so that a new client is not punished for its first request.
int64_t RateMeter::pause_after(double more, double per_second, int64_t now_ms) {
  expire(now_ms);
  double sum = more;
  for (const Sample& sample : samples_) sum += sample.amount;
  int64_t window_ms = samples_.empty() ? 0 : std::max<int64_t>(now_ms - samples_.front().start_ms, 0);
  window_ms += std::max<int64_t>(window_.samples - 1 - window_ms / window_.sample_ms, 0) * window_.sample_ms;
  return whole_pause(sum * 1000 / per_second - static_cast<double>(window_ms));
}

int64_t RateMeter::try_add(double amount, double per_second, int64_t now_ms) {
  const int64_t pause = pause_after(amount, per_second, now_ms);
  if (pause > 0 && !samples_.empty()) return pause;
  if (pause > 0 && !waited_at_ms_) waited_at_ms_ = now_ms + pause;
  if (pause > 0 && now_ms < *waited_at_ms_) return *waited_at_ms_ - now_ms;
  waited_at_ms_.reset();
  if (amount > 0) add(amount, now_ms);
  return 0;
}

bool RateMeter::is_idle(int64_t now_ms) {
  expire(now_ms);
  return samples_.empty();
}

void TokenBucket::refill(double per_second, int64_t now_ms) {
  const auto passed_ms = static_cast<double>(std::max<int64_t>(now_ms - refilled_ms_, 0));
  used_ = std::max(0.0, used_ - per_second * passed_ms / 1000);
  per_second_ = per_second;
  refilled_ms_ = std::max(refilled_ms_, now_ms);
}

void TokenBucket::take(double amount, double per_second, int64_t now_ms) {
  refill(per_second, now_ms);
  used_ += amount;
}

int64_t TokenBucket::pause_ms(double per_second, int64_t now_ms) {
  refill(per_second, now_ms);
  return whole_pause(used_ * 1000 / per_second - static_cast<double>(window_.samples * window_.sample_ms));
}

bool TokenBucket::is_idle(int64_t now_ms) const {
  return used_ <= per_second_ * static_cast<double>(now_ms - refilled_ms_) / 1000;
}

FairBucket::FairBucket(QuotaWindow window)
    : burst_ms_((window.samples - 1) * window.sample_ms), bucket_({window.samples - 1, window.sample_ms}) {}

int64_t FairBucket::take(Share& share, double amount, double per_second, int64_t now_ms) {
  if (amount <= 0) return 0;
  if (!share.covered_ms) ++shares_;
  bucket_.take(amount, per_second, now_ms);
  const int64_t from_ms = std::max(share.covered_ms.value_or(now_ms), now_ms - burst_ms_);
  const double own_ms = std::ceil(amount * static_cast<double>(shares_) * 1000 / per_second);
  const int64_t pause = std::min(bucket_.pause_ms(per_second, now_ms),
                                 whole_pause(static_cast<double>(from_ms - now_ms) + own_ms));
  share.covered_ms = now_ms + pause;
  return pause;
}

int64_t FairBucket::try_take(Share& share, double amount, double per_second, int64_t now_ms) {
  if (const int64_t left_ms = share.covered_ms.value_or(now_ms) - now_ms; left_ms > 0) return left_ms;
  const double lacking = amount - share.reserved;
  if (lacking < 0) bucket_.give_back(-lacking);
  const int64_t pause = take(share, lacking, per_second, now_ms);
  share.reserved = pause > 0 ? amount : 0;
  return pause;
}

void FairBucket::leave(const Share& share) {
  if (share.covered_ms) --shares_;
  bucket_.give_back(share.reserved);
}

}  // namespace tributary::security
