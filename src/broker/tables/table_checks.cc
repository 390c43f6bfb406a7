#include "tables/table_checks.h"

namespace tributary::broker {

std::optional<Result<table::Verification>> TableChecks::poll(const std::string& topic, int64_t token) {
  constexpr size_t kMostChecks = 16;
  const Lock lock(mutex_);
  forget_abandoned();
  if (checks_.size() == kMostChecks && !checks_.contains(token))
    return fail(Errc::kBusy,
                fmt::format("{} verifications are waiting on this broker; try again later", kMostChecks));
  const auto [check, is_new] = checks_.try_emplace(token, topic);
  check->second.asked_ns = service_.node.clock.monotonic_ns();
  if (is_new) job_.run_now();
  return check->second.result ? std::move(checks_.extract(check).mapped().result) : std::nullopt;
}

void TableChecks::forget_abandoned() {
  const int64_t oldest_ns = service_.node.clock.monotonic_ns() - 60'000'000'000;
  std::erase_if(checks_, [oldest_ns](const auto& one) { return one.second.asked_ns < oldest_ns; });
}

void TableChecks::run_next() {
  Lock lock(mutex_);
  const auto next = std::ranges::find_if(checks_, [](const auto& one) { return !one.second.result; });
  if (next == checks_.end()) return;
  const int64_t token = next->first;
  const table::Place place{*service_.store, service_.node.cluster_id, next->second.topic};
  lock.unlock();
  auto result = table::verify_table(place, batch_limit_, [this, token] { return is_awaited(token); });
  lock.lock();
  if (const auto check = checks_.find(token); check != checks_.end())
    check->second.result = std::move(result);
  job_.run_now();
}

bool TableChecks::is_awaited(int64_t token) {
  const Lock lock(mutex_);
  forget_abandoned();
  return checks_.contains(token);
}

}  // namespace tributary::broker
