#include "archive/old_records.h"

#include <algorithm>

#include "archive/archive_cache.h"
#include "archive/archive_context.h"
#include "archive/shard_archive.h"
#include "tributary/archive/succession.h"

namespace tributary::broker {

namespace {
// That many take 75 MB. A partition with little traffic has a hundred thousand after a year.
constexpr size_t kMostObjects = 500'000;
constexpr int64_t kFaultLastsNs = 1'000'000'000;

// retention.bytes counts for all that can be read: what the log has, and the newest objects before it.
Offset first_within(int64_t retention_bytes, const archive::Timeline& timeline, uint64_t log_bytes,
                    Offset log_start) {
  if (retention_bytes < 0) return 0;
  const auto pieces = timeline.pieces();
  size_t first = pieces.size();
  for (uint64_t newer = log_bytes; first > 0 && newer < static_cast<uint64_t>(retention_bytes); --first) {
    if (pieces[first - 1].from < log_start) newer += pieces[first - 1].object.size;
  }
  return first == 0 ? 0 : pieces[first - 1].until;
}

}  // namespace

bool OldRecords::has_some(const replica::Partition& partition, Reach reach) const {
  const bool is_stored = partition.log().config().remote_storage ||
                         (reach == Reach::kWhole && shard_.archive().is_backed_up(partition.name().topic));
  return is_stored && partition.log().start_offset() > 0 &&
         shard_.context<ArchiveContext>().archive_cache != nullptr;
}

archive::PartitionAddress OldRecords::address_of(const replica::Partition& partition) const {
  return {shard_.context().cluster_id, partition.name().topic, partition.topic_id(),
          partition.name().partition};
}

OldRecords::Known& OldRecords::known_of(const Key& key) {
  Known& known = partitions_[key];
  known.used = ++uses_;
  return known;
}

// Forgets the partitions that were not used for the longest time.
void OldRecords::make_room(const Known& latest) {
  size_t objects = 0;
  for (const auto& [key, known] : partitions_) objects += known.stored.objects.size() + 1;
  while (objects > kMostObjects) {
    const auto oldest = std::ranges::min_element(partitions_, {}, [&](const auto& one) {
      return one.second.is_listing || &one.second == &latest ? UINT64_MAX : one.second.used;
    });
    if (oldest->second.is_listing || &oldest->second == &latest) return;
    objects -= oldest->second.stored.objects.size() + 1;
    partitions_.erase(oldest);
  }
}

Result<OldRecords::TimelinePtr> OldRecords::timeline_of(const replica::Partition& partition,
                                                        std::function<void()> then) {
  Known& known = known_of({partition.topic_id(), partition.name().partition});
  if (shard_.now_ns() < known.retry_ns) return fail(Errc::kIo, known.fault);
  // Another leader may have deleted records, or stored other ones.
  if (known.epoch != partition.leader_epoch()) known.timeline = nullptr;
  if (known.timeline && known.log_start == partition.log().start_offset()) return known.timeline;
  known.waiting.push_back(std::move(then));
  if (!known.is_listing) list(partition, known);
  return nullptr;
}

// What was below the log start has not changed since.
void OldRecords::list(const replica::Partition& partition, Known& known) {
  known.is_listing = true;
  const storage::Log& log = partition.log();
  const ListTask task{{partition.topic_id(), partition.name().partition},
                      known.timeline ? known.log_start : 0,
                      log.start_offset(),
                      log.size_bytes(),
                      log.config().total_retention_bytes,
                      partition.leader_epoch(),
                      archive::epochs_of(log)};
  ArchiveCache& cache = *shard_.context<ArchiveContext>().archive_cache;
  cache.run([this, &cache, task, address = address_of(partition)] {
    auto found = archive::list_segments(cache.store(), address, task.from);
    shard_.post([this, task, found = std::move(found)] { on_listed(task, found); });
  });
}

void OldRecords::on_listed(const ListTask& task, const Result<archive::SegmentListing>& found) {
  Known& known = partitions_[task.key];
  known.is_listing = false;
  if (found) {
    archive::SegmentListing& stored = known.stored;
    std::erase_if(stored.objects, [&](const auto& object) { return object.first >= task.from; });
    stored.objects.insert(stored.objects.end(), found->objects.begin(), found->objects.end());
    stored.epochs = found->epochs;
    stored.deletions.insert(found->deletions.begin(), found->deletions.end());
    auto timeline = std::make_shared<Timeline>(Timeline{archive::Timeline::of_log(stored, task.epochs)});
    timeline->within_bytes = first_within(task.retention_bytes, *timeline, task.log_bytes, task.log_start);
    timeline->drop_before(timeline->deleted_until());
    known.epoch = task.epoch;
    known.timeline = std::move(timeline);
    known.log_start = task.log_start;
    make_room(known);
  } else {
    note_fault(known, found.error());
  }
  for (const auto& then : std::exchange(known.waiting, {})) then();
}

void OldRecords::delete_before(const replica::Partition& partition, Offset offset,
                               std::function<void(Status)> done) {
  ArchiveCache& cache = *shard_.context<ArchiveContext>().archive_cache;
  const archive::Deletion deletion{offset, partition.leader_epoch()};
  cache.run([this, &cache, address = address_of(partition), deletion,
             epochs = archive::epochs_of(partition.log()), done = std::move(done)] {
    const Status noted = archive::delete_records(cache.store(), address, deletion.until, epochs);
    shard_.post([this, key = Key{address.topic_id, address.partition}, deletion, noted, done] {
      Known& known = known_of(key);
      if (noted) {
        known.stored.deletions.insert(deletion);
        known.timeline = nullptr;
        known.retry_ns = 0;
      } else {
        note_fault(known, noted.error());
      }
      done(noted);
    });
  });
}

// An object may be gone: then another listing shows it.
void OldRecords::note_fault(Known& known, const Error& error) {
  if (error.code == Errc::kNotFound) known.timeline = nullptr;
  known.fault = error.message;
  known.retry_ns = shard_.now_ns() + kFaultLastsNs;
  if (shard_.context().storage_log.allow(shard_.now_ns()))
    spdlog::error("cannot read old records from the archive: {}", error.message);
}

// The topic's retention counts for what consumers can read. The objects stay.
Offset OldRecords::first_readable(const replica::Partition& partition, Reach reach,
                                  const Timeline& timeline) const {
  const bool is_whole = reach == Reach::kWhole;
  const int64_t retention = is_whole ? -1 : partition.log().config().total_retention_ms;
  const Offset log_start = partition.log().start_offset();
  const archive::Piece* first =
      timeline.find_time(retention < 0 ? 0 : shard_.context().clock.wall_ms() - retention);
  if (first == nullptr) return log_start;
  return std::min(std::max(first->from, is_whole ? 0 : timeline.within_bytes), log_start);
}

Offset OldRecords::end_of_gap(const replica::Partition& partition, Offset offset) const {
  const auto known = partitions_.find({partition.topic_id(), partition.name().partition});
  if (known == partitions_.end() || !known->second.timeline) return offset;
  const archive::Piece* next = known->second.timeline->find(offset);
  return std::max(offset, std::min(next == nullptr ? INT64_MAX : next->from, known->second.log_start));
}

void OldRecords::note_gap(const replica::Partition& partition, Offset from, Offset until) {
  if (from < until && shard_.context().storage_log.allow(shard_.now_ns()))
    spdlog::error("{}-{}: the archive does not have offsets {} to {}, consumers skip them",
                  partition.name().topic, partition.name().partition, from, until - 1);
}

Result<std::optional<storage::ReadPlan>> OldRecords::plan_read(const replica::Partition& partition,
                                                               Reach reach,
                                                               const storage::ReadRequest& request,
                                                               const std::function<void()>& ready) {
  const Offset log_start = partition.log().start_offset();
  TRIBUTARY_ASSIGN(const TimelinePtr timeline, timeline_of(partition, ready));
  if (!timeline) return std::nullopt;
  // Whoever reads the whole archive decides what to do about a gap, and counts it.
  const bool is_lost = reach == Reach::kWhole && end_of_gap(partition, request.offset) > request.offset;
  if (is_lost || request.offset < first_readable(partition, reach, *timeline))
    return fail(Errc::kOutOfRange, fmt::format("offset {} is no longer kept", request.offset));
  ArchiveCache& cache = *shard_.context<ArchiveContext>().archive_cache;
  const auto loaded = [this, ready,
                       key = Key{partition.topic_id(), partition.name().partition}](const Status& status) {
    shard_.post([this, ready, key, status] {
      if (!status) note_fault(known_of(key), status.error());
      ready();
    });
  };
  const auto as_found = [](storage::ReadPlan plan) { return std::optional(std::move(plan)); };
  const archive::Piece* piece = timeline->find(request.offset);
  while (piece != nullptr && piece->from < log_start) {
    const auto segment = cache.find(address_of(partition), *piece, loaded);
    if (!segment) return std::nullopt;
    const archive::Piece* next = timeline->find(piece->until);
    if (request.offset < segment->records_end()) {
      note_gap(partition, request.offset, piece->from);
      // Whoever reads one piece will soon want the next.
      if (next != nullptr && next->from < log_start)
        (void)cache.find(address_of(partition), *next, [](const Status&) {});
      return segment->plan_read(request, log_start).map(as_found);
    }
    piece = next;
  }
  // An error would send the consumer back to the first offset, and it would read the same records again.
  note_gap(partition, request.offset, log_start);
  storage::ReadRequest from_log = request;
  from_log.offset = log_start;
  return partition.log().plan_read(from_log, partition.high_watermark()).map(as_found);
}

void OldRecords::with_timeline(
    const Key& key, const std::function<void(Result<const replica::Partition*>, const TimelinePtr&)>& use) {
  const replica::Partition* partition = shard_.find_partition(key.first, key.second);
  if (partition == nullptr) return use(fail(Errc::kNotFound, "the partition has left this broker"), nullptr);
  const auto timeline = timeline_of(*partition, [this, key, use] { with_timeline(key, use); });
  if (!timeline) return use(tl::unexpected<Error>(timeline.error()), nullptr);
  if (*timeline) use(partition, *timeline);
}

void OldRecords::find_start(const replica::Partition& partition, Reach reach,
                            std::function<void(Result<Offset>)> done) {
  with_timeline({partition.topic_id(), partition.name().partition},
                [this, reach, done = std::move(done)](const auto& here, const TimelinePtr& timeline) {
                  done(here.map([&](const auto* one) { return first_readable(*one, reach, *timeline); }));
                });
}

void OldRecords::find_epoch_end(const replica::Partition& partition, LeaderEpoch epoch,
                                std::function<void(EpochEnd)> done) {
  with_timeline({partition.topic_id(), partition.name().partition},
                [epoch, done = std::move(done)](const auto& here, const TimelinePtr& timeline) {
                  done(here.map([&](const auto*) { return timeline->end_offset_for_epoch(epoch); }));
                });
}

void OldRecords::look_up(const replica::Partition& partition, Reach reach, TimestampMs timestamp,
                         std::function<void(Found)> done) {
  const auto search = [this, reach, timestamp, done = std::move(done)](const auto& here,
                                                                       const TimelinePtr& timeline) {
    if (!here) return done(tl::unexpected<Error>(here.error()));
    const replica::Partition& one = **here;
    ArchiveCache& cache = *shard_.context<ArchiveContext>().archive_cache;
    cache.run([this, &cache, timeline, timestamp, done, address = address_of(one),
               first = first_readable(one, reach, *timeline), log_start = one.log().start_offset(),
               inflated_limit = one.log().config().inflated_limit] {
      Found found = storage::OffsetAndTimestamp{};
      for (const archive::Piece& piece : timeline->pieces()) {
        if (piece.from >= log_start) break;
        if (piece.from < first || piece.object.latest < timestamp) continue;
        found = cache.load(address, piece).and_then([&](const ArchiveCache::SegmentPtr& segment) {
          return segment->plan_timestamp_lookup(timestamp, piece.from, log_start, inflated_limit)
              .execute(storage::ReadMode::kBlocking);
        });
        if (!found || found->offset >= 0) break;
      }
      shard_.post([done, found] { done(found); });
    });
  };
  with_timeline({partition.topic_id(), partition.name().partition}, search);
}

void OldRecords::look_up_latest(const replica::Partition& partition, Reach reach, TimestampMs at_least,
                                std::function<void(Found)> done) {
  const auto search = [this, reach, at_least, done = std::move(done)](const auto& here,
                                                                      const TimelinePtr& timeline) {
    if (!here) return done(tl::unexpected<Error>(here.error()));
    TimestampMs latest = at_least;
    const Offset first = first_readable(**here, reach, *timeline), log_start = (*here)->log().start_offset();
    for (const archive::Piece& piece : timeline->pieces())
      if (piece.from >= first && piece.from < log_start) latest = std::max(latest, piece.object.latest);
    look_up(**here, reach, latest, done);
  };
  with_timeline({partition.topic_id(), partition.name().partition}, search);
}

}  // namespace tributary::broker
