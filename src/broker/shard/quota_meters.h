// The meters of this broker's clients. All shards share them, because a quota covers all connections of a
// client. Each meter has a lock of its own, so one client's quota never delays another. Any thread.
#pragma once
#include <map>
#include <memory>
#include <mutex>

#include "tributary/base/metrics.h"
#include "tributary/net/connection.h"
#include "tributary/security/quota_meter.h"
#include "tributary/security/quota_table.h"

namespace tributary::broker {

class SharedMeter {
 public:
  explicit SharedMeter(security::QuotaWindow window) : meter_(window) {}

  // Calls act(security::RateMeter&), which returns a pause.
  template <typename Act>
  int64_t use(Act act) {
    const std::lock_guard lock(mutex_);
    const int64_t pause_ms = act(meter_);
    if (pause_ms > 0) pauses.add(), paused_ms.add(static_cast<uint64_t>(pause_ms));
    return pause_ms;
  }

  Counter pauses, paused_ms;

 private:
  std::mutex mutex_;
  security::RateMeter meter_;
};

// A quota that counts for a client.
struct Quota {
  double per_second = 0;               // bytes, milliseconds of a thread, or connections
  std::shared_ptr<SharedMeter> meter;  // null: there is no quota
};

// What a connection remembers from one request to the next.
struct ClientQuotas final : net::Connection::Note {
  std::shared_ptr<const security::QuotaTable> table;
  std::string client_id;
  security::Principal principal;
  Quota produce, fetch, time;
};

class QuotaMeters {
 public:
  explicit QuotaMeters(const config::Values& values);

  Quota find(const security::QuotaTable& table, security::QuotaKind kind, std::string_view user,
             std::string_view client_id, int64_t now_ms);
  const security::QuotaWindow& window() const { return window_; }
  void report(MetricSink& sink) const;

 private:
  void forget_idle(int64_t now_ms);

  const security::QuotaWindow window_;
  mutable std::mutex mutex_;
  std::map<security::QuotaGroup, std::shared_ptr<SharedMeter>> meters_;
  int64_t swept_ms_ = 0;
};

}  // namespace tributary::broker
