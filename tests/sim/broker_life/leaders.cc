// Processes as leaders: who is in sync by what they fetch, and what is asked of the controller for it.
#include <fmt/format.h>

#include "sim/broker_life/process.h"

namespace tributary::sim {

using wire::ErrorCode;

namespace {

constexpr int64_t kMaxLagMs = 3000;

}  // namespace

std::optional<int64_t> LifeRun::Process::active_epoch(NodeId id) const {
  if (id == id_) return epoch();
  const auto found = image_->brokers.find(id);
  if (found == image_->brokers.end() || !found->second.active()) return std::nullopt;
  return found->second.epoch;
}

// Those of a process before, which the log still has while it is registered anew, are not taken up.
void LifeRun::Process::take_roles() {
  const auto self = image_->brokers.find(id_);
  const bool mine = self != image_->brokers.end() && self->second.epoch == epoch();
  const auto& partitions = run_.controller_.partitions(*image_);
  for (size_t at = 0; at < partitions.size(); ++at) {
    const auto& partition = partitions[at];
    const auto known = led_.find(at);
    if (!mine || partition.leader != id_) {
      led_.erase(at);
    } else if (known != led_.end() && known->second.state().leader_epoch == partition.state.leader_epoch) {
      known->second.update(partition.state, run_.now_);
    } else {
      led_.erase(at);
      led_.emplace(std::piecewise_construct, std::forward_as_tuple(at),
                   std::forward_as_tuple(id_, partition.state, run_.now_, run_.now_,
                                         [this](NodeId id) { return active_epoch(id); }));
    }
  }
}

replica::InSyncReplicas* LifeRun::Process::leads(size_t partition) {
  const auto known = led_.find(partition);
  return alive_ && known != led_.end() ? &known->second : nullptr;
}

bool LifeRun::Process::follows(size_t at, NodeId leader, LeaderEpoch epoch_of_leader) const {
  if (!alive_ || !ready_ || epoch() < 0 || image_ == nullptr || run_.cut_off(*this)) return false;
  const auto& partition = run_.controller_.partitions(*image_)[at];
  return partition.leader == leader && partition.state.leader_epoch == epoch_of_leader;
}

// The log ends where the clock is: something is always appended.
void LifeRun::Process::take_fetches() {
  const int64_t now = run_.now_;
  for (auto& [at, isr] : led_) {
    for (const auto& other : run_.processes_) {
      if (other->id() == id_ || !other->follows(at, id_, isr.state().leader_epoch)) continue;
      isr.on_fetch({other->id(), other->epoch(), now, 0, now}, now);
      ask_for_isr(at, isr.propose_expand(other->id(), 0, 0));
    }
    ask_for_isr(at, isr.propose_shrink(now, now, kMaxLagMs));
  }
}

void LifeRun::Process::ask_for_isr(size_t partition, const std::optional<replica::IsrProposal>& proposal) {
  if (proposal) run_.propose(shared_from_this(), partition, *proposal);
}

void LifeRun::replicate() {
  for (const ProcessPtr& process : processes_) {
    if (process->alive() && !cut_off(*process)) process->take_fetches();
  }
}

// ---- AlterPartition

void LifeRun::propose(const ProcessPtr& from, size_t at, const replica::IsrProposal& proposal) {
  const auto again = [this, from, at, proposal] {
    const auto* isr = from->leads(at);
    if (isr == nullptr || !isr->is_asking() || isr->pending() != proposal) return;
    seen(Life::kProposalsAgain);
    propose(from, at, proposal);
  };
  after(1000 + some(1000), again);
  if (!lost(*from)) after(latency(), [this, from, at, proposal] { answer_proposal(from, at, proposal); });
}

void LifeRun::answer_proposal(const ProcessPtr& from, size_t at, const replica::IsrProposal& proposal) {
  if (active_ < 0) return;
  const auto answer = controller_.alter_partition(from->id(), from->epoch(), at, proposal);
  spread_metadata();
  if (lost(*from)) return;
  after(latency(), [from, at, proposal, answer, now = &now_] {
    if (auto* isr = from->leads(at)) isr->on_answer(proposal, answer.first, answer.second, *now);
  });
}

}  // namespace tributary::sim
