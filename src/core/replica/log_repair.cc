#include "tributary/replica/log_repair.h"

#include "tributary/base/assert.h"

namespace tributary::replica {

constexpr int64_t kRepairRetryMs = 2000;

LogRepair::LogRepair(Partition& partition, Host& host, const LogDamage& damage, bool is_gap)
    : partition_(partition), host_(host), damage_(damage), has_gap_(is_gap) {
  if (is_gap) absent_ = {damage.from, damage.to};
}

void LogRepair::set_gap() {
  const auto& before = partition_.log().loss();
  const Offset committed = std::max(partition_.high_watermark(), before ? before->committed : 0);
  partition_.log().set_loss({{storage::LogLoss::Kind::kGap, damage_.from, damage_.to, committed}});
}

void LogRepair::add_damage(const LogDamage& damage) {
  damage_.to = std::max(damage_.to, damage.to);
  const Offset start = partition_.log().start_offset();
  const bool is_first_deleted = !has_gap_ && damage_.from < start && start < damage.from;
  if (damage.from >= damage_.from && !is_first_deleted) return;
  damage_ = {damage.from, damage_.to, damage.cause};
  forget_check();
  checked_.clear();
  if (partition_.log().has_gap()) set_gap();
}

// A log that is elected with its gap goes on without these records, unless a follower turns out to have them.
bool LogRepair::on_role() {
  at_leader_.reset();
  if (partition_.is_leader() && std::exchange(has_gap_, false)) {
    if (partition_.state().replicas.size() == 1 || is_over()) return false;
    advance();
  } else if (!has_gap_ && has_witness_ && partition_.follower() && is_in_isr(asked_) && !is_in_isr(self())) {
    set_gap();
    has_gap_ = true;
  }
  return true;
}

// Without `refetches`, the removed records are kept in a folder. So no other replica has to confirm that it
// has them.
std::optional<FetchAction> LogRepair::approve(FetchAction cut, CopyCheck::Range at_leader) {
  if (!partition_.log().has_gap()) return cut;
  at_leader_ = at_leader;
  advance();
  if (is_counted_on() || (cut.refetches && !has_witness_)) return std::nullopt;
  cut.refetches &= !differs_;
  return cut;
}

bool LogRepair::is_over() const {
  return has_gap_ ? !partition_.log().has_gap() : partition_.log().start_offset() >= damage_.to;
}

void LogRepair::advance() {
  if (has_gap_ && !at_leader_) return;  // the leader may have deleted these records
  if (!is_in_isr(asked_)) forget_check();
  const bool is_due = partition_.environment().now_ms() >= next_try_ms_;
  if (is_due && !has_witness_ && !is_checking_) begin_check();
  if (is_due && has_witness_ && (!has_gap_ || is_counted_on())) ask_to_leave();
  const auto& [topic, index] = partition_.name();
  host_.report(
      partition_,
      fmt::format("the replica of {}-{} on broker {} has lost records between offsets {} and {}: {}. {}",
                  topic, index, raw(self()), damage_.from, damage_.to - 1, damage_.cause, next_step()));
}

// The leader comes first, and then the others by turns. Returns kNoNode if no other replica is in sync.
NodeId LogRepair::next_to_check() const {
  std::vector<NodeId> others = partition_.state().isr;
  std::erase(others, self());
  if (others.empty() || partition_.leader() == kNoNode) return kNoNode;
  if (asked_ == kNoNode && !partition_.is_leader()) return partition_.leader();
  std::ranges::sort(others);
  const auto next = std::ranges::upper_bound(others, asked_);
  return next == others.end() ? others.front() : *next;
}

// A check that has failed goes on where it stopped, so repeating it costs one fetch.
void LogRepair::begin_check() {
  const NodeId peer = next_to_check();
  if (peer == kNoNode) return;
  asked_ = peer;
  const storage::Log& log = partition_.log();
  const auto there = at_leader_.value_or(CopyCheck::Range{log.start_offset(), partition_.high_watermark()});
  const CopyCheck::Range wanted{std::max({damage_.from, there.from, checked_[peer]}),
                                std::min(there.to, log.end_offset())};
  has_witness_ = wanted.from >= wanted.to || log.start_offset() == log.end_offset();
  is_checking_ = !has_witness_;
  if (is_checking_) host_.begin_check(partition_, peer, {log, wanted, absent_});
}

void LogRepair::end_check(Offset reached, bool differs, const std::string& fault) {
  TRIBUTARY_ASSERT(is_checking_ && !has_witness_, "a check that was cancelled would count");
  is_checking_ = false;
  has_witness_ = fault.empty();
  differs_ |= differs;
  checked_[asked_] = reached;
  if (has_witness_) return advance();
  fault_ = fmt::format("broker {} cannot supply offset {}: {}", raw(asked_), reached, fault);
  next_try_ms_ = partition_.environment().now_ms() + kRepairRetryMs;
}

void LogRepair::forget_check() {
  if (std::exchange(is_checking_, false)) host_.cancel_check(partition_, asked_);
  has_witness_ = false;
  checked_.erase(asked_);
  fault_.clear();
}

// A proposal replaces an earlier one that is not sent yet, and a leader waits for the answer to its own.
void LogRepair::ask_to_leave() {
  TRIBUTARY_ASSERT(asked_ != kNoNode && !is_checking_,
                   "the replica would give its records up without a witness");
  if (is_needed_for_writes() || (partition_.is_leader() && partition_.in_sync()->is_asking())) return;
  const PartitionRegistration& state = partition_.state();
  IsrProposal proposal{state.leader_epoch, state.partition_epoch, {}, true};
  for (const NodeId member : state.isr) {
    if (member != self()) proposal.isr.push_back({member});
  }
  host_.ask_controller(partition_, proposal);
  next_try_ms_ = partition_.environment().now_ms() + kRepairRetryMs;
}

// A follower waits for a replica that can take its place. A leader cannot: that replica may need the damaged
// records to catch up.
bool LogRepair::is_needed_for_writes() const {
  const PartitionRegistration& state = partition_.state();
  return !partition_.is_leader() && is_in_isr(self()) && state.isr.size() < state.replicas.size() &&
         std::cmp_equal(state.isr.size(), partition_.log().config().min_insync_replicas);
}

std::string LogRepair::next_step() const {
  constexpr std::string_view kManual = "see \"A replica has lost records\" in docs/operate/recovery.md";
  if (has_witness_ && is_needed_for_writes())
    return "It copies them again when one more replica is in sync; start the brokers that are down";
  if (has_witness_) {
    return fmt::format(
        "Broker {} has them, so this replica leaves the ISR and copies them again. If it does not, stop this "
        "broker, delete {} and start it",
        raw(asked_), partition_.log().directory());
  }
  if (!fault_.empty()) return fmt::format("It keeps its other records, because {}; {}", fault_, kManual);
  if (is_checking_)
    return fmt::format("It copies them again after it has checked the replica on broker {}", raw(asked_));
  if (partition_.state().replicas.size() == 1)
    return fmt::format("There is no other replica. Restore the file or accept the loss; {}", kManual);
  return fmt::format(
      "It keeps its other records, because no other replica is in sync. Start the brokers that are down; if "
      "all are running, {}",
      kManual);
}

}  // namespace tributary::replica
