// Fetch sessions (KIP-227) keep the partitions that a client fetches between its requests. So a request names
// only what has changed, and a response has only what is new. All shards share the cache, which is limited. A
// session is used by one request at a time.
#pragma once
#include <array>
#include <atomic>
#include <map>
#include <memory>
#include <unordered_map>

#include "tributary/base/metrics.h"
#include "tributary/base/mutex.h"
#include "tributary/base/random.h"
#include "tributary/replica/fetch_watch.h"
#include "tributary/wire/error_code.h"

namespace tributary::broker {

class FetchFilter;

// The cost of filtering fetches. Any thread may add to it.
struct FilterProbe {
  Counter scanned_bytes;
  Counter kept_bytes;
  Counter busy_ns;
};

enum class SessionOwner { kClient, kFollower };

class FetchSession {
 public:
  FetchSession(int32_t id, SessionOwner owner, bool by_id, std::shared_ptr<std::atomic<size_t>> total)
      : id_(id), owner_(owner), by_id_(by_id), total_(std::move(total)) {}
  ~FetchSession() { total_->fetch_sub(counted_); }
  FetchSession(const FetchSession&) = delete;
  FetchSession& operator=(const FetchSession&) = delete;
  int32_t id() const { return id_; }
  int32_t epoch() const { return epoch_; }
  bool by_id() const { return by_id_; }
  void advance_epoch() { epoch_ = epoch_ == INT32_MAX ? 1 : epoch_ + 1; }

  // What the session fetches, by the shard that owns the partitions. Each watch is used and destroyed only
  // there. For the request that uses the session.
  std::map<size_t, std::shared_ptr<replica::FetchWatch>> watches;
  size_t wanted_bytes = 0;                    // of all partitions, at the last fetch
  std::shared_ptr<const FetchFilter> filter;  // of the last fetch

 private:
  friend class FetchSessionCache;

  const int32_t id_;
  const SessionOwner owner_;
  const bool by_id_;
  int32_t epoch_ = 1;  // the next one expected
  int64_t last_used_ms_ = 0;
  bool in_use_ = false;
  // The number of partitions in all sessions, and this session's part of it.
  std::shared_ptr<std::atomic<size_t>> total_;
  size_t counted_ = 0;
};

class FetchSessionCache {
 public:
  // `max_partitions` limits all sessions together.
  FetchSessionCache(size_t slots, size_t max_partitions, int64_t eviction_ms, uint64_t seed);

  // Returns null if no slot is free and no session can be evicted. The request is then served without a
  // session. A follower can take the slot of any client, because the whole cluster waits for followers.
  std::shared_ptr<FetchSession> create(SessionOwner owner, bool by_id, int64_t now_ms);
  // If the session does not match, the error is FETCH_SESSION_ID_NOT_FOUND, INVALID_FETCH_SESSION_EPOCH or
  // FETCH_SESSION_TOPIC_ID_ERROR.
  struct Found {
    std::shared_ptr<FetchSession> session;
    wire::ErrorCode error = wire::ErrorCode::kNone;
  };
  Found take(int32_t id, int32_t epoch, bool by_id, int64_t now_ms);
  void give_back(FetchSession& session);
  // Returns false if the sessions would have too many partitions with this number in this one. It must then
  // be closed.
  bool has_room(FetchSession& session, size_t partitions) const;
  void close(int32_t id);

  size_t size() const;
  const Counter& evictions() const { return evictions_; }
  FilterProbe& filters() { return filters_; }

 private:
  // Sessions are only looked up by id. The stripes prevent shards from waiting for each other.
  static constexpr size_t kStripes = 16;
  struct Stripe {
    mutable Mutex mutex;
    std::unordered_map<int32_t, std::shared_ptr<FetchSession>> sessions GUARDED_BY(mutex);
    Random random GUARDED_BY(mutex){0};
  };
  Stripe& stripe_of(int32_t id) { return stripes_[static_cast<size_t>(id) % kStripes]; }
  static bool evict_one(Stripe& stripe, SessionOwner wanted_by, int64_t unused_since_ms)
      REQUIRES(stripe.mutex);

  const size_t slots_per_stripe_;
  const size_t max_partitions_;
  std::shared_ptr<std::atomic<size_t>> partitions_ = std::make_shared<std::atomic<size_t>>(0);
  const int64_t eviction_ms_;
  std::array<Stripe, kStripes> stripes_;
  std::atomic<size_t> next_stripe_{0};
  Counter evictions_;
  FilterProbe filters_;
};

}  // namespace tributary::broker
