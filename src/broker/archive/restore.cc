#include "archive/restore.h"

#include <algorithm>

#include "archive/archive_cache.h"
#include "archive/archive_context.h"
#include "archive/shard_archive.h"

namespace tributary::broker {

namespace {

constexpr std::chrono::seconds kRestoreRetry{5}, kRestoreWatchEvery{2}, kRestoreSilence{10};
constexpr std::chrono::milliseconds kArchivePause{250};

// Leaves out transaction markers, and the deleted records with which the first batch may begin.
int64_t count_records(ByteView batches, Offset begin) {
  int64_t records = 0;
  while (const auto batch = wire::BatchView::parse(batches)) {
    if (!batch->is_control())
      records += std::min<int64_t>(batch->record_count(), batch->next_offset() - begin);
    batches = batches.subspan(batch->size());
  }
  return records;
}

Result<std::vector<uint8_t>> read_span(ArchiveCache& cache, const std::string& cluster_id,
                                       archive::SpanReader& reader, Offset from) {
  if (!reader.is_located()) {
    TRIBUTARY_ASSIGN(const auto recorded, cache.recorded_ends(cluster_id));
    TRIBUTARY_TRY(reader.locate(*recorded));
  }
  return reader.read(from);
}

}  // namespace

Restore::Restore(Shard& shard, replica::Partition& partition, const link::MirrorTopic& source)
    : shard_(shard),
      partition_(partition),
      source_{source.cluster_id, source.topic, source.topic_id, partition.name().partition},
      reader_(std::make_shared<archive::SpanReader>(*shard.context<ArchiveContext>().archive_store, source_,
                                                    archive::TimeSpan{source.from_ms, source.until_ms})),
      problem_(shard.context<ArchiveContext>().archive_problems, ArchiveTrouble::kRestore) {
  if (partition.log().start_offset() == partition.log().end_offset()) progress_.notes.restored_records = 0;
  read_next();
}

void Restore::read_next() {
  if (shard_.archive().is_far_behind(partition_)) {
    progress_.awaits_uploads = true;
    shard_.links().note_restored(partition_, progress_);
    timer_ = shard_.timers().after(kArchivePause, [this] { read_next(); });
    return;
  }
  progress_.awaits_uploads = false;
  ArchiveCache& cache = *shard_.context<ArchiveContext>().archive_cache;
  const archive::PartitionAddress copy{shard_.context().cluster_id, partition_.name().topic,
                                       partition_.topic_id(), partition_.name().partition};
  watch_store(kRestoreWatchEvery);
  cache.run([&shard = shard_, &cache, reader = reader_, from = partition_.log().end_offset(), copy,
             cluster_id = source_.cluster_id, is_tiered = partition_.log().config().remote_storage,
             take = while_alive_([this](Found found) { this->take(std::move(found)); })] {
    auto batches = read_span(cache, cluster_id, *reader, from);
    if (const Offset begin = reader->begin(); batches && is_tiered && from == 0 && begin > 0) {
      const Status hidden = archive::delete_until(cache.store(), copy, begin);
      if (!hidden) batches = tl::unexpected<Error>(hidden.error());
    }
    Found found{std::move(batches), reader->begin(), reader->end(), reader->gaps()};
    shard.post([take, found = std::move(found)]() mutable { take(std::move(found)); });
  });
}

// A call to the store repeats its request for a long time before it fails. The operator should know earlier.
void Restore::watch_store(std::chrono::seconds waited) {
  timer_ = shard_.timers().after(kRestoreWatchEvery, [this, waited] {
    ArchiveCache& cache = *shard_.context<ArchiveContext>().archive_cache;
    if (waited >= kRestoreSilence || !cache.store().delay().empty()) report_fault(cache.silence());
    watch_store(waited + kRestoreWatchEvery);
  });
}

void Restore::take(Found found) {
  timer_.cancel();
  report_gaps(found.gaps);
  const Status written = found.batches ? append(found) : tl::unexpected<Error>(found.batches.error());
  if (!written) {
    report_fault(written.error());
    timer_ = shard_.timers().after(kRestoreRetry, [this] { read_next(); });
    return;
  }
  problem_.clear();
  progress_.notes.fault.clear();
  progress_.notes.is_damaged = false;
  progress_.end = found.end;
  progress_.is_done = found.batches->empty();
  shard_.links().note_restored(partition_, progress_);
  if (!progress_.is_done) return read_next();
  spdlog::info("{}-{}: restored up to offset {}", partition_.name().topic, partition_.name().partition,
               partition_.log().end_offset());
}

// An object that vanishes after it was copied is no gap for this restore.
void Restore::report_gaps(const std::vector<archive::OffsetRange>& gaps) {
  std::vector<wire::ArchiveNotes::Gap>& known = progress_.notes.gaps;
  for (const archive::OffsetRange& gap : gaps) {
    const wire::ArchiveNotes::Gap noted{gap.from, gap.until};
    const auto place = std::ranges::lower_bound(known, noted);
    if (gap.until <= partition_.log().end_offset() || (place != known.end() && *place == noted)) continue;
    known.insert(place, noted);
    shard_.context<ArchiveContext>().archive_problems.note_gap(
        source_, gap, fmt::format("so the restored topic {} lacks them", partition_.name().topic));
  }
}

// An empty partition begins where the archive does, so that offsets stay what they were.
Status Restore::append(Found& found) {
  if (partition_.log().end_offset() == 0 && found.begin > 0)
    TRIBUTARY_TRY(partition_.begin_copies_at(found.begin));
  const bool was_empty = partition_.log().start_offset() == partition_.log().end_offset();
  // A write that fails may have stored some of the batches. Their number is then unknown.
  const int64_t records = std::exchange(progress_.notes.restored_records, -1);
  Intake intake(partition_);
  if (!found.batches->empty()) TRIBUTARY_TRY(partition_.append_copies(*found.batches));
  intake.add_to(traffic_of(shard_));
  if (records >= 0) progress_.notes.restored_records = records + count_records(*found.batches, found.begin);
  if (was_empty && partition_.log().start_offset() < found.begin) {  // a part of the batch was deleted
    shard_.archive().skip_until(partition_, found.begin);
    (void)partition_.delete_records_before(found.begin);
  }
  shard_.appended(partition_);
  return {};
}

void Restore::report_fault(const Error& error) {
  progress_.notes.fault = fmt::format("cannot restore {}-{} from {}, trying again until it works: {}",
                                      partition_.name().topic, partition_.name().partition,
                                      shard_.context<ArchiveContext>().archive_store->name(), error.message);
  progress_.notes.is_damaged = error.code == Errc::kCorruption;
  problem_.raise(progress_.notes.fault);
  shard_.links().note_restored(partition_, progress_);
}

}  // namespace tributary::broker
