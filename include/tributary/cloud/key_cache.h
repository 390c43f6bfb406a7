// The keys or the token that a client uses, kept until shortly before they expire. Any thread.
#pragma once
#include <functional>
#include <optional>

#include "tributary/base/mutex.h"
#include "tributary/cloud/api.h"

namespace tributary::cloud {

// `Keys` has a member `std::optional<Time> expires_at`.
template <typename Keys>
class KeyCache {
 public:
  explicit KeyCache(std::function<Result<Keys>()> source) : source_(std::move(source)) {}

  Result<Keys> get(Time now) {
    // Roles get their next keys five minutes before the old ones expire.
    constexpr std::chrono::minutes kRenewal{2};
    constexpr std::chrono::seconds kPause{5};
    const Lock lock(mutex_);
    if (keys_ && (!keys_->expires_at || now + kRenewal < *keys_->expires_at)) return *keys_;
    if (now >= retry_at_) {
      auto renewed = source_();
      if (renewed) return *(keys_ = std::move(*renewed));
      fault_ = std::move(renewed.error());
      retry_at_ = now + kPause;
    }
    if (keys_ && now < *keys_->expires_at) return *keys_;
    return tl::unexpected(fault_);
  }

  // The store has refused the keys: the next get() asks the source.
  void forget() {
    const Lock lock(mutex_);
    keys_.reset();
    retry_at_ = {};
  }

 private:
  const std::function<Result<Keys>()> source_;
  Mutex mutex_;
  std::optional<Keys> keys_ GUARDED_BY(mutex_);
  Error fault_ GUARDED_BY(mutex_);    // why there are no new keys
  Time retry_at_ GUARDED_BY(mutex_);  // the source is not asked again before
};

}  // namespace tributary::cloud
