// Checks the invariants of a partition and describes its state as text.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include "tributary/base/assert.h"
#include "tributary/base/node_ids.h"
#include "tributary/replica/partition.h"

namespace tributary::replica {

void Partition::check_invariants() const {
  TRIBUTARY_ASSERT(log_->start_offset() <= high_watermark_ && high_watermark_ <= log_->end_offset(), "{}",
                   describe());
  TRIBUTARY_ASSERT(!isr_ || !follower_, "{}-{} leads and follows at once", name().topic, name().partition);
  TRIBUTARY_ASSERT(uncommitted_.empty() || isr_, "{}-{} has uncommitted appends but does not lead",
                   name().topic, name().partition);
}

void Partition::check_role() const {
  check_invariants();
  TRIBUTARY_ASSERT(!isr_ || leader_ == environment_.self(), "{}", describe());
  TRIBUTARY_ASSERT(!isr_ || isr_->state().leader_epoch == leader_epoch_, "{}", describe());
  TRIBUTARY_ASSERT(!follower_ || (leader_ != kNoNode && follower_->leader_epoch() == leader_epoch_), "{}",
                   describe());
  TRIBUTARY_ASSERT(synced_bytes_ <= bytes_in_sync_ && bytes_in_sync_ <= appended_bytes_);
}

std::string Partition::describe() const {
  const auto role = [this] {
    if (isr_) return fmt::format("leader, epoch {}", raw(leader_epoch_));
    if (follower_) return fmt::format("follower of broker {}, epoch {}", raw(leader_), raw(leader_epoch_));
    return std::string("no leader is known");
  };
  std::string text = fmt::format(
      "partition         {}-{}, topic id {}\n"
      "role              {}\n"
      "log               offsets {} to {}, synced to {}, {} bytes in {}\n"
      "high watermark    {}, last stable offset {}\n"
      "replicas          {}, in sync {}, partition epoch {}\n"
      "waiting           {} appends for the high watermark, {} for a sync, {} deletions\n",
      name().topic, name().partition, topic_id_.to_string(), role(), log_->start_offset(), log_->end_offset(),
      log_->recovery_point(), log_->size_bytes(), log_->directory(), high_watermark_, last_stable_offset(),
      fmt::join(raw_ids(state().replicas), ","), fmt::join(raw_ids(state().isr), ","),
      state().partition_epoch, uncommitted_.size(), awaiting_sync_.size(), awaiting_deletion_.size());
  if (isr_) text += isr_->describe(environment_.now_ms());
  return text;
}

std::string InSyncReplicas::describe(int64_t now_ms) const {
  std::string text;
  for (const RemoteReplica& replica : followers_) {
    text += fmt::format("replica {:<10}", raw(replica.id));
    text += replica.broker_epoch ? fmt::format("offsets {} to {}, caught up {} ms ago\n", replica.log_start,
                                               replica.log_end, now_ms - replica.last_caught_up_ms)
                                 : "has not fetched yet\n";
  }
  if (pending_) {
    text += "asked for ISR    ";
    for (const IsrMember& member : pending_->isr) text += fmt::format(" {}", raw(member.id));
    text += '\n';
  }
  return text;
}

}  // namespace tributary::replica
