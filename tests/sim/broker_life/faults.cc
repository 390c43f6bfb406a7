// What comes by chance: ends and starts of processes, and what troubles them.
#include <fmt/format.h>

#include <algorithm>

#include "sim/broker_life/process.h"

namespace tributary::sim {

namespace {

constexpr int64_t kRestartWithinMs = 4000;

}  // namespace

void LifeRun::play_faults() {
  if (healing_ || processes_.empty()) return;
  if (happens(random_, profile_.crash)) crash(any_process());
  // Often the youngest, of which a registration may still be under way.
  if (happens(random_, profile_.stop)) stop(random_.one_in(2) ? any_process() : processes_.back());
  if (happens(random_, profile_.cordon)) set_cordons(*any_process());
  if (happens(random_, profile_.offline)) fail_directory(*any_process());
  if (happens(random_, profile_.cut)) cut(*any_process());
  if (happens(random_, profile_.twin)) start_twin();
  if (happens(random_, profile_.stall)) {
    seen(Life::kStalls);
    stalled_until_[any_process()->incarnation()] = now_ + 500 + some(10'000);
  }
  play_controller_faults();
}

void LifeRun::play_controller_faults() {
  if (happens(random_, profile_.failover)) fail_over();
  if (happens(random_, profile_.overload)) overloaded_until_ = now_ + 1000 + some(8000);
  if (happens(random_, profile_.forgotten) && active_ >= 0) {
    seen(Life::kForgotten);
    const NodeId id = any_broker().id;
    trace(fmt::format("broker {} is unregistered", raw(id)));
    controller_.forget(id);
    spread_metadata();
  }
  if (happens(random_, profile_.feature)) {
    controller_.finalize_too_high(true);
    after(1000 + some(10'000), [this] { controller_.finalize_too_high(false); });
  }
}

// ---- processes

// A dead one if all are dead: nothing comes of what befalls it.
LifeRun::ProcessPtr LifeRun::any_process() {
  const size_t first = random_.below(processes_.size());
  for (size_t i = 0; i < processes_.size(); ++i) {
    const auto& process = processes_[(first + i) % processes_.size()];
    if (process->alive()) return process;
  }
  return processes_[first];
}

LifeRun::ProcessPtr LifeRun::process_of(NodeId id) const {
  const auto at = std::ranges::find_if(
      processes_, [&](const ProcessPtr& process) { return process->alive() && process->id() == id; });
  return at == processes_.end() ? nullptr : *at;
}

size_t LifeRun::processes_of(NodeId id) const {
  return static_cast<size_t>(std::ranges::count_if(
      processes_, [&](const ProcessPtr& process) { return process->alive() && process->id() == id; }));
}

void LifeRun::start_later(Broker& broker, int64_t within_ms) {
  ++broker.starting;
  after(within_ms > 0 ? some(within_ms) : 0, [this, &broker] {
    --broker.starting;
    start(broker);
  });
}

control::BrokerLifecycleOptions LifeRun::options_of(Broker& broker) {
  control::BrokerLifecycleOptions options;
  options.node = broker.id;
  options.cluster_id = LifeController::kCluster;
  options.incarnation = Uuid::generate(random_);
  options.endpoints = {{"PLAINTEXT", "host", 9092, 0}};
  options.log_directories = broker.directories;
  options.registration_timeout_ms = profile_.registration_timeout_ms;
  options.shutdown_timeout_ms = profile_.shutdown_timeout_ms;
  options.random = &random_;
  const bool wiped = !healing_ && happens(random_, profile_.wiped_marker);
  if (wiped && broker.marker >= 0) seen(Life::kMarkersWiped);
  options.previous_epoch = wiped ? -1 : broker.marker;
  if (healing_ || !happens(random_, profile_.wrong_start)) return options;
  if (random_.one_in(2)) {
    options.cluster_id = "another";
  } else {
    options.log_directories.push_back(options.log_directories.front());
  }
  return options;
}

// The marker is gone with the start.
void LifeRun::start(Broker& broker) {
  seen(Life::kStarts);
  const auto options = options_of(broker);
  const auto process =
      std::make_shared<Process>(*this, options, std::exchange(broker.stopped_cleanly, false));
  broker.marker = -1;
  processes_.push_back(process);
  by_incarnation_[options.incarnation] = process;
  trace(fmt::format("broker {} starts as {}, marker {}", raw(broker.id),
                    options.incarnation.to_string().substr(0, 4), options.previous_epoch));
  process->begin();
}

// Somebody starts the broker a second time, often as nothing is heard of the first.
void LifeRun::start_twin() {
  Broker& one = any_broker();
  const ProcessPtr first = process_of(one.id);
  if (first == nullptr || one.starting > 0 || processes_of(one.id) != 1) return;
  seen(Life::kTwins);
  if (random_.one_in(2)) cut_until_[first->incarnation()] = now_ + 12'000 + some(8000);
  start(one);
}

void LifeRun::crash(const ProcessPtr& process) {
  if (!process->alive()) return;
  seen(Life::kCrashes);
  process->crash();
}

void LifeRun::stop(const ProcessPtr& process) {
  if (process->alive() && process->image() != nullptr) process->stop();
}

void LifeRun::ended(Process& process, bool clean) {
  Broker& its = broker(process.id());
  trace(fmt::format("a process of broker {} has ended{}", raw(its.id), clean ? " cleanly" : ""));
  its.stopped_cleanly = clean;
  its.marker = clean ? process.epoch() : -1;
  if (clean) {
    seen(Life::kCleanStops);
    its.honest_markers.insert(process.epoch());
  } else if (planted_ == Planted::kDishonestMarker) {
    its.marker = process.epoch();
  }
  if (processes_of(its.id) == 0 && its.starting == 0) start_later(its, resting_ ? 0 : kRestartWithinMs);
}

// ---- troubles

void LifeRun::cut(const Process& process) {
  seen(Life::kCuts);
  cut_until_[process.incarnation()] = now_ + 200 + some(15'000);
}

// Of two; without both it would stop.
void LifeRun::fail_directory(Process& process) {
  if (!process.alive() || !process.offline().empty()) return;
  process.set_offline({broker(process.id()).directories[random_.below(2)]});
}

void LifeRun::set_cordons(Process& process) {
  if (!process.alive() || process.image() == nullptr) return;
  const auto& all = broker(process.id()).directories;
  process.set_cordoned({all.begin(), all.begin() + some(static_cast<int64_t>(all.size()) + 1)});
}

}  // namespace tributary::sim
