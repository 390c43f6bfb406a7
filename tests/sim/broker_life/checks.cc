// What must hold of the controllers' state at every time, and of everything once the faults have ended.
#include <fmt/format.h>

#include <algorithm>

#include "sim/broker_life/process.h"

namespace tributary::sim {

namespace {

// A question that is open, a shutdown's last steps, a start, the session of the process before and what still
// came of it, the opening of the logs.
constexpr int64_t kHealMs = 80'000;
// A registration of a second process that is given up.
constexpr int64_t kTwinMs = 80'000;
constexpr int64_t kSettleMs = 25'000;
constexpr int64_t kRestMs = 30'000;
// The others have beaten past the batch, then it asks again; and a second time where its first came between.
constexpr int64_t kGrantMs = 5000;
// The log, the session of the process before, a try after it, two heartbeats, the ISR.
constexpr int64_t kRestartMs = 1000 + LifeController::kSessionTimeoutMs + 500 + 4000;

}  // namespace

void LifeRun::check_all() {
  for (; checked_ < controller_.log().size() && !failed(); ++checked_)
    check_revision(controller_.log()[checked_ - 1], controller_.log()[checked_]);
  for (const ProcessPtr& process : processes_) {
    if (process->alive() && !failed()) process->check();
  }
}

void LifeRun::check_revision(const LifeRevision& before, const LifeRevision& after) {
  for (const auto& [id, broker] : after.brokers) {
    const auto known = before.brokers.find(id);
    const bool same = known != before.brokers.end() && known->second.epoch == broker.epoch;
    const bool was_unfenced = same && !known->second.fenced;
    if (!broker.fenced && !was_unfenced) check_unfenced(id, broker);
    if (broker.fenced && was_unfenced) note_fenced(id, broker.epoch);
  }
  check_partitions(after);
}

void LifeRun::note_fenced(NodeId id, int64_t epoch) {
  const ProcessPtr process = process_of(id);
  if (process != nullptr && process->serves() && process->epoch() == epoch) seen(Life::kFencedWhileRunning);
}

void LifeRun::check_unfenced(NodeId id, const RegisteredBroker& broker) {
  Process& process = *by_incarnation_.at(broker.incarnation);
  if (!process.note_unfenced(broker.epoch)) seen(Life::kUnfencedAgain);
  trace(fmt::format("broker {} is unfenced in epoch {}", raw(id), broker.epoch));
  if (!process.ready()) fail(fmt::format("broker {} is unfenced, and never said that it was ready", raw(id)));
  if (process.applied() < broker.record) {
    fail(fmt::format("broker {} is unfenced, and has only applied {} of {}", raw(id), process.applied(),
                     broker.record));
  }
}

void LifeRun::check_partitions(const LifeRevision& at) {
  const auto active = [&](NodeId id) {
    const auto known = at.brokers.find(id);
    return known != at.brokers.end() && known->second.active();
  };
  for (const auto& partition : controller_.partitions(at)) {
    if (partition.leader == kNoNode) continue;
    if (!active(partition.leader))
      fail(fmt::format("broker {} leads, and is not active", raw(partition.leader)));
    for (const NodeId id : partition.state.isr) {
      if (!active(id)) fail(fmt::format("broker {} is in sync, and is not active", raw(id)));
    }
  }
}

void LifeRun::check_marker(const SentRegistration& request) {
  if (request.previous_epoch < 0 || broker(request.node).honest_markers.contains(request.previous_epoch))
    return;
  fail(fmt::format("broker {} claims to have stopped cleanly in epoch {}", raw(request.node),
                   request.previous_epoch));
}

// ---- the end

void LifeRun::heal() {
  trace("the faults end");
  const bool twins =
      std::ranges::any_of(brokers_, [&](const Broker& one) { return processes_of(one.id) > 1; });
  healing_ = true;
  cut_until_.clear();
  stalled_until_.clear();
  overloaded_until_ = 0;
  old_is_silent_ = false;
  controller_.finalize_too_high(false);
  if (!comes_to(twins ? kHealMs + kTwinMs : kHealMs, [this] { return settled(); }))
    return fail("not all came to serve after the faults had ended: " + describe());
  play_until(now_ + kSettleMs);  // what was late is gone
  resting_ = true;
  check_rests();
  if (!failed()) check_rolling_restart();
}

bool LifeRun::settled() {
  if (!std::ranges::all_of(brokers_, [&](const Broker& one) { return settled(one.id); })) return false;
  return std::ranges::all_of(controller_.partitions(controller_.now()), [](const auto& partition) {
    return partition.leader != kNoNode && partition.state.isr.size() == partition.state.replicas.size();
  });
}

bool LifeRun::settled(NodeId id) {
  const ProcessPtr process = process_of(id);
  const auto known = controller_.now().brokers.find(id);
  if (processes_of(id) != 1 || !process->serves() || known == controller_.now().brokers.end()) return false;
  const RegisteredBroker& registered = known->second;
  std::vector<Uuid> online = broker(id).directories;
  std::erase_if(online, [&](const Uuid& one) { return std::ranges::count(process->offline(), one) > 0; });
  return registered.incarnation == process->incarnation() && registered.epoch == process->epoch() &&
         registered.active() && registered.directories == online &&
         registered.cordoned == process->cordoned().value_or(std::vector<Uuid>{});
}

// Nothing goes wrong, so nothing may change.
void LifeRun::check_rests() {
  trace("all is well");
  const size_t revisions = controller_.log().size();
  const uint64_t timeouts = counts_.of(Life::kTimeouts), expired = counts_.of(Life::kSessionsExpired);
  play_until(now_ + kRestMs);
  if (counts_.of(Life::kSessionsExpired) != expired)
    return fail("a session has expired, and the network lost nothing");
  if (counts_.of(Life::kTimeouts) != timeouts) return fail("a question had no answer, and none was lost");
  if (controller_.log().size() != revisions || !settled())
    fail("something changes where nothing happens: " + describe());
}

void LifeRun::check_rolling_restart() {
  trace("all are restarted, one by one");
  for (const Broker& one : brokers_) {
    const ProcessPtr process = process_of(one.id);
    const int64_t grant = std::min(kGrantMs, profile_.shutdown_timeout_ms);
    stop(process);
    if (!comes_to(grant, [&] { return !process->alive(); }))
      return fail(fmt::format("broker {} was not let go in {} ms: {}", raw(one.id), grant, describe()));
    if (!comes_to(kRestartMs + profile_.opening_ms, [&] { return settled(); }))
      return fail(fmt::format("broker {} did not come back in time: {}", raw(one.id), describe()));
    if (failed()) return;
  }
}

std::string LifeRun::describe() {
  std::string text;
  for (const ProcessPtr& process : processes_) {
    if (process->alive()) text += process->describe() + "; ";
  }
  for (const auto& [id, broker] : controller_.now().brokers) {
    text +=
        fmt::format("broker {} is registered in epoch {}{}{}; ", raw(id), broker.epoch,
                    broker.fenced ? ", fenced" : "", broker.in_controlled_shutdown ? ", shutting down" : "");
  }
  for (const auto& partition : controller_.partitions(controller_.now()))
    text += fmt::format("{} of {} in sync under {}; ", partition.state.isr.size(),
                        partition.state.replicas.size(), raw(partition.leader));
  return text;
}

}  // namespace tributary::sim
