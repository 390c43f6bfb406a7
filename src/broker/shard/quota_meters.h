// The meters of this broker's clients. All shards share them, because a quota covers all connections of a
// client. Each meter has a lock of its own, so one client's quota never delays another. Any thread.
#pragma once
#include <map>
#include <memory>
#include <set>

#include "tributary/base/metrics.h"
#include "tributary/base/mutex.h"
#include "tributary/net/connection.h"
#include "tributary/security/quota_meter.h"
#include "tributary/security/quota_table.h"

namespace tributary::broker {

class SharedMeter {
 public:
  // A kind of quota uses one of them.
  struct Meters {
    security::RateMeter rate;
    security::FairBucket bytes;
  };

  explicit SharedMeter(security::QuotaWindow window)
      : meters_{security::RateMeter(window), security::FairBucket(window)} {}

  // Calls act(Meters&), which returns a pause.
  template <typename Act>
  int64_t use(Act act) {
    const Lock lock(mutex_);
    const int64_t pause_ms = act(meters_);
    if (pause_ms > 0) pauses.add(), paused_ms.add(static_cast<uint64_t>(pause_ms));
    return pause_ms;
  }

  Counter pauses, paused_ms;

 private:
  Mutex mutex_;
  Meters meters_ GUARDED_BY(mutex_);
};

// A quota that counts for a client.
struct Quota {
  double per_second = 0;               // bytes, milliseconds of a thread, or connections
  std::shared_ptr<SharedMeter> meter;  // null: there is no quota
};

// One connection's share of a quota of bytes. On its shard. Pauses are in milliseconds.
class ByteQuota {
 public:
  ByteQuota() = default;
  ByteQuota(const ByteQuota&) = delete;
  ByteQuota& operator=(const ByteQuota&) = delete;
  ~ByteQuota();

  int64_t take(size_t bytes, int64_t now_ms) const;
  int64_t try_take(size_t bytes, int64_t now_ms) const;
  double reserved() const { return share_.reserved; }

  Quota quota;

 private:
  mutable security::FairBucket::Share share_;
};

// What a connection remembers from one request to the next.
struct ClientQuotas final : net::Connection::Note {
  std::shared_ptr<const security::QuotaTable> table;
  std::string client_id;
  security::Principal principal;
  ByteQuota produce, fetch;
  Quota time;
};

// The users as which nodes log in, for replays, the console and the like. A quota that is only a default does
// not count for them. A password's user is in this node's file. Certificates, tickets and tokens may give
// each node another name, so then all super users count.
class OwnUsers {
 public:
  explicit OwnUsers(const config::Values& values);

  std::optional<security::QuotaTable::Match> find_quota(const security::QuotaTable& table,
                                                        security::QuotaKind kind, std::string_view user,
                                                        std::string_view client_id) const;

 private:
  std::set<std::string, std::less<>> names_;
};

class QuotaMeters {
 public:
  explicit QuotaMeters(const config::Values& values);

  Quota find(const security::QuotaTable& table, security::QuotaKind kind, std::string_view user,
             std::string_view client_id, int64_t now_ms);
  const security::QuotaWindow& window() const { return window_; }
  void report(MetricSink& sink) const;

 private:
  void forget_idle(int64_t now_ms) REQUIRES(mutex_);

  const security::QuotaWindow window_;
  const OwnUsers own_users_;
  mutable Mutex mutex_;
  std::map<security::QuotaGroup, std::shared_ptr<SharedMeter>> meters_ GUARDED_BY(mutex_);
  int64_t swept_ms_ GUARDED_BY(mutex_) = 0;
};

}  // namespace tributary::broker
