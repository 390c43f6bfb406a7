#include "archive/restore.h"

#include <algorithm>

#include "archive/archive_cache.h"
#include "archive/archive_service.h"
#include "archive/shard_archive.h"
#include "tributary/archive/fullest_copy.h"
#include "tributary/archive/topic_manifest.h"
#include "tributary/control/topic_names.h"

namespace tributary::broker {

namespace {

constexpr std::chrono::seconds kRestoreRetry{5}, kRestoreWatchEvery{2}, kRestoreSilence{10};
constexpr std::chrono::milliseconds kArchivePause{250};
constexpr size_t kMostInDoubt = 1'000;

// The restored topic may have other settings. Those who read the logs of coordinators need all records.
Result<bool> was_compacted(archive::ObjectStore& store, const archive::PartitionAddress& source) {
  if (control::is_internal_topic(source.topic)) return false;
  TRIBUTARY_ASSIGN(const archive::ArchivedTopic topic,
                   archive::read_topic(store, source.cluster_id, source.topic, source.topic_id));
  const auto policy = topic.manifest.configs.find("cleanup.policy");
  if (policy == topic.manifest.configs.end() || policy->second.find("compact") == std::string::npos)
    return false;
  // The first manifest decides, so that an upgrade does not change what an archive restores.
  std::string prefix = archive::manifest_key(source.cluster_id, source.topic, source.topic_id, 0, 0);
  prefix.resize(prefix.find('0', prefix.rfind('/')));
  TRIBUTARY_ASSIGN(const archive::Listing manifests, store.list({prefix, "", ""}));
  if (manifests.objects.empty()) return topic.manifest.applies_tombstones;
  TRIBUTARY_ASSIGN(const auto text, store.get(manifests.objects.front().key, 0, UINT64_MAX));
  return archive::parse_manifest(as_text(text)).value_or(topic.manifest).applies_tombstones;
}

Result<archive::RestoreReader::Part> read_span(ArchiveCache& cache, const archive::PartitionAddress& source,
                                               archive::TimeSpan span,
                                               std::optional<archive::Retained> retained,
                                               std::optional<archive::RestoreReader>& reader, Offset from,
                                               std::span<const storage::ActiveProducer> open) {
  if (reader && reader->span().is_located()) return reader->read(from, open);
  TRIBUTARY_ASSIGN(const auto recorded, cache.recorded(source.cluster_id));
  if (!reader) {
    TRIBUTARY_ASSIGN(const auto address, archive::fullest_copy(cache.store(), source));
    if (retained)
      retained->log_start = std::max(recorded->logs.start_of(source), recorded->logs.start_of(address));
    TRIBUTARY_ASSIGN(const bool applies_tombstones,
                     span.includes_deleted ? false : was_compacted(cache.store(), source));
    reader.emplace(cache.store(), address, span, std::move(retained), applies_tombstones);
  }
  TRIBUTARY_TRY(reader->span().locate(recorded->ends));
  return reader->read(from, open);
}

archive::TimeSpan times_to_restore(const link::MirrorTopic& source, const storage::LogConfig& config) {
  const int64_t kept_ms = config.remote_storage ? config.total_retention_ms : config.retention_ms;
  if (source.lost_ms == 0 || !config.delete_policy || kept_ms < 0)
    return {source.from_ms, source.until_ms, source.includes_deleted};
  return {std::max<TimestampMs>(source.lost_ms - kept_ms, 0), source.until_ms};
}

// Without its positions, a gathered partition would get its records a second time.
std::optional<archive::Retained> retained_by(const link::MirrorTopic& source) {
  if (source.lost_ms == 0) return std::nullopt;
  if (source.layout.steps.empty()) return archive::Retained{};
  return archive::Retained{0, [](const wire::BatchView& batch) {
                             const auto position = link::decode_position(batch);
                             return position && *position && (*position)->is_complete();
                           }};
}

}  // namespace

Restore::Restore(Shard& shard, replica::Partition& partition, const link::MirrorTopic& source)
    : shard_(shard),
      partition_(partition),
      source_{source.cluster_id, source.topic, source.topic_id, partition.name().partition},
      span_(times_to_restore(source, partition.log().config())),
      retained_(retained_by(source)),
      reader_(std::make_shared<std::optional<archive::RestoreReader>>()),
      problem_(shard.archive().service().problems, ArchiveTrouble::kRestore) {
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
  ArchiveCache& cache = *shard_.archive().service().cache;
  const archive::PartitionAddress copy{shard_.node().cluster_id, partition_.name().topic,
                                       partition_.topic_id(), partition_.name().partition};
  watch_store(kRestoreWatchEvery);
  cache.run([&shard = shard_, &cache, reader = reader_, from = partition_.log().end_offset(), copy,
             source = source_, times = span_, retained = retained_,
             is_tiered = partition_.log().config().remote_storage,
             open = archive::open_transactions_of(partition_.log()),
             take = while_alive_([this](Found found) { this->take(std::move(found)); })] {
    auto part = read_span(cache, source, times, retained, *reader, from, open);
    if (!*reader) return shard.post([take, part] { take(Found{part}); });
    const archive::SpanReader& span = (*reader)->span();
    // What a recovery leaves out has only expired, and is still there for replays.
    const Offset deleted = retained ? span.timeline().trimmed_until() : span.begin();
    if (part && is_tiered && from == 0 && deleted > 0) {
      const Status hidden = archive::delete_until(cache.store(), copy, deleted);
      if (!hidden) part = tl::unexpected<Error>(hidden.error());
    }
    Found found{std::move(part), span.begin(), span.end(), span.gaps(), (*reader)->untimed()};
    shard.post([take, found = std::move(found)]() mutable { take(std::move(found)); });
  });
}

// A call to the store repeats its request for a long time before it fails. The operator should know earlier.
void Restore::watch_store(std::chrono::seconds waited) {
  timer_ = shard_.timers().after(kRestoreWatchEvery, [this, waited] {
    ArchiveCache& cache = *shard_.archive().service().cache;
    if (waited >= kRestoreSilence || !cache.store().delay().empty()) report_fault(cache.silence());
    watch_store(waited + kRestoreWatchEvery);
  });
}

void Restore::take(Found found) {
  timer_.cancel();
  report_gaps(found.gaps);
  if (found.part) report_transactions(*found.part);
  const Status written = found.part ? append(found) : tl::unexpected<Error>(found.part.error());
  if (!written) {
    report_fault(written.error());
    timer_ = shard_.timers().after(kRestoreRetry, [this] { read_next(); });
    return;
  }
  problem_.clear();
  progress_.notes.fault.clear();
  progress_.notes.is_damaged = false;
  progress_.end = found.end;
  progress_.notes.untimed = found.untimed;
  progress_.is_done = found.part->batches.empty() && !found.part->is_searching;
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
    shard_.archive().service().problems.note_gap(
        source_, gap, fmt::format("so the restored topic {} does not have them", partition_.name().topic));
  }
}

void Restore::report_transactions(const archive::RestoreReader::Part& part) {
  for (const Offset first : part.in_doubt) {
    if (in_doubt_.size() == kMostInDoubt || !in_doubt_.insert(first).second) continue;
    spdlog::error(
        "{}-{}: the archive is missing the end of the transaction that begins at offset {}, so it is "
        "restored as aborted, although it may have been committed",
        partition_.name().topic, partition_.name().partition, first);
  }
  progress_.notes.in_doubt.assign(in_doubt_.begin(), in_doubt_.end());
  progress_.notes.unended = part.unended;
}

// An empty partition begins where the archive does, so that offsets stay what they were.
Status Restore::append(Found& found) {
  if (found.part->is_searching) return {};
  if (partition_.log().end_offset() == 0 && found.begin > 0)
    TRIBUTARY_TRY(partition_.begin_copies_at(found.begin));
  const bool was_empty = partition_.log().start_offset() == partition_.log().end_offset();
  // A write that fails may have stored some of the batches. Their number is then unknown.
  const bool is_counted = std::exchange(progress_.notes.restored_records, -1) >= 0;
  std::vector<uint8_t>& batches = found.part->batches;
  Intake intake(partition_);
  if (!batches.empty()) TRIBUTARY_TRY(partition_.append_copies(batches));
  intake.add_to(shard_.traffic());
  records_.add(batches, found.begin);
  progress_.notes.last_commit_ms = records_.last_commit_ms();
  if (is_counted) progress_.notes.restored_records = records_.count();
  if (was_empty && partition_.log().start_offset() < found.begin) {  // a part of the batch was deleted
    shard_.archive().skip_until(partition_, found.begin);
    (void)partition_.delete_records_before(found.begin);
  }
  shard_.appended(partition_);
  return {};
}

void Restore::report_fault(const Error& error) {
  progress_.notes.fault =
      fmt::format("cannot restore {}-{} from {}, will keep retrying: {}", partition_.name().topic,
                  partition_.name().partition, shard_.archive().service().store->name(), error.message);
  progress_.notes.is_damaged = error.code == Errc::kCorruption;
  problem_.raise(progress_.notes.fault);
  shard_.links().note_restored(partition_, progress_);
}

}  // namespace tributary::broker
