// The clients that report their metrics to one broker: whether a request is in time, and what each has pushed
// last. A client is forgotten after three of its intervals, or a minute if that is longer. Every call first
// does that, so no timer is needed. One thread at a time.
#pragma once
#include <memory>
#include <set>

#include "tributary/telemetry/otlp.h"
#include "tributary/wire/error_code.h"
#include "tributary/wire/messages/push_telemetry.h"

namespace tributary::telemetry {

// Immutable once it is stored. All texts are plain.
struct ClientReport {
  Uuid instance;
  std::string client_id = {}, principal = {}, host = {}, software = {}, group = {};
  int64_t pushed_ms = 0;
  Series series = {};  // increases are added up, so a point is a gauge or a total
};
using ReportPtr = std::shared_ptr<const ClientReport>;

class Clients {
 public:
  struct Limits {
    size_t push_bytes = 1 << 20;
    size_t series = 50'000;   // of all clients together
    size_t clients = 16'384;  // one more takes the place of the one that would be forgotten next
  };
  struct Dropped {
    uint64_t clients = 0, series = 0, unwanted = 0;
  };

  explicit Clients(const Limits& limits) : limits_(limits) {}

  // These return the error of the response.
  wire::ErrorCode admit_question(const Uuid& instance, const Demand& demand, int64_t now_ms);
  wire::ErrorCode admit_push(const wire::PushTelemetryRequest& request, const Demand& demand, int64_t now_ms);
  // Replaces the client's report by `report` with the pushed series. Follows admit_push().
  void store(ClientReport report, Pushed pushed);

  std::vector<ReportPtr> reports(int64_t now_ms);  // of the clients that have series
  size_t size() const { return clients_.size(); }
  size_t series() const { return series_; }
  const Dropped& dropped() const { return dropped_; }

 private:
  // It begins anew when the demand changes.
  struct Pace {
    int32_t demand_id = 0;
    int64_t next_question_ms = INT64_MIN, next_push_ms = INT64_MIN;
    bool must_ask = false;  // its last push was refused for a reason that a question mends
    bool has_terminated = false;
  };
  struct Client {
    Pace pace;
    int64_t deadline_ms = 0;
    ReportPtr report;
  };

  Pace& meet(const Uuid& instance, const Demand& demand, int64_t lifetime_ms, int64_t now_ms);
  wire::ErrorCode check_push(Pace& pace, const wire::PushTelemetryRequest& request, const Demand& demand,
                             int64_t now_ms) const;
  void expire(int64_t now_ms);
  void forget_next();
  ReportPtr take_report(Client& client);

  const Limits limits_;
  std::map<Uuid, Client> clients_;
  std::set<std::pair<int64_t, Uuid>> deadlines_;
  size_t series_ = 0;
  Dropped dropped_;
};

}  // namespace tributary::telemetry
