#include "tributary/replica/fetch_watch.h"

namespace tributary::replica {

using storage::Isolation;
using wire::ErrorCode;

FetchWatch::~FetchWatch() {
  wake_all();
  awake_.clear();
}

FetchedPartition& FetchWatch::ask(FetchKey key, const FetchedPartition::Ask& ask) {
  const auto [at, is_new] = partitions_.try_emplace(std::move(key));
  FetchedPartition& one = at->second;
  one.key = &at->first;
  if (is_new) one.number = partitions_.size() - 1;
  wanted_bytes_ += ask.max_bytes - one.ask.max_bytes;
  one.ask = ask;
  wake(one);
  return one;
}

void FetchWatch::forget(const FetchKey& key) {
  const auto at = partitions_.find(key);
  if (at == partitions_.end()) return;
  FetchedPartition& one = at->second;
  wake(one);
  awake_.erase(awake_.iterator_to(one));
  wanted_bytes_ -= one.ask.max_bytes;
  partitions_.erase(at);
}

void FetchWatch::begin_fetch(const FetchTerms& terms, int64_t now_ms) {
  if (terms != terms_) {
    wake_all();
    terms_ = terms;
  }
  fetched_ms_ = now_ms;
  for (FetchedPartition& one : awake_) one.told = one.seen;
}

void FetchWatch::look_at(FetchedPartition& one, Partition& partition, bool again,
                         wire::FetchResponse::PartitionData& answer) {
  one.unlink();
  one.partition = &partition;
  one.observer = this;
  one.at_log_end = terms_.from_follower();
  one.seen_bytes = partition.bytes_for(one);
  partition.add_hook(one);

  const auto verdict =
      partition.check_fetch({one.ask.offset, one.ask.current_leader_epoch, one.ask.last_fetched_epoch,
                             terms_.only_leader, terms_.follower, terms_.follower_epoch, one.ask.log_start,
                             again, terms_.reach == ArchiveReach::kWhole, one.ask.lacks_space});
  answer.error_code = verdict.error;
  if (verdict.error != ErrorCode::kNone) return;
  if (verdict.diverged)
    answer.diverging_epoch = {raw(verdict.diverged->epoch), verdict.diverged->end_offset, {}};
  answer.high_watermark = partition.high_watermark();
  answer.last_stable_offset = partition.last_stable_offset();
  answer.log_start_offset = partition.log().start_offset();
  one.deleted_until = deleted_until(partition);
}

Offset FetchWatch::deleted_until(const Partition& partition) const {
  const bool is_copy = terms_.from_follower() || terms_.wants_archive_notes;
  return is_copy && partition.log().config().remote_storage ? partition.deleted_until() : 0;
}

Offset FetchWatch::end_of(const Partition& partition) const {
  switch (terms_.isolation) {
    case Isolation::kLogEnd:
      return partition.log().end_offset();
    case Isolation::kCommitted:
      return partition.last_stable_offset();
    default:
      return partition.high_watermark();
  }
}

bool FetchWatch::settle(FetchedPartition& one, const wire::FetchResponse::PartitionData& answer) {
  // Apache Kafka's followers ignore the high watermark and log start of a response that makes them truncate.
  const bool bounds_count = answer.error_code == ErrorCode::kNone && answer.diverging_epoch.end_offset < 0;
  one.seen = bounds_count
                 ? FetchedPartition::Bounds{answer.high_watermark, answer.log_start_offset, one.deleted_until}
                 : FetchedPartition::Bounds{};
  if (answer.records && !answer.records->empty())
    awake_.splice(awake_.end(), awake_, awake_.iterator_to(one));
  const bool rests = bounds_count && one.seen == one.told && answer.preferred_read_replica < 0 &&
                     one.is_linked() && has_all(one);
  if (rests) awake_.erase(awake_.iterator_to(one));
  return rests;
}

// A follower rests only if it is in the ISR and its log end is known here: its next fetch may change these.
bool FetchWatch::has_all(const FetchedPartition& one) const {
  const Partition& partition = *one.partition;
  const bool moved =
      one.told != FetchedPartition::Bounds{partition.high_watermark(), partition.log().start_offset(),
                                           deleted_until(partition)};
  if (moved || one.ask.offset != end_of(partition)) return false;
  if (!terms_.from_follower()) return true;
  const InSyncReplicas* in_sync = partition.in_sync();
  return in_sync != nullptr && in_sync->is_member(terms_.follower) &&
         in_sync->log_end_of(terms_.follower) == one.ask.offset;
}

void FetchWatch::wake(FetchedPartition& one) {
  if (one.awake.is_linked()) return;
  awake_.push_back(one);
  if (terms_.from_follower() && one.is_linked())
    one.partition->on_follower_still_there(terms_.follower, terms_.follower_epoch, fetched_ms_);
}

void FetchWatch::wake_all() {
  if (awake_.size() == partitions_.size()) return;
  for (auto& [key, one] : partitions_) wake(one);
}

void FetchWatch::on_progress(Partition& partition, ProgressHook& hook) {
  const uint64_t gained = partition.bytes_for(hook) - hook.seen_bytes;
  hook.seen_bytes += gained;
  auto& one = static_cast<FetchedPartition&>(hook);
  wake(one);
  if (!on_gain_) return hook.unlink();  // the next fetch looks at every awake partition anyway
  // If the partition leaves this broker or gets another leader, the fetch has nothing more to wait for.
  const bool over = partition.abandoned() || partition.leader() == kNoNode;
  // The first advance of the high watermark counts all written bytes as visible, so later ones gain 0 bytes.
  const bool counted_before = gained == 0 && one.ask.offset < end_of(partition);
  on_gain_(over || counted_before ? INT32_MAX : gained);
}

}  // namespace tributary::replica
