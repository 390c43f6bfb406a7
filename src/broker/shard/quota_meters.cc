#include "shard/quota_meters.h"

#include "tributary/config/resolve.h"
#include "tributary/sasl/client.h"
#include "tributary/security/authorizer.h"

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

std::vector<std::string> own_users_at(const config::Values& values, const std::string& listener,
                                      config::SecurityProtocol protocol, const std::string& mechanism) {
  if (config::has_sasl(protocol)) {
    const auto context = sasl::server_context(values, listener, mechanism);
    if (!context || context->modules.empty()) return {};
    if (const auto login = sasl::password_login(mechanism, *context); login && !login->by_token)
      return {login->user};
  } else if (!config::has_tls(protocol)) {
    return {};
  }
  std::vector<std::string> names;
  const security::Authorizer authorizer(values.get_string("super.users"), false);
  for (const std::string& text : authorizer.super_users()) {
    if (const security::Principal principal{text}; text.starts_with("User:") && !principal.is_anonymous())
      names.emplace_back(principal.name());
  }
  return names;
}

}  // namespace

ByteQuota::~ByteQuota() {
  if (quota.meter) quota.meter->use([&](auto& meters) { return meters.bytes.leave(share_), 0; });
}

int64_t ByteQuota::take(size_t bytes, int64_t now_ms) const {
  if (!quota.meter) return 0;
  return quota.meter->use([&](auto& meters) {
    return meters.bytes.take(share_, static_cast<double>(bytes), quota.per_second, now_ms);
  });
}

int64_t ByteQuota::try_take(size_t bytes, int64_t now_ms) const {
  if (!quota.meter) return 0;
  return quota.meter->use([&](auto& meters) {
    return meters.bytes.try_take(share_, static_cast<double>(bytes), quota.per_second, now_ms);
  });
}

// Nodes work for their operators at the brokers' listener, which a node that is only a controller may not
// know.
OwnUsers::OwnUsers(const config::Values& values) {
  const auto listeners = config::resolve_listeners(values);
  if (!listeners) return;
  auto names = own_users_at(values, listeners->inter_broker, listeners->inter_broker_protocol,
                            values.get_string("sasl.mechanism.inter.broker.protocol"));
  if (names.empty() && !config::has_role(values, "broker") && !listeners->controller.empty())
    names = own_users_at(values, listeners->controller.front(), listeners->controller_protocol,
                         values.get_string("sasl.mechanism.controller.protocol"));
  names_.insert(names.begin(), names.end());
}

std::optional<security::QuotaTable::Match> OwnUsers::find_quota(const security::QuotaTable& table,
                                                                QuotaKind kind, std::string_view user,
                                                                std::string_view client_id) const {
  auto match = table.find(kind, user, client_id);
  const auto is_name = [](const std::optional<std::string>& part) { return part && !part->empty(); };
  if (!match || is_name(match->set_for.user) || is_name(match->set_for.client_id)) return match;
  return kind != QuotaKind::kConnections && names_.contains(user) ? std::nullopt : std::move(match);
}

QuotaMeters::QuotaMeters(const config::Values& values)
    : window_{values.get_long("quota.window.num"), values.get_long("quota.window.size.seconds") * 1000},
      own_users_(values) {}

Quota QuotaMeters::find(const security::QuotaTable& table, QuotaKind kind, std::string_view user,
                        std::string_view client_id, int64_t now_ms) {
  auto match = own_users_.find_quota(table, kind, user, client_id);
  if (!match) return {};
  security::QuotaGroup& group = match->group;
  shorten(group.user);
  shorten(group.client_id);
  const Lock lock(mutex_);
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
      entry.second->use([&](auto& meters) {
        return is_idle = meters.rate.is_idle(now_ms) && meters.bytes.is_idle(now_ms), 0;
      });
    return is_idle;
  });
}

void QuotaMeters::report(MetricSink& sink) const {
  std::vector<std::pair<security::QuotaGroup, std::shared_ptr<const SharedMeter>>> paused;
  {
    const Lock lock(mutex_);
    for (auto at = meters_.begin(); at != meters_.end() && paused.size() < kMostReportedMeters; ++at) {
      if (at->second->pauses.value() > 0) paused.emplace_back(*at);
    }
  }
  for (const auto& [group, meter] : paused) {
    const std::string user = as_label(group.user), client_id = as_label(group.client_id);
    const Labels labels = {{"quota", security::kQuotaKeys[static_cast<size_t>(group.kind)]},
                           {"user", user},
                           {"client_id", client_id}};
    sink.counter("tributary_quota_pauses_total", "Number of times that a quota has throttled a client.",
                 labels, static_cast<double>(meter->pauses.value()));
    sink.counter("tributary_quota_paused_seconds_total",
                 "Total time for which a quota has throttled clients.", labels,
                 static_cast<double>(meter->paused_ms.value()) / 1000);
  }
}

}  // namespace tributary::broker
