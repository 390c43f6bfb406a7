#include "archive/old_records.h"

#include <algorithm>

#include "archive/archive_cache.h"
#include "archive/archive_service.h"
#include "archive/shard_archive.h"
#include "tributary/archive/succession.h"

namespace tributary::broker {

namespace {
// That many take 75 MB. A partition with little traffic has a hundred thousand after a year.
constexpr size_t kMostObjects = 500'000;
constexpr const char* kDeletionMarks = "deleted-";
constexpr size_t kMostNotedGaps = 1'000;
constexpr int64_t kGapIsTrustedNs = 2'000'000'000;
constexpr int64_t kGapReportEveryNs = 60'000'000'000;

template <typename Value>
Status status_from(const Result<Value>& result) {
  return result ? Status{} : tl::unexpected<Error>(result.error());
}

// Returns the first offset of a transaction that is open and begins below the log's start, or INT64_MAX. The
// archive has its records if an unclean election or a failback has cut off its marker.
Offset open_from(const storage::Log& log) {
  const auto open = log.oldest_open_transaction();
  return open && open->current_transaction_start < log.start_offset() ? open->current_transaction_start
                                                                      : INT64_MAX;
}

ArchiveCache::History history_of(const storage::Log& log, std::shared_ptr<const archive::OldLog> old) {
  ArchiveCache::History history{std::move(old), {log.start_offset()}, open_from(log)};
  if (log.start_offset() == log.end_offset()) return history;
  auto plan = log.plan_read({log.start_offset(), 1, storage::Isolation::kLogEnd, true}, log.end_offset());
  if (plan) history.log.first_read = std::move(*plan);
  return history;
}
}  // namespace

bool OldRecords::has_some(const replica::Partition& partition, Reach reach) const {
  const bool is_tiered = partition.log().config().remote_storage;
  if (!is_tiered && reach == Reach::kRetained) return false;
  if (partition.log().start_offset() == 0 || !shard_.archive().service().cache) return false;
  if (reach == Reach::kRetained) return !shard_.archive().awaits_tiering_mark(partition);
  return is_tiered || shard_.archive().is_backed_up(partition.name().topic);
}

// Tiering may have been turned off or on, and the objects may have been deleted meanwhile.
void OldRecords::on_config(const replica::Partition& partition) {
  const auto known = partitions_.find(key_of(partition));
  if (known != partitions_.end()) known->second.outdated_from = 0;
}

void OldRecords::stop() {
  partitions_.clear();
  faults_.stop();
}

archive::PartitionAddress OldRecords::address_of(const replica::Partition& partition) const {
  return {shard_.node().cluster_id, partition.name().topic, partition.topic_id(), partition.name().partition};
}

ArchiveCache& OldRecords::cache() const { return *shard_.archive().service().cache; }

OldRecords::Known& OldRecords::known_of(const Key& key) {
  Known& known = partitions_[key];
  known.last_use = ++uses_;
  return known;
}

// Forgets the partitions that were not used for the longest time.
void OldRecords::make_room(const Known& latest) {
  size_t objects = 0;
  for (const auto& [key, known] : partitions_) objects += known.size();
  while (objects > kMostObjects) {
    const auto oldest = std::ranges::min_element(partitions_, {}, [&](const auto& one) {
      return one.second.is_listing || &one.second == &latest ? UINT64_MAX : one.second.last_use;
    });
    if (oldest->second.is_listing || &oldest->second == &latest) return;
    objects -= oldest->second.size();
    partitions_.erase(oldest);
  }
}

// ---- listings

Result<OldRecords::OldLogPtr> OldRecords::old_log_of(const replica::Partition& partition,
                                                     std::function<void()> then) {
  Known& known = known_of(key_of(partition));
  const LogState state{partition.log().start_offset(), partition.leader_epoch(),
                       partition.log().config().total_retention_bytes,
                       shard_.archive().awaits_tiering_mark(partition)};
  const bool is_current = !known.is_listing && known.outdated_from == INT64_MAX && known.listed == state;
  if (is_current) return known.old_log;
  TRIBUTARY_TRY(faults_.check_pause(key_of(partition), ""));
  known.waiting.push_back(std::move(then));
  if (!known.is_listing) list(partition, known, state);
  return nullptr;
}

void OldRecords::with_old_log(
    const Key& key, const std::function<void(Result<const replica::Partition*>, const OldLogPtr&)>& use) {
  const replica::Partition* partition = shard_.find_partition(key.first, key.second);
  if (partition == nullptr)
    return use(fail(Errc::kNotFound, "this broker no longer has the partition"), nullptr);
  const auto old = old_log_of(*partition, [this, key, use] { with_old_log(key, use); });
  if (!old) return use(tl::unexpected<Error>(old.error()), nullptr);
  if (*old) use(partition, *old);
}

// A broker or the operator may have filled a gap since the listing, and the leader may have marked the
// partition as tiered. Returns true if the partition will be listed again for that reason.
bool OldRecords::doubt_listing(const Key& key) {
  Known& known = known_of(key);
  if (!known.old_log || known.is_listing || shard_.now_ns() - known.listed_ns < kGapIsTrustedNs) return false;
  const archive::OldLog& old = *known.old_log;
  if (old.gaps().empty() && !old.is_tiering_off()) return false;
  const archive::Piece* before =
      old.timeline().find_before(old.gaps().empty() ? old.end() : old.gaps()[0].from);
  known.outdated_from = std::min(known.outdated_from, before == nullptr ? 0 : before->object.first);
  return true;
}

// While the leader stays, the objects below the earlier log start do not change.
void OldRecords::list(const replica::Partition& partition, Known& known, const LogState& state) {
  known.is_listing = true;
  const Offset unchanged = known.listed.leader_epoch == state.leader_epoch ? known.listed.start : 0;
  const archive::RemovalWatch* removals = shard_.archive().removals_of(partition);
  const ListTask task{key_of(partition),
                      std::min(unchanged, std::exchange(known.outdated_from, INT64_MAX)),
                      state,
                      partition.log().size_bytes(),
                      archive::epochs_of(partition.log()),
                      removals ? removals->pending().raises : partition.log().raised_retentions()};
  faults_.begin(address_of(partition));
  cache().run([this, &store = cache().store(), task = task, address = address_of(partition),
               may_inherit = partition.is_copy && task.from == 0]() mutable {
    auto found = archive::list_segments(store, address, task.from);
    if (found && may_inherit) {
      auto heritage = archive::read_heritage(store, address);
      heritage ? void(task.heritage = std::move(*heritage)) : void(found = tl::unexpected(heritage.error()));
    }
    shard_.post([this, task = std::move(task), found = std::move(found)] { on_listed(task, found); });
  });
}

void OldRecords::on_listed(const ListTask& task, const Result<archive::SegmentListing>& found) {
  Known& known = partitions_[task.key];
  known.is_listing = false;
  faults_.end(task.key, "", status_from(found));
  if (found) {
    std::vector<archive::SegmentObject> objects = std::move(known.stored.objects);
    std::erase_if(objects, [&](const auto& object) { return object.first >= task.from; });
    objects.insert(objects.end(), found->objects.begin(), found->objects.end());
    if (!known.vanished.empty() &&
        std::ranges::find(objects, known.vanished, &archive::SegmentObject::name) == objects.end())
      known.vanished.clear();
    known.stored = *found;  // each listing has all marks
    known.stored.objects = std::move(objects);
    const archive::OldLog::LocalLog log{task.state.start, task.log_bytes, task.state.retention_bytes,
                                        task.epochs, task.raises};
    if (task.heritage) known.heritage = *task.heritage;
    known.old_log = std::make_shared<const archive::OldLog>(known.stored, log, known.heritage);
    known.listed = task.state;
    known.listed_ns = shard_.now_ns();
    make_room(known);
  } else {
    known.outdated_from = std::min(known.outdated_from, task.from);
  }
  for (const auto& then : std::exchange(known.waiting, {})) then();
}

void OldRecords::delete_before(const replica::Partition& partition, Offset offset,
                               std::function<void(Status)> done) {
  faults_.begin(address_of(partition));
  cache().run([this, &store = cache().store(), key = key_of(partition), address = address_of(partition),
               offset, epochs = archive::epochs_of(partition.log()), done = std::move(done)] {
    const Status marked = archive::delete_records(store, address, offset, epochs);
    shard_.post([this, key, marked, done] {
      faults_.end(key, kDeletionMarks, marked);
      known_of(key).outdated_from = 0;
      const Status paused = faults_.check_pause(key, kDeletionMarks);
      done(paused ? marked : paused);
    });
  });
}

// ---- gaps

// The archive of a compacted topic has values whose keys were deleted later.
Offset OldRecords::first_undeleted(const replica::Partition& partition, const archive::OldLog& old) const {
  if (partition.log().config().compact_policy) return old.end();
  const archive::RemovalWatch* removals = shard_.archive().removals_of(partition);
  return std::min(std::max({old.trimmed_until(), trimmed_until(partition),
                            removals ? removals->trimmed() : partition.log().purged_until()}),
                  old.end());
}

// The topic's retention decides what consumers can read. The objects stay.
Offset OldRecords::first_readable(const replica::Partition& partition, Reach reach,
                                  const archive::OldLog& old) const {
  if (reach == Reach::kWhole) return old.first_stored();
  const storage::LogConfig& config = partition.log().config();
  const int64_t retention = config.total_retention_ms;
  const TimestampMs since = retention < 0 ? 0 : shard_.node().clock.wall_ms() - retention;
  return std::max(old.first_retained(since, !config.remote_copy_disabled), first_undeleted(partition, old));
}

// Clients repeat their requests, so each gap is reported once a minute at most.
void OldRecords::report_gap(const archive::PartitionAddress& address, const archive::OffsetRange& gap,
                            std::string_view consequence) {
  auto& reported_ns = known_of({address.topic_id, address.partition}).reported_ns;
  const int64_t now = shard_.now_ns();
  std::erase_if(reported_ns, [now](const auto& one) { return now - one.second >= kGapReportEveryNs; });
  if (reported_ns.try_emplace(gap.from, now).second)
    shard_.archive().service().problems.note_gap(address, gap, consequence);
}

wire::ArchiveNotes OldRecords::notes_of(const replica::Partition& partition, Reach reach) const {
  wire::ArchiveNotes notes;
  if (const auto fault = faults_.of(key_of(partition))) {
    notes.fault = fault->message;
    notes.is_damaged = fault->code == Errc::kCorruption;
  }
  const auto known = partitions_.find(key_of(partition));
  if (known == partitions_.end() || !known->second.old_log) return notes;
  const Offset first = first_readable(partition, reach, *known->second.old_log);
  if (reach == Reach::kWhole) notes.trimmed_until = first_undeleted(partition, *known->second.old_log);
  for (const archive::OffsetRange& gap : known->second.old_log->gaps()) {
    if (gap.until > first && notes.gaps.size() < kMostNotedGaps)
      notes.gaps.push_back({std::max(gap.from, first), gap.until});
  }
  return notes;
}

// ---- reads

// Returns null while the piece is being loaded.
Result<ArchiveCache::SegmentPtr> OldRecords::load(const replica::Partition& partition, const OldLogPtr& old,
                                                  const archive::Piece& piece,
                                                  const std::function<void()>& ready) {
  const std::string name = piece.object.name();
  TRIBUTARY_TRY(faults_.check_pause(key_of(partition), name));
  const archive::PartitionAddress address = address_of(partition);
  const auto loaded = [this, ready, key = key_of(partition), object = piece.object](const Status& status) {
    shard_.post([this, ready, key, object, status] {
      (void)on_loaded(key, object, status);
      ready();
    });
  };
  const ArchiveCache::History history = history_of(partition.log(), old);
  auto segment = cache().find(address, history, piece, loaded);
  segment ? faults_.note_success(key_of(partition), name) : faults_.begin(address);
  // Whoever reads one piece will soon want the next.
  const archive::Piece* next = old->timeline().find(piece.until);
  if (segment && next != nullptr && next->from < old->end())
    (void)cache().find(address, history, *next, [](const Status&) {});
  return segment;
}

// Returns the error that the reader gets. An object that is not found for the first time is no error: the
// next listing shows whether it has expired or has left a gap.
Status OldRecords::on_loaded(const Key& key, const archive::SegmentObject& object, const Status& outcome) {
  Known& known = known_of(key);
  const bool is_missing = !outcome && outcome.error().code == Errc::kNotFound;
  const bool awaits_listing = known.outdated_from == 0 || known.is_listing;
  if (is_missing && !known.is_listing) known.outdated_from = 0;
  if (!outcome && outcome.error().code == Errc::kCorruption)  // a repaired object may have another size
    known.outdated_from = std::min(known.outdated_from, object.first);
  const bool has_vanished =
      is_missing && (std::exchange(known.vanished, object.name()) != object.name() || awaits_listing);
  faults_.end(key, object.name(), has_vanished ? Status{} : outcome);
  return faults_.check_pause(key, object.name());
}

Result<OldRecords::Read> OldRecords::plan_read(const replica::Partition& partition, Reach reach,
                                               const std::optional<Consumer>& consumer,
                                               storage::ReadRequest request,
                                               const std::function<void()>& ready) {
  TRIBUTARY_ASSIGN(const OldLogPtr old, old_log_of(partition, ready));
  if (!old) return Read{};
  const Offset asked = request.offset;
  if (asked < first_readable(partition, reach, *old)) {
    if (doubt_listing(key_of(partition))) return plan_read(partition, reach, consumer, request, ready);
    return fail(Errc::kOutOfRange, fmt::format("offset {} is no longer kept", asked));
  }
  const auto as_read = [](storage::ReadPlan plan) { return Read{std::move(plan)}; };
  const bool is_committed = request.isolation == storage::Isolation::kCommitted;
  const Offset end = std::min(old->end(), is_committed ? open_from(partition.log()) : INT64_MAX);
  while (request.offset < old->end()) {
    if (const auto hole = old->hole_at(request.offset)) {
      if (hole->is_gap && doubt_listing(key_of(partition)))
        return old_log_of(partition, ready).map([](const OldLogPtr&) { return Read{}; });
      if (hole->is_gap) report_gap(address_of(partition), hole->offsets, "so consumers cannot read them");
      if (!consumer ||
          (hole->is_gap && gap_notices_.refuse(*consumer, key_of(partition), asked, *hole, shard_.now_ns())))
        return Read{.hole = hole};
      request.offset = hole->offsets.until;
      continue;
    }
    if (request.offset >= end) {  // the reader waits for the transaction, as one at the log's start does
      request.offset = old->end();
      return partition.log().plan_read(request, partition.high_watermark()).map(as_read);
    }
    const archive::Piece& piece = *old->timeline().find(request.offset);
    TRIBUTARY_ASSIGN(const auto segment, load(partition, old, piece, ready));
    if (!segment) return Read{};
    if (request.offset < segment->records_end()) return segment->plan_read(request, end).map(as_read);
    request.offset = std::min(piece.until, old->end());
    if (!consumer) break;
  }
  if (!consumer || request.offset >= partition.last_stable_offset())
    return Read{.hole = archive::OldLog::Hole{{asked, request.offset}}};
  return partition.log().plan_read(request, partition.high_watermark()).map(as_read);
}

// ---- lookups

void OldRecords::find_start(const replica::Partition& partition, Reach reach,
                            std::function<void(Result<Offset>)> done) {
  doubt_listing(key_of(partition));
  with_old_log(key_of(partition),
               [this, reach, done = std::move(done)](const auto& here, const OldLogPtr& old) {
                 done(here.map([&](const auto* one) { return first_readable(*one, reach, *old); }));
               });
}

void OldRecords::find_epoch_end(const replica::Partition& partition, LeaderEpoch epoch,
                                std::function<void(EpochEnd)> done) {
  with_old_log(key_of(partition), [epoch, done = std::move(done)](const auto& here, const OldLogPtr& old) {
    done(here.map([&](const auto*) { return old->timeline().end_offset_for_epoch(epoch); }));
  });
}

void OldRecords::look_up(const replica::Partition& partition, Reach reach, TimestampMs timestamp,
                         std::function<void(Found)> done) {
  with_old_log(key_of(partition), [this, reach, timestamp, done = std::move(done)](const auto& here,
                                                                                   const OldLogPtr& old) {
    here ? search(**here, old, reach, timestamp, done) : done(tl::unexpected<Error>(here.error()));
  });
}

void OldRecords::search(const replica::Partition& partition, const OldLogPtr& old, Reach reach,
                        TimestampMs timestamp, const std::function<void(Found)>& done) {
  const archive::PartitionAddress address = address_of(partition);
  const Offset first = first_readable(partition, reach, *old);
  const auto finish = [=, this, key = key_of(partition)](const Found& found,
                                                         const archive::SegmentObject& last) {
    if (const Status loaded = on_loaded(key, last, status_from(found)); !found) {
      const replica::Partition* here = loaded ? shard_.find_partition(key.first, key.second) : nullptr;
      if (here != nullptr) return look_up(*here, reach, timestamp, done);
      return done(loaded ? found : tl::unexpected<Error>(loaded.error()));
    }
    const Offset offset = found->offset >= 0 ? found->offset : old->end();
    const auto gap = std::ranges::find(old->gaps(), offset, &archive::OffsetRange::until);
    if (gap != old->gaps().end() && offset > first)
      report_gap(address, *gap, "so a search by timestamp returns an offset after them");
    done(found);
  };
  faults_.begin(address);
  cache().run([this, &cache = cache(), old, history = history_of(partition.log(), old), timestamp, address,
               first, finish, inflated_limit = partition.log().config().inflated_limit] {
    Found found = storage::OffsetAndTimestamp{};
    archive::SegmentObject last;
    for (const archive::Piece& piece : old->timeline().pieces()) {
      if (piece.from >= old->end() || first >= old->end()) break;
      if (piece.until <= first || piece.object.latest < timestamp) continue;
      last = piece.object;
      found = cache.load(address, history, piece).and_then([&](const ArchiveCache::SegmentPtr& segment) {
        return segment
            ->plan_timestamp_lookup(timestamp, std::max(piece.from, first), old->end(), inflated_limit)
            .execute(storage::ReadMode::kBlocking);
      });
      if (!found || found->offset >= 0) break;
    }
    shard_.post([finish, found, last] { finish(found, last); });
  });
}

void OldRecords::look_up_latest(const replica::Partition& partition, Reach reach, TimestampMs at_least,
                                std::function<void(Found)> done) {
  const auto find = [this, reach, at_least, done = std::move(done)](const auto& here, const OldLogPtr& old) {
    if (!here) return done(tl::unexpected<Error>(here.error()));
    TimestampMs latest = at_least;
    const Offset first = first_readable(**here, reach, *old);
    for (const archive::Piece& piece : old->timeline().pieces())
      if (piece.until > first && piece.from < old->end()) latest = std::max(latest, piece.object.latest);
    search(**here, old, reach, latest, done);
  };
  with_old_log(key_of(partition), find);
}

}  // namespace tributary::broker
