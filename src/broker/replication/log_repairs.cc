#include "replication/log_repairs.h"

#include "cluster/isr_proposals.h"
#include "replication/shard_replicas.h"
#include "shard/shard.h"
#include "shard/shard_part.h"

namespace tributary::broker {

using replica::Partition;

namespace {

constexpr std::string_view kDamagedLog = "damaged_log";
constexpr std::chrono::milliseconds kRepairLookEvery{500};
constexpr int64_t kRepairRetryMs = 2000;

PeerFetch::Key repair_key(const Partition& partition) {
  return {partition.topic_id(), partition.name().partition};
}

std::string repair_subject(const Partition& partition) {
  return fmt::format("{}-{}", partition.name().topic, partition.name().partition);
}

bool is_in_isr(const Partition& partition, NodeId node) {
  return std::ranges::count(partition.state().isr, node) > 0;
}

bool log_has_gap(const Partition& partition) {
  return partition.log().loss() && partition.log().loss()->is_gap();
}

void set_gap(Partition& partition, const LogDamage& damage) {
  const auto& before = partition.log().loss();
  const Offset committed = std::max(partition.high_watermark(), before ? before->committed : 0);
  partition.log().set_loss({{storage::LogLoss::Kind::kGap, damage.from, damage.to, committed}});
}

// The leader comes first, and then the others by turns. Returns kNoNode if no other replica is in sync.
NodeId next_to_check(const Partition& partition, NodeId self, NodeId last) {
  std::vector<NodeId> others = partition.state().isr;
  std::erase(others, self);
  if (others.empty() || partition.leader() == kNoNode) return kNoNode;
  if (last == kNoNode && !partition.is_leader()) return partition.leader();
  std::ranges::sort(others);
  const auto next = std::ranges::upper_bound(others, last);
  return next == others.end() ? others.front() : *next;
}

}  // namespace

void LogRepairs::stop() {
  next_look_.cancel();
  checks_.clear();
  repairs_.clear();
}

void LogRepairs::note_damage(Partition& partition, const LogDamage& damage) {
  const auto [place, is_new] = repairs_.try_emplace(repair_key(partition), Repair{damage});
  Repair& repair = place->second;
  repair.damage.to = std::max(repair.damage.to, damage.to);
  const Offset start = partition.log().start_offset();
  const bool is_first_deleted = !repair.has_gap && repair.damage.from < start && start < damage.from;
  if (damage.from < repair.damage.from || is_first_deleted) {
    repair.damage = {damage.from, repair.damage.to, damage.cause};
    forget_check(partition, repair);
    repair.checked.clear();
    if (log_has_gap(partition)) set_gap(partition, repair.damage);
  }
  if (is_new) advance(partition, repair);
  look_soon();
}

void LogRepairs::on_added(const Partition& partition) {
  if (!log_has_gap(partition)) return;
  const storage::LogLoss& gap = *partition.log().loss();
  const LogDamage damage{gap.from, gap.to, partition.log().directory() + " has lost segments"};
  repairs_.insert_or_assign(repair_key(partition), Repair{damage, {gap.from, gap.to}, true});
  look_soon();
}

// A log that is elected with its gap goes on without these records, unless a follower turns out to have them.
void LogRepairs::on_role(Partition& partition) {
  const auto found = repairs_.find(repair_key(partition));
  if (found == repairs_.end()) return;
  Repair& repair = found->second;
  repair.at_leader.reset();
  if (partition.is_leader() && std::exchange(repair.has_gap, false)) {
    const bool is_final =
        partition.state().replicas.size() == 1 || partition.log().start_offset() >= repair.damage.to;
    return is_final ? end(partition) : advance(partition, repair);
  }
  if (repair.has_gap || !repair.has_witness || partition.follower() == nullptr ||
      !is_in_isr(partition, repair.asked) || is_in_isr(partition, shard_.node().node_id))
    return;
  set_gap(partition, repair.damage);
  repair.has_gap = true;
}

// What a truncation without `refetches` removes is kept in a folder, so it needs no witness.
std::optional<replica::FetchAction> LogRepairs::approve(Partition& partition, replica::FetchAction cut,
                                                        replica::CopyCheck::Range at_leader) {
  const auto found = repairs_.find(repair_key(partition));
  if (found == repairs_.end() || !log_has_gap(partition)) return cut;
  Repair& repair = found->second;
  repair.at_leader = at_leader;
  advance(partition, repair);
  if (is_counted_on(partition) || (cut.refetches && !repair.has_witness)) return std::nullopt;
  cut.refetches &= !repair.differs;
  return cut;
}

void LogRepairs::look_soon() {
  if (!next_look_.armed()) next_look_ = shard_.timers().after(kRepairLookEvery, [this] { look(); });
}

void LogRepairs::look() {
  next_look_.cancel();
  for (auto next = repairs_.begin(); next != repairs_.end();) {
    auto& [key, repair] = *next++;
    Partition& partition = *shard_.find_partition(key.topic_id, key.partition);
    const bool is_over =
        repair.has_gap ? !log_has_gap(partition) : partition.log().start_offset() >= repair.damage.to;
    is_over ? end(partition) : advance(partition, repair);
  }
  std::erase_if(checks_, [](const auto& check) { return check.second->empty(); });
  if (!repairs_.empty()) look_soon();
}

void LogRepairs::advance(Partition& partition, Repair& repair) {
  if (repair.has_gap && !repair.at_leader) return;  // the leader may have deleted these records
  if (!is_in_isr(partition, repair.asked)) forget_check(partition, repair);
  const bool is_due = shard_.roles().now_ms() >= repair.next_try_ms;
  if (is_due && !repair.has_witness && !repair.is_checking) begin_check(partition, repair);
  if (is_due && repair.has_witness && (!repair.has_gap || is_counted_on(partition)))
    ask_to_leave(partition, repair);
  const LogDamage& damage = repair.damage;
  shard_.node().problems.raise(
      {std::string(kDamagedLog), repair_subject(partition),
       fmt::format("the replica of {} on broker {} has lost records between offsets {} and {}: {}. {}",
                   repair_subject(partition), raw(shard_.node().node_id), damage.from, damage.to - 1,
                   damage.cause, next_step(partition, repair))});
}

// A check that has failed goes on where it stopped, so repeating it costs one fetch.
void LogRepairs::begin_check(Partition& partition, Repair& repair) {
  const NodeId peer = next_to_check(partition, shard_.node().node_id, repair.asked);
  if (peer == kNoNode) return;
  repair.asked = peer;
  const storage::Log& log = partition.log();
  const auto there =
      repair.at_leader.value_or(replica::CopyCheck::Range{log.start_offset(), partition.high_watermark()});
  const replica::CopyCheck::Range wanted{std::max({repair.damage.from, there.from, repair.checked[peer]}),
                                         std::min(there.to, log.end_offset())};
  repair.has_witness = wanted.from >= wanted.to || log.start_offset() == log.end_offset();
  if (repair.has_witness) return;
  auto& check = checks_[peer];
  if (!check)
    check = std::make_unique<PeerCheck>(shard_, peer, std::bind_front(&LogRepairs::end_check, this));
  repair.is_checking = true;
  check->begin(partition, {log, wanted, repair.absent});
}

void LogRepairs::end_check(Partition& partition, const PeerCheck::Outcome& outcome) {
  Repair& repair = repairs_.at(repair_key(partition));
  repair.is_checking = false;
  repair.has_witness = outcome.fault.empty();
  repair.differs |= outcome.differs;
  repair.checked[repair.asked] = outcome.reached;
  if (repair.has_witness) return advance(partition, repair);
  repair.fault =
      fmt::format("broker {} cannot supply offset {}: {}", raw(repair.asked), outcome.reached, outcome.fault);
  repair.next_try_ms = shard_.roles().now_ms() + kRepairRetryMs;
}

void LogRepairs::forget_check(const Partition& partition, Repair& repair) {
  if (std::exchange(repair.is_checking, false)) checks_.at(repair.asked)->cancel(repair_key(partition));
  repair.has_witness = false;
  repair.checked.erase(repair.asked);
  repair.fault.clear();
}

// A proposal replaces an earlier one that is not sent yet, and a leader waits for the answer to its own.
void LogRepairs::ask_to_leave(const Partition& partition, Repair& repair) {
  if (is_needed_for_writes(partition) || (partition.is_leader() && partition.in_sync()->is_asking())) return;
  const replica::PartitionRegistration& state = partition.state();
  replica::IsrProposal proposal{state.leader_epoch, state.partition_epoch, {}, true};
  for (const NodeId member : state.isr) {
    if (member != shard_.node().node_id) proposal.isr.push_back({member});
  }
  shard_.replicas().cluster().isr_proposals->propose(shard_.index(), partition.topic_id(),
                                                     partition.name().partition, proposal);
  repair.next_try_ms = shard_.roles().now_ms() + kRepairRetryMs;
}

// The controller would elect such a replica without a look at its log. A shard hears of a new role before it
// gets the image.
bool LogRepairs::is_counted_on(const Partition& partition) const {
  const NodeId self = shard_.node().node_id;
  const control::TopicPtr topic = shard_.image()->find_topic(partition.topic_id());
  const auto index = static_cast<size_t>(partition.name().partition);
  if (!topic || index >= topic->partitions.size()) return true;
  const control::PartitionImage& known = topic->partitions[index];
  return known.leader_epoch != partition.leader_epoch() || is_in_isr(partition, self) ||
         std::ranges::count(known.eligible_leader_replicas, self) > 0;
}

// A follower waits for a replica that can take its place. A leader cannot: that replica may need the damaged
// records to catch up.
bool LogRepairs::is_needed_for_writes(const Partition& partition) const {
  const replica::PartitionRegistration& state = partition.state();
  return !partition.is_leader() && is_in_isr(partition, shard_.node().node_id) &&
         state.isr.size() < state.replicas.size() &&
         std::cmp_equal(state.isr.size(), partition.log().config().min_insync_replicas);
}

std::string LogRepairs::next_step(const Partition& partition, const Repair& repair) const {
  constexpr std::string_view kManual = "see \"A replica has lost records\" in docs/operate/recovery.md";
  if (repair.has_witness && is_needed_for_writes(partition))
    return "It copies them again when one more replica is in sync; start the brokers that are down";
  if (repair.has_witness) {
    return fmt::format(
        "Broker {} has them, so this replica leaves the ISR and copies them again. If it does not, stop this "
        "broker, delete {} and start it",
        raw(repair.asked), partition.log().directory());
  }
  if (!repair.fault.empty())
    return fmt::format("It keeps its other records, because {}; {}", repair.fault, kManual);
  if (repair.is_checking)
    return fmt::format("It copies them again after it has checked the replica on broker {}",
                       raw(repair.asked));
  if (partition.state().replicas.size() == 1)
    return fmt::format("There is no other replica. Restore the file or give the records up; {}", kManual);
  return fmt::format(
      "It keeps its other records, because no other replica is in sync. Start the brokers that are down; if "
      "all run, {}",
      kManual);
}

void LogRepairs::end(const Partition& partition) {
  const auto found = repairs_.find(repair_key(partition));
  if (found == repairs_.end()) return;
  forget_check(partition, found->second);
  repairs_.erase(found);
  shard_.node().problems.clear(kDamagedLog, repair_subject(partition));
}

}  // namespace tributary::broker
