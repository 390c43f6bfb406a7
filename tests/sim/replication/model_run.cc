// The course of a run, and what its nodes and the model of the controllers say to each other.
#include <fmt/format.h>

#include "sim/replication/node.h"

namespace tributary::sim {

using wire::ErrorCode;

namespace {
constexpr int64_t kHealedWithin = 20'000;
}  // namespace

void ReplicationRun::start() {
  trace(fmt::format("{} nodes, {} partitions, min ISR {}{}{}{}{}", profile_.nodes, profile_.partitions,
                    profile_.min_isr, profile_.synced ? ", flush.messages=1" : "",
                    profile_.eligible_leaders ? ", ELR" : "", profile_.unclean ? ", unclean elections" : "",
                    profile_.sessions ? ", fetch sessions" : ""));
  for (auto& node : nodes_) {
    node->start();
    controller_.unfence(node->self(), node->broker_epoch());
  }
}

bool ReplicationRun::run(int milliseconds) {
  start();
  const int64_t end = now_ + milliseconds;
  while (now_ < end && !failed_) world_.turn();
  heal();
  seen(Seen::kMilliseconds, static_cast<uint64_t>(now_));
  seen(Seen::kEvents, world_.events);
  return !failed_;
}

void ReplicationRun::end_faults() {
  world_.healing = true;
  cut_until_.clear();
  trace("all faults are healed");
  for (auto& node : nodes_) {
    node->heal();
    if (!node->up()) node->start();
    if (!node->is_stopping()) controller_.unfence(node->self(), node->broker_epoch());
  }
}

void ReplicationRun::heal() {
  if (failed_) return;
  end_faults();
  for (const int64_t end = now_ + kHealedWithin; now_ < end && !failed_; world_.turn()) {
    if (now_ % 100 == 0 && alike()) break;
  }
  if (failed_) return;
  if (!alike()) {
    describe();
    return fail("the replicas do not become alike though all faults are healed");
  }
  for (size_t at = 0; at < profile_.partitions; ++at) check_takes_records(at);
}

// ---- between the nodes and the controller

void ReplicationRun::on_metadata(Node& node) {
  if (node.metadata().active.contains(node.self()) || !node.is_current() || node.is_stopping()) return;
  node.later(latency(), [this, &node] {
    if (!node.is_stopping()) controller_.unfence(node.self(), node.broker_epoch());
  });
}

int64_t ReplicationRun::controller_latency() {
  const bool slow = !healing_ && happens(random_, profile_.slow_controller);
  return latency() + static_cast<int64_t>(slow ? random_.below(400) : 0);
}

// What gets no answer in time is asked again, and may have been heard all the same; the controller hears one
// thing after the other of each node.
void ReplicationRun::propose(Node& from, size_t at, const replica::IsrProposal& proposal) {
  const auto given_up = std::make_shared<bool>(false);
  const auto current = [&from, at, proposal, mine = from.incarnation()] {
    const auto* partition = from.up() && from.incarnation() == mine ? from.find(at) : nullptr;
    const auto* isr = partition != nullptr ? partition->in_sync() : nullptr;
    return isr != nullptr && isr->is_asking() && isr->pending() == proposal;
  };
  to_node(from, 40 + static_cast<int64_t>(random_.below(300)),
          [this, &from, at, proposal, given_up, current] {
            if (std::exchange(*given_up, true) || !current()) return;
            propose(from, at, proposal);
          });
  if (!healing_ && random_.one_in(15)) return;  // it is lost
  heard_[from.self()] = std::max(heard_[from.self()], now_ + controller_latency());
  after(heard_[from.self()] - now_, [this, &from, at, proposal, given_up, mine = from.incarnation()] {
    if (from.incarnation() == mine) answer_proposal(from, at, proposal, controller_latency(), given_up);
  });
}

void ReplicationRun::answer_proposal(Node& from, size_t at, const replica::IsrProposal& proposal,
                                     int64_t delay, const Attempt& given_up) {
  const auto answer = controller_.alter_partition(from.self(), from.broker_epoch(), at, proposal);
  if (answer.first != ErrorCode::kNone) seen(Seen::kRefusedProposals);
  check_in_sync(at);
  if (!healing_ && random_.one_in(15)) return;  // the answer is lost
  to_node(from, delay, [this, &from, at, proposal, answer, given_up, mine = from.incarnation()] {
    auto* partition = from.up() && from.incarnation() == mine ? from.find(at) : nullptr;
    if (partition == nullptr || std::exchange(*given_up, true)) return;
    const auto* isr = partition->in_sync();
    if (isr != nullptr && isr->is_asking() && isr->pending() != proposal) seen(Seen::kOvertakenAnswers);
    partition->on_isr_answer(proposal, answer.first, answer.second);
  });
}

}  // namespace tributary::sim
