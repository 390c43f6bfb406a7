#include "tributary/telemetry/clients.h"

#include <algorithm>
#include <cmath>

#include "tributary/base/assert.h"
#include "tributary/wire/compression.h"

namespace tributary::telemetry {
namespace {

using wire::ErrorCode;

constexpr int64_t kLeastLifetimeMs = 60'000;

int64_t lifetime_of(const Demand& demand) {
  return std::max(kLeastLifetimeMs, int64_t{3} * demand.interval_ms);
}

void add_up(Series& next, const Series& before) {
  for (auto& [key, point] : next) {
    if (point.kind != Point::Kind::kIncrease) continue;
    point.kind = Point::Kind::kTotal;
    point.is_added_up = true;
    const auto earlier = before.find(key);
    if (earlier != before.end() && std::isfinite(point.value + earlier->second.value))
      point.value += earlier->second.value;
  }
  // Some clients leave a counter out while it does not change.
  for (const auto& [key, point] : before) {
    if (point.is_added_up) next.try_emplace(key, point);
  }
}

}  // namespace

ErrorCode Clients::admit_question(const Uuid& instance, const Demand& demand, int64_t now_ms) {
  Pace& pace = meet(instance, demand, lifetime_of(demand), now_ms);
  if (now_ms < pace.next_question_ms)
    return std::exchange(pace.must_ask, false) ? ErrorCode::kNone : ErrorCode::kThrottlingQuotaExceeded;
  pace.must_ask = false;
  pace.next_question_ms = now_ms + demand.interval_ms;
  pace.next_push_ms = now_ms;  // the first one may come at once
  return ErrorCode::kNone;
}

ErrorCode Clients::admit_push(const wire::PushTelemetryRequest& request, const Demand& demand,
                              int64_t now_ms) {
  const Uuid& instance = request.client_instance_id;
  if (instance.is_zero() || instance == kMetadataTopicId) return ErrorCode::kInvalidRequest;  // reserved ids
  Pace& pace = meet(instance, demand, request.terminating ? kLeastLifetimeMs : lifetime_of(demand), now_ms);
  const ErrorCode error = check_push(pace, request, demand, now_ms);
  pace.must_ask =
      error == ErrorCode::kUnknownSubscriptionId || error == ErrorCode::kUnsupportedCompressionType;
  pace.has_terminated = request.terminating;
  return error;
}

// A push that comes in time uses up the interval, even if it is refused for another reason.
ErrorCode Clients::check_push(Pace& pace, const wire::PushTelemetryRequest& request, const Demand& demand,
                              int64_t now_ms) const {
  if (pace.has_terminated) return ErrorCode::kInvalidRequest;
  if (now_ms >= pace.next_push_ms) {
    pace.next_push_ms = pace.next_question_ms = now_ms + demand.interval_ms;
  } else if (!request.terminating) {
    return ErrorCode::kThrottlingQuotaExceeded;
  }
  if (request.subscription_id != demand.id) return ErrorCode::kUnknownSubscriptionId;
  if (request.compression_type < 0 || request.compression_type > static_cast<int8_t>(wire::Codec::kZstd))
    return ErrorCode::kUnsupportedCompressionType;
  return request.metrics.size() > limits_.push_bytes ? ErrorCode::kTelemetryTooLarge : ErrorCode::kNone;
}

// At the limit, a client keeps as many series as it had, so newcomers displace nobody.
void Clients::store(ClientReport report, Pushed pushed) {
  const auto found = clients_.find(report.instance);
  if (found == clients_.end()) return;  // it was displaced meanwhile
  const ReportPtr before = take_report(found->second);
  dropped_.unwanted += pushed.unwanted;
  dropped_.series += pushed.too_many;
  static const Series kNone;
  add_up(pushed.series, before ? before->series : kNone);
  dropped_.series += keep_coarsest(pushed.series, std::min(kMostSeriesOfClient, limits_.series - series_));
  if (pushed.series.empty()) return;
  series_ += pushed.series.size();
  report.group = std::move(pushed.group);
  if (report.group.empty() && before) report.group = before->group;
  report.series = std::move(pushed.series);
  found->second.report = std::make_shared<const ClientReport>(std::move(report));
}

std::vector<ReportPtr> Clients::reports(int64_t now_ms) {
  expire(now_ms);
  std::vector<ReportPtr> all;
  for (const auto& [instance, client] : clients_) {
    if (client.report) all.push_back(client.report);
  }
  return all;
}

Clients::Pace& Clients::meet(const Uuid& instance, const Demand& demand, int64_t lifetime_ms,
                             int64_t now_ms) {
  expire(now_ms);
  if (clients_.size() >= limits_.clients && !clients_.contains(instance)) {
    forget_next();
    ++dropped_.clients;
  }
  Client& client = clients_[instance];
  deadlines_.erase({client.deadline_ms, instance});
  client.deadline_ms = now_ms + lifetime_ms;
  deadlines_.emplace(client.deadline_ms, instance);
  TRIBUTARY_ASSERT(deadlines_.size() == clients_.size());
  const bool is_new_demand = client.pace.demand_id != demand.id;
  if (is_new_demand) client.pace = {demand.id};
  // Otherwise a client that only asks would keep its last values alive.
  if (client.report && (is_new_demand || client.report->pushed_ms + lifetime_of(demand) <= now_ms))
    take_report(client);
  return client.pace;
}

void Clients::expire(int64_t now_ms) {
  while (!deadlines_.empty() && deadlines_.begin()->first <= now_ms) forget_next();
}

void Clients::forget_next() {
  const auto gone = clients_.extract(deadlines_.begin()->second);
  TRIBUTARY_ASSERT(!gone.empty());
  deadlines_.erase(deadlines_.begin());
  take_report(gone.mapped());
}

ReportPtr Clients::take_report(Client& client) {
  if (client.report) series_ -= client.report->series.size();
  return std::exchange(client.report, nullptr);
}

}  // namespace tributary::telemetry
