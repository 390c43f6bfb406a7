#include "sim/broker_life/run.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdio>

#include "sim/broker_life/process.h"

namespace tributary::sim {

namespace {

constexpr size_t kPartitions = 2, kMinIsr = 2, kDirectories = 2, kKeptLines = 60;
constexpr int64_t kFaultsEveryMs = 100, kFetchesEveryMs = 400;
constexpr int64_t kFenceCheckMs = LifeController::kSessionTimeoutMs / 8;

ControllerOptions controller_options(const LifeProfile& profile) {
  return {profile.nodes, kPartitions, kMinIsr, profile.eligible_leaders, false};
}

}  // namespace

LifeRun::LifeRun(uint64_t seed, Planted planted, Trace trace)
    : seed_(seed),
      planted_(planted),
      trace_(trace),
      random_(seed),
      profile_(random_),
      controller_(controller_options(profile_), counts_, planted) {
  for (int i = 1; i <= profile_.nodes; ++i) {
    Broker& broker = brokers_.emplace_back();
    broker.id = NodeId{i};
    for (size_t at = 0; at < kDirectories; ++at) broker.directories.push_back(Uuid::generate(random_));
  }
}

LifeRun::~LifeRun() = default;

void LifeRun::fail(const std::string& why) {
  if (failed()) return;
  failure_ = fmt::format("seed {}, at {} ms: {}", seed_, now_, why);
  trace(why);
}

void LifeRun::trace(const std::string& what) {
  if (!tracing()) return;
  std::string line = fmt::format("{:>8}  {}", now_, what);
  if (trace_ == Trace::kPrinted) {
    std::fprintf(stderr, "%s\n", line.c_str());
    return;
  }
  lines_.push_back(std::move(line));
  if (lines_.size() > kKeptLines) lines_.pop_front();
}

bool LifeRun::run(int milliseconds) {
  controller_.activate(now_);
  for (Broker& broker : brokers_) start(broker);
  every(kFaultsEveryMs, [this] { play_faults(); });
  every(kFetchesEveryMs, [this] { replicate(); });
  every(kFenceCheckMs, [this] {
    if (active_ >= 0) controller_.fence_expired(now_);
    spread_metadata();
  });
  play_until(now_ + milliseconds);
  if (!failed()) heal();
  seen(Life::kMilliseconds, static_cast<uint64_t>(now_));
  return !failed();
}

// ---- time

void LifeRun::after(int64_t delay_ms, Event event) {
  events_.emplace(now_ + std::max<int64_t>(delay_ms, 0), std::move(event));
}

void LifeRun::every(int64_t interval_ms, const Event& event) {
  after(interval_ms, [this, interval_ms, event] {
    event();
    every(interval_ms, event);
  });
}

void LifeRun::play_until(int64_t end_ms) {
  comes_to(end_ms - now_, [] { return false; });
}

bool LifeRun::comes_to(int64_t within_ms, const std::function<bool()>& reached) {
  const int64_t end = now_ + within_ms;
  while (!failed() && events_.begin()->first <= end) {
    auto event = events_.extract(events_.begin());
    now_ = event.key();
    event.mapped()();
    seen(Life::kEvents);
    std::erase_if(processes_, [](const ProcessPtr& process) { return !process->alive(); });
    check_all();
    if (!failed() && reached()) return true;
  }
  if (!failed()) now_ = end;
  return failed();
}

}  // namespace tributary::sim
