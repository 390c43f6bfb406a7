// How a share partition reads records, and wakes the fetches that wait for them.
#include "activity/traffic.h"
#include "replication/shard_replicas.h"
#include "shares/shard_shares.h"

namespace tributary::broker {

Offset SharePartition::readable_end() const {
  return owner_.settings(key_.group).reads_committed ? partition_->last_stable_offset()
                                                     : partition_->high_watermark();
}

std::optional<Offset> SharePartition::deliverable() const {
  if (stored_start_ == share::kUndecided || may_be_outdated_ || is_reading_) return std::nullopt;
  const std::optional<Offset> next = window_->next_offset(terms());
  return next && *next < readable_end() ? next : std::nullopt;
}

SharePartition::Taken SharePartition::take(const share::Wish& wish, const Room& room) {
  constexpr size_t kFirstRead = 1 << 20, kSpareBytes = 4096;
  join(wish.holder);
  Taken taken;
  const std::optional<Offset> from = deliverable();
  if (!from) return taken;
  // What is read and not acquired is read again by the next fetch.
  const auto wanted = static_cast<size_t>(std::min(wish.records, terms().most_locks));
  const size_t guess =
      bytes_per_offset_ == 0 ? kFirstRead : bytes_per_offset_ * (wanted + wanted / 8) + kSpareBytes;
  const size_t limit = std::min(std::max(guess, room.least_bytes), room.most_bytes);
  const Result<ShareRecords> records = read(*from, limit);
  if (!records) {
    // As in Fetch, clients must retry after any fault of the archive, where an object can be put back.
    const bool is_local = *from >= partition_->log().start_offset();
    taken.error = is_local && records.error().code == Errc::kCorruption ? wire::ErrorCode::kCorruptMessage
                                                                        : wire::ErrorCode::kKafkaStorageError;
    if (is_local) shard().replicas().damage().suspect(*partition_, *from);
  } else if (records->bytes.size() > room.most_bytes && !room.takes_larger_batch) {
    pass_on();
  } else if (!records->bytes.empty() && records->bytes.size() < room.least_bytes &&
             records->batches().back().last + 1 >= readable_end()) {
    taken.bytes_there = records->bytes.size();
  } else if (!records->bytes.empty()) {
    acquire(*records, wish, taken);
  }
  return taken;
}

void SharePartition::acquire(const ShareRecords& records, const share::Wish& wish, Taken& taken) {
  const std::vector<share::LogBatch> batches = records.batches();
  TRIBUTARY_ASSERT(!batches.empty());
  const share::Terms now = terms();
  bytes_per_offset_ =
      records.bytes.size() / static_cast<size_t>(batches.back().last - batches.front().first + 1) + 1;
  const Offset end_before = window_->end();
  share::Acquisition acquisition = window_->acquire(records.from, batches, wish, now);
  taken.acquired = std::move(acquisition.ranges);
  taken.met_suspects = acquisition.met_suspects;
  const bool has_locks = !taken.acquired.empty();
  for (const share::Acquired& some : taken.acquired)
    owner_.probe().acquired.add_unshared(static_cast<uint64_t>(some.last - some.first) + 1);
  // Kafka hands markers out, and so clients are told of them. But they are finished already: librdkafka never
  // acknowledges one that comes alone, which would stop the partition.
  for (const Offset marker : records.markers(end_before, window_->end()))
    taken.acquired.push_back({marker, marker, 1});
  if (taken.acquired.empty()) return settle();
  std::ranges::sort(taken.acquired, {}, &share::Acquired::first);
  taken.buffer = records.buffer;
  taken.records = records.part(taken.acquired.front().first, taken.acquired.back().last);
  partition_->counters().bytes_out.add_unshared(taken.records.size());
  shard().traffic().bytes_out += taken.records.size();
  // Skipped offsets are stored with the next acknowledgement, if one is to come.
  if (!has_locks) return settle();
  watch_locks(now.locked_until_ms);
  pass_on();
}

// Returns no bytes if they have to be loaded first, or if the records are gone.
Result<ShareRecords> SharePartition::read(Offset from, size_t bytes) {
  if (auto ahead = owner_.read_aheads().take(this); ahead && (!*ahead || (*ahead)->from == from))
    return std::move(*ahead);
  const Offset end = readable_end();
  const auto isolation = owner_.settings(key_.group).reads_committed ? storage::Isolation::kCommitted
                                                                     : storage::Isolation::kHighWatermark;
  const storage::ReadRequest request{from, bytes, isolation, true};
  if (const ByteView newest = partition_->log().read_newest(request, end); !newest.empty()) {
    net::BufferPtr copy = net::make_buffer(newest.size());
    std::copy(newest.begin(), newest.end(), copy->data());
    return ShareRecords{from, copy, copy->bytes().first(newest.size())};
  }
  auto plan = plan_share_read(shard(), *partition_, request, if_alive(&SharePartition::pass_on));
  if (!plan && plan.error().code == Errc::kOutOfRange) {
    is_reading_ = true;
    find_share_start(
        shard(), *partition_, std::nullopt,
        if_alive([from](SharePartition& self, const Result<Offset>& start) { self.skip_to(from, start); }));
    return ShareRecords{from};
  }
  TRIBUTARY_TRY(plan);
  if (plan->gone_until) skip_to(from, *plan->gone_until);
  if (!plan->read) return ShareRecords{from};
  auto records = read_share_records(*plan->read, from, storage::ReadMode::kCached);
  if (records || records.error().code != Errc::kWouldBlock) return records;
  read_in_background(std::move(*plan->read), from);
  return ShareRecords{from};
}

void SharePartition::skip_to(Offset from, const Result<Offset>& start) {
  if (!start) return read_ended(tl::unexpected(start.error()));
  is_reading_ = false;
  if (*start <= from) return;
  window_->skip(from, *start - 1);
  settle();
}

void SharePartition::read_in_background(storage::ReadPlan plan, Offset from) {
  is_reading_ = true;
  shard().probe().cold_reads.add_unshared();
  net::post_at_low_priority(
      shard().node().read_pool, [&here = shard(), plan = std::move(plan), from,
                                 ended = if_alive(&SharePartition::read_ended)]() mutable {
        here.post([ended, records = read_share_records(plan, from, storage::ReadMode::kBlocking)] {
          ended(records);
        });
      });
}

void SharePartition::read_ended(Result<ShareRecords> records) {
  is_reading_ = false;
  owner_.read_aheads().put(this, std::move(records));
  pass_on();
}

void SharePartition::wait(share::Holder holder, std::weak_ptr<Waiter> waiter, size_t slot) {
  const auto user = std::ranges::find(users_, holder, &User::holder);
  TRIBUTARY_ASSERT(user != users_.end(), "a fetch waits without having looked");
  user->waiter = std::move(waiter);
  user->slot = slot;
  if (!hook_.is_linked()) partition_->add_hook(hook_);
}

void SharePartition::on_progress(replica::Partition&, replica::ProgressHook&) { pass_on(); }

void SharePartition::pass_on() {
  if (hook_.is_linked() && !std::exchange(is_waking_, true))
    shard().schedule(if_alive(&SharePartition::wake_one));
}

void SharePartition::wake_one() {
  is_waking_ = false;
  const wire::ErrorCode error = owner_.why_not_served({key_.topic, key_.partition});
  if (error != wire::ErrorCode::kNone) return end(error);
  if (!deliverable()) return;
  for (auto user = users_.begin(); user != users_.end(); ++user) {
    auto waiter = std::exchange(user->waiter, {}).lock();
    if (!waiter) continue;
    const size_t slot = user->slot;
    std::rotate(user, user + 1, users_.end());
    return waiter->wake(std::move(waiter), shard(), slot, wire::ErrorCode::kNone);
  }
  hook_.unlink();
}

}  // namespace tributary::broker
