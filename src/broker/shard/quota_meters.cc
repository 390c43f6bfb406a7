#include "shard/quota_meters.h"

namespace tributary::broker {
namespace {

using security::QuotaKind;

// Clients choose their ids. Beyond this many meters, newcomers share one.
constexpr size_t kMostMeters = 100'000;
constexpr size_t kLongestMeterName = 200;
constexpr size_t kMetersBeforeSweep = 1000;
constexpr int64_t kSweepPauseMs = 10'000;
constexpr size_t kMostReportedMeters = 1000;
constexpr double kMillisecondsPerPercent = 10;  // in each second

void shorten(std::optional<std::string>& name) {
  if (name && name->size() > kLongestMeterName)
    name = fmt::format("{}...{:x}", name->substr(0, kLongestMeterName), std::hash<std::string>{}(*name));
}

// Prometheus refuses a page with a label that is not UTF-8.
std::string as_label(const std::optional<std::string>& name) {
  const std::string quoted = fmt::format("{:?}", name.value_or(""));
  return quoted.substr(1, quoted.size() - 2);
}

}  // namespace

QuotaMeters::QuotaMeters(const config::Values& values)
    : window_{values.get_long("quota.window.num"), values.get_long("quota.window.size.seconds") * 1000} {}

Quota QuotaMeters::find(const security::QuotaTable& table, QuotaKind kind, std::string_view user,
                        std::string_view client_id, int64_t now_ms) {
  auto match = table.find(kind, user, client_id);
  if (!match) return {};
  security::QuotaGroup& group = match->group;
  shorten(group.user);
  shorten(group.client_id);
  const std::lock_guard lock(mutex_);
  if (meters_.size() >= kMetersBeforeSweep && now_ms - swept_ms_ >= kSweepPauseMs) forget_idle(now_ms);
  if (meters_.size() >= kMostMeters && !meters_.contains(group))
    (group.client_id ? group.client_id : group.user).reset();
  auto& meter = meters_[group];
  if (!meter) meter = std::make_shared<SharedMeter>(window_);
  return {kind == QuotaKind::kRequestTime ? match->value * kMillisecondsPerPercent : match->value, meter};
}

void QuotaMeters::forget_idle(int64_t now_ms) {
  swept_ms_ = now_ms;
  std::erase_if(meters_, [&](const auto& entry) {
    bool is_idle = false;
    if (entry.second.use_count() == 1)
      entry.second->use([&](auto& meter) { return is_idle = meter.is_idle(now_ms), 0; });
    return is_idle;
  });
}

void QuotaMeters::report(MetricSink& sink) const {
  std::vector<std::pair<security::QuotaGroup, std::shared_ptr<const SharedMeter>>> paused;
  {
    const std::lock_guard lock(mutex_);
    for (auto at = meters_.begin(); at != meters_.end() && paused.size() < kMostReportedMeters; ++at) {
      if (at->second->pauses.value() > 0) paused.emplace_back(*at);
    }
  }
  for (const auto& [group, meter] : paused) {
    const std::string user = as_label(group.user), client_id = as_label(group.client_id);
    const Labels labels = {{"quota", security::kQuotaKeys[static_cast<size_t>(group.kind)]},
                           {"user", user},
                           {"client_id", client_id}};
    sink.counter("tributary_quota_pauses_total", "Pauses that a quota has imposed.", labels,
                 static_cast<double>(meter->pauses.value()));
    sink.counter("tributary_quota_paused_seconds_total", "The length of the pauses that a quota has imposed.",
                 labels, static_cast<double>(meter->paused_ms.value()) / 1000);
  }
}

}  // namespace tributary::broker
