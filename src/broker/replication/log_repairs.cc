#include "replication/log_repairs.h"

#include "cluster/isr_proposals.h"
#include "replication/shard_replicas.h"
#include "shard/shard.h"

namespace tributary::broker {

using replica::Partition;

namespace {

constexpr std::string_view kDamagedLog = "damaged_log";
constexpr std::chrono::milliseconds kRepairLookEvery{500};

PeerFetch::Key repair_key(const Partition& partition) {
  return {partition.topic_id(), partition.name().partition};
}

std::string repair_subject(const Partition& partition) {
  return fmt::format("{}-{}", partition.name().topic, partition.name().partition);
}

}  // namespace

void LogRepairs::stop() {
  next_look_.cancel();
  checks_.clear();
  repairs_.clear();
}

void LogRepairs::note_damage(Partition& partition, const LogDamage& damage) {
  const auto [place, is_new] =
      repairs_.try_emplace(repair_key(partition), partition, static_cast<Host&>(*this), damage, false);
  is_new ? place->second.advance() : place->second.add_damage(damage);
  look_soon();
}

void LogRepairs::on_added(Partition& partition) {
  if (!partition.log().has_gap()) return;
  const storage::LogLoss& gap = *partition.log().loss();
  const LogDamage damage{gap.from, gap.to, partition.log().directory() + " has lost segments"};
  const bool is_new =
      repairs_.try_emplace(repair_key(partition), partition, static_cast<Host&>(*this), damage, true).second;
  TRIBUTARY_ASSERT(is_new, "the repair of a removed partition goes on");
  look_soon();
}

void LogRepairs::on_role(Partition& partition) {
  const auto found = repairs_.find(repair_key(partition));
  if (found != repairs_.end() && !found->second.on_role()) end(partition);
}

std::optional<replica::FetchAction> LogRepairs::approve(Partition& partition, replica::FetchAction cut,
                                                        replica::CopyCheck::Range at_leader) {
  const auto found = repairs_.find(repair_key(partition));
  return found == repairs_.end() ? cut : found->second.approve(cut, at_leader);
}

void LogRepairs::look_soon() {
  if (!next_look_.armed()) next_look_ = shard_.timers().after(kRepairLookEvery, [this] { look(); });
}

void LogRepairs::look() {
  next_look_.cancel();
  for (auto next = repairs_.begin(); next != repairs_.end();) {
    auto& [key, repair] = *next++;
    repair.is_over() ? end(*shard_.find_partition(key.topic_id, key.partition)) : repair.advance();
  }
  std::erase_if(checks_, [](const auto& check) { return check.second->empty(); });
  if (!repairs_.empty()) look_soon();
}

void LogRepairs::report(const Partition& partition, std::string problem) {
  shard_.node().problems.raise({std::string(kDamagedLog), repair_subject(partition), std::move(problem)});
}

void LogRepairs::begin_check(Partition& partition, NodeId peer, const replica::CopyCheck& check) {
  auto& checks = checks_[peer];
  if (!checks)
    checks = std::make_unique<PeerCheck>(
        shard_, peer, [this](Partition& checked, const PeerCheck::Outcome& outcome) {
          repairs_.at(repair_key(checked)).end_check(outcome.reached, outcome.differs, outcome.fault);
        });
  checks->begin(partition, check);
}

void LogRepairs::cancel_check(const Partition& partition, NodeId peer) {
  checks_.at(peer)->cancel(repair_key(partition));
}

void LogRepairs::ask_controller(const Partition& partition, const replica::IsrProposal& proposal) {
  shard_.replicas().cluster().isr_proposals->propose(shard_.index(), partition.topic_id(),
                                                     partition.name().partition, proposal);
}

// A shard hears of a new role before it gets the image.
bool LogRepairs::may_be_eligible(const Partition& partition) const {
  const control::TopicPtr topic = shard_.image()->find_topic(partition.topic_id());
  const auto index = static_cast<size_t>(partition.name().partition);
  if (!topic || index >= topic->partitions.size()) return true;
  const control::PartitionImage& known = topic->partitions[index];
  return known.leader_epoch != partition.leader_epoch() ||
         std::ranges::count(known.eligible_leader_replicas, shard_.node().node_id) > 0;
}

void LogRepairs::end(const Partition& partition) {
  const auto found = repairs_.find(repair_key(partition));
  if (found == repairs_.end()) return;
  found->second.forget_check();
  repairs_.erase(found);
  shard_.node().problems.clear(kDamagedLog, repair_subject(partition));
}

}  // namespace tributary::broker
