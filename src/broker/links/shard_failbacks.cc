// A shard's part in failbacks (link/failback.h): it rejects writes, truncates, and reports on both.
#include "links/shard_links.h"
#include "shard/shard.h"
#include "tributary/control/topic_names.h"

namespace tributary::broker {
namespace {

bool names_topic(const std::set<std::string, std::less<>>& standby, const std::string& topic) {
  return standby.contains(topic) || standby.contains(link::kAllStandbyTopics);
}

}  // namespace

void ShardLinks::set_doubts(const WriteDoubts& doubts) {
  doubts_ = doubts;
  shard_.for_each_partition([this](replica::Partition& partition) { note_failback(partition); });
}

std::optional<WriteBlock> ShardLinks::block_of(const std::string& topic) const {
  const link::FailbackOrder* order = failbacks_->order_of(topic);
  if (order != nullptr && !order->replaced_by.empty())
    return WriteBlock{true, fmt::format("{} has failed over: write to {} in the cluster that link {} copies "
                                        "from, until a failback has returned it",
                                        topic, order->replaced_by, order->link)};
  if (order != nullptr && order->blocks_writes())
    return WriteBlock{
        false, fmt::format("{} is blocked by a failback, which is about to turn it into a mirror", topic),
        true};
  if (control::is_internal_topic(topic)) return std::nullopt;
  if (doubts_.is_replaced)
    return WriteBlock{
        true, "a recovery has replaced this cluster with another one of the same ID; write to that one"};
  if (!names_topic(doubts_.topics, topic)) return std::nullopt;
  return WriteBlock{
      false, fmt::format("{} may have failed over; the broker is asking the cluster that mirrors it", topic)};
}

// A compacted partition is copied again from its start.
void ShardLinks::note_failback(replica::Partition& partition) const {
  const auto& [topic, index] = partition.name();
  partition.is_blocked = block_of(topic).has_value();
  partition.may_fail_back = partition.is_blocked || names_topic(doubts_.unasked, topic);
  const link::MirrorTopic* mirror = mirror_of(topic);
  const link::Cut* cut = mirror != nullptr ? failbacks_->cut_of(topic, partition.topic_id()) : nullptr;
  const link::Tail* tail = cut != nullptr ? cut->tail_of(index) : nullptr;
  partition.is_being_cut = mirror != nullptr && mirror->state == link::MirrorTopicState::kReturning;
  partition.refilled_end = -1;
  partition.recopied = partition.reopened = {kNoLeaderEpoch, -1};
  if (tail == nullptr) return;
  if (partition.is_mirror) partition.refilled_end = partition.is_being_cut ? tail->end : tail->common;
  // A failover may have ended the copy early.
  const Offset copied = link::has_left_its_source(mirror->state) ? common_end(*mirror, index) : tail->common;
  if (tail->is_cut()) partition.recopied = {LeaderEpoch{tail->epoch}, std::min(tail->common, copied)};
  if (tail->reopened >= 0) partition.reopened = {LeaderEpoch{tail->epoch}, tail->reopened};
}

bool ShardLinks::has_unsaved_records(const replica::Partition& partition, Offset common) const {
  const auto& [topic, index] = partition.name();
  const storage::Log& log = partition.log();
  const link::Cut* cut = failbacks_->cut_of(topic, partition.topic_id());
  if (log.next_offset() <= common) return false;
  return cut == nullptr ||
         !cut->covers(index, common, log.next_offset(), log.epoch_for_offset(log.end_offset() - 1));
}

// No coordinator can write its marker into a mirror, so a transaction in unsaved records has to be aborted.
void ShardLinks::cut_tail(replica::Partition& partition, const link::MirrorTopic& mirror) {
  const Offset common = common_end(mirror, partition.name().partition);
  if (!has_unsaved_records(partition, common)) return cuts_.begin(partition, common);
  if (partition.last_stable_offset() < partition.log().end_offset()) end_open_transactions(partition);
}

reports::Failbacks ShardLinks::report_failbacks() const {
  reports::Failbacks report;
  shard_.for_each_partition([&](const replica::Partition& partition) {
    if (!partition.is_leader()) return;
    const auto& [topic, index] = partition.name();
    const link::MirrorTopic* mirror = mirror_of(topic);
    const bool is_returning = mirror != nullptr && mirror->state == link::MirrorTopicState::kReturning;
    if (const link::FailbackOrder* order = failbacks_->order_of(topic);
        order != nullptr && order->is_closed()) {
      const Offset end = partition.log().next_offset(), stable = partition.last_stable_offset();
      // What a mirror shares with its source can end within a transaction.
      const bool is_shared = is_returning && end <= common_end(*mirror, index);
      report.closed.push_back({topic, index, order->id, stable == end || is_shared ? end : -1,
                               raw(partition.leader_epoch()), stable < partition.high_watermark()});
    }
    if (!is_returning) return;
    const Offset common = common_end(*mirror, index);
    report.returning.push_back(
        {topic, index, LogCuts::is_done(partition, common), has_unsaved_records(partition, common)});
  });
  std::vector<CopyReport> copies;
  if (const auto saving = links_.find(std::string(link::kSavingLink)); saving != links_.end())
    saving->second.report(copies);
  for (const CopyReport& copy : copies) {
    report.saving.push_back({copy.topic, copy.partition, copy.topic_id, copy.position, copy.state == kDone,
                             copy.state == kDone ? "" : copy.reason.substr(0, 1000)});
  }
  return report;
}

}  // namespace tributary::broker
