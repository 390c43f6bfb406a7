#include "archive/last_uploads.h"

#include <algorithm>

#include "archive/archive_verifier.h"
#include "archive/hold_watch.h"
#include "archive/hour_marker.h"
#include "archive/hourly_writer.h"
#include "archive/late_removals.h"
#include "archive/shard_archive.h"
#include "archive/store_watch.h"
#include "partitions/full_disks.h"
#include "partitions/partition_manager.h"
#include "shard/ask_shard.h"
#include "tributary/archive/expiry.h"
#include "tributary/base/backoff.h"
#include "tributary/base/parse_number.h"

namespace tributary::broker {
namespace {

constexpr std::string_view kDescriptionFile = "/deleted-topic.json";
constexpr int64_t kWaitForLeaderNs = 30'000'000'000;
constexpr int64_t kLateUploadNs =
    5'000'000'000;  // an upload may have been under way when the topic was deleted
constexpr int64_t kLockedObjectsNs = 3'600'000'000'000;
constexpr std::chrono::milliseconds kFirstLastPause{100}, kLongestLastPause{10'000};

// Returns the base offsets of the segments in a folder, in order.
std::vector<Offset> segment_bases(storage::FileSystem& fs, const std::string& folder) {
  std::vector<Offset> bases;
  for (const auto& entry : fs.list(folder).value_or(std::vector<storage::DirectoryEntry>())) {
    const auto base = parse_number<Offset>(std::string_view(entry.name).substr(0, entry.name.find('.')));
    if (base && entry.name.ends_with(".log")) bases.push_back(*base);
  }
  std::ranges::sort(bases);
  return bases;
}

}  // namespace

LastUploads::LastUploads(ArchiveService& service)
    : service_(service),
      fs_(partitions_.manager->file_system()),
      problem_(service.problems, ArchiveTrouble::kUpload),
      tending_(service.pool, [this] { tend(); }),
      uploading_(service.pool, [this] { run(); }) {
  partitions_.manager->set_keeper(*this);
}

void LastUploads::start() {
  for (const std::string& directory : working_log_directories(partitions_)) {
    for (const auto& entry : fs_.list(directory).value_or(std::vector<storage::DirectoryEntry>()))
      if (KeptLog::parse(entry.name)) keep(fmt::format("{}/{}", directory, entry.name), "");
  }
}

void LastUploads::stop() {
  needs_room_ = false;
  tend();
}

std::string LastUploads::describe(Shard& shard, const replica::Partition& partition) {
  const auto log = shard.archive().describe_deleted(partition);
  return log ? to_json(*log) : "";
}

void LastUploads::keep(std::string folder, std::string description) {
  const Lock lock(added_mutex_);
  ++pending_;
  added_.emplace_back(std::move(folder), std::move(description));
  tending_.run_now();
}

void LastUploads::give_way(Shard& shard, const replica::Partition& partition) {
  shard.archive().give_way(partition);
}

void LastUploads::make_room() {
  needs_room_ = true;
  tending_.run_now();
}

// ---- the folders

void LastUploads::tend() {
  Lock adding(added_mutex_);
  const auto added = std::exchange(added_, {});
  adding.unlock();
  for (const auto& [folder, description] : added) adopt(folder, description);
  // While the store works, the uploads free the space.
  if (!needs_room_.exchange(false) || (!is_failing_ && service_.store->delay().empty())) return;
  const Lock lock(mutex_);
  for (const Kept& kept : kept_) {
    if (kept.is_described && &kept != open_ && partitions_.full_disks->is_filling(kept.folder)) shrink(kept);
  }
}

void LastUploads::adopt(const std::string& folder, const std::string& description) {
  const std::string path = folder + std::string(kDescriptionFile);
  // If this fails, a later start takes the log for that of a topic that was deleted in its absence.
  if (!description.empty()) (void)storage::write_file_atomically(fs_, path, description);
  const auto described = archive::parse_deleted_log(
      description.empty() ? storage::read_file(fs_, path).value_or("") : description);
  const KeptLog named = KeptLog::parse(folder).value();
  const archive::DeletedLog log = described.value_or(archive::DeletedLog{named.name.topic});
  const Lock lock(mutex_);
  kept_.push_back({folder,
                   {node_.cluster_id, log.topic, named.topic_id, named.name.partition},
                   log,
                   described.has_value()});
  if (kept_.back().needs_only_marks()) remove_segments(kept_.back(), INT64_MAX);
  waiting_rounds_ = 0;
  uploading_.run_now();
}

// What the archive has goes first. If the disk is still filling at the next call, so does the rest.
void LastUploads::shrink(const Kept& kept) {
  const archive::LastTerm& term = kept.log.term;
  if (remove_segments(kept, term.archived) > 0 ||
      remove_segments(kept, INT64_MAX, true) < kLeastRoomWorthALoss)
    return;
  if (kept.log.is_backup)
    service_.verifier->lost_offsets().add(kept.address, {std::max(term.archived, kept.log.start), term.end});
  remove_segments(kept, INT64_MAX);
}

// Removes the segments that have only offsets below this one, and returns their size.
uint64_t LastUploads::remove_segments(const Kept& kept, Offset below, bool only_counts) {
  const std::vector<Offset> bases = segment_bases(fs_, kept.folder);
  uint64_t bytes = 0;
  for (size_t i = 0; i < bases.size() && (i + 1 < bases.size() ? bases[i + 1] : INT64_MAX) <= below; ++i) {
    const std::string stem = fmt::format("{}/{:020}", kept.folder, bases[i]);
    bytes += fs_.size_of(stem + ".log").value_or(0);
    if (only_counts) continue;
    for (const char* suffix : {".log", ".index", ".timeindex", ".txnindex"}) (void)fs_.remove(stem + suffix);
  }
  return bytes;
}

void LastUploads::end_pending(Kept& kept) {
  if (std::exchange(kept.is_pending, false)) --pending_;
}

// The log of a topic that was deleted in this broker's absence is never removed, like all stray logs.
void LastUploads::release(Kept& kept, Step step) {
  end_pending(kept);
  const bool stays = step == Step::kLeftToOperator || !kept.is_described;
  const std::string folder = kept.folder,
                    renamed = stays ? as_stray_folder(folder) : as_deleted_folder(folder);
  Lock lock(mutex_);
  kept_.erase(std::ranges::find(kept_, &kept, [](const Kept& one) { return &one; }));
  lock.unlock();
  Status done = fs_.rename(folder, renamed);
  if (done && !stays) done = fs_.remove_all(renamed);
  if (!done) return spdlog::error("{}", done.error().message);
  if (stays)
    spdlog::warn("{} has the log of a deleted topic; delete the directory if you do not need it", renamed);
}

// ---- the store

void LastUploads::run() {
  Lock lock(mutex_);
  std::vector<Kept*> all;
  for (Kept& kept : kept_) all.push_back(&kept);
  lock.unlock();
  Round round{ask_shard(*node_.shards[0], [](Shard& shard) { return shard.image(); })};
  size_t left = all.size();
  for (Kept* kept : all) {
    if (round.failed.contains(kept->address.topic_id) || node_.clock.monotonic_ns() < kept->not_before_ns)
      continue;
    const Result<Step> step = advance(*kept, round);
    if (step && *step != Step::kWaiting) {
      release(*kept, *step);
      --left;
    }
    if (step) continue;
    round.failed.insert(kept->address.topic_id);
    problem_.raise(fmt::format("cannot {} of the deleted topic {}, trying again later: {}",
                               kept->is_pending ? "finish the archive" : "delete the objects",
                               kept->address.topic, step.error().message));
    if (step.error().code == Errc::kIo || step.error().code == Errc::kCancelled) break;
  }
  is_failing_ = !round.failed.empty();
  if (!is_failing_) problem_.clear();
  if (left == 0) return;
  const auto pause = doubled(kFirstLastPause, std::min(waiting_rounds_++, 10), 10);
  uploading_.run_after(std::min({pause, service_.interval.load(), kLongestLastPause}));
}

// The topics of a held cluster stay out of the archive, because a recovery has set their records aside.
Result<LastUploads::Step> LastUploads::advance(Kept& kept, Round& round) {
  if (service_.hold_watch->is_replaced()) return Step::kLeftToOperator;
  if (service_.problems.has(ArchiveTrouble::kHold)) return Step::kDone;
  if (kept.needs_only_marks()) {
    TRIBUTARY_TRY(store_late_removals(service_, kept.address, kept.log.term.leader_epoch, {kept.log.start}));
    return Step::kDone;
  }
  TRIBUTARY_ASSIGN(const bool is_kept_for_backup, is_backup(kept, round));
  if (!is_kept_for_backup && !kept.is_described) return Step::kLeftToOperator;
  TRIBUTARY_TRY(service_.hold_watch->allow_writes());
  return is_kept_for_backup ? finish(kept, round) : purge(kept, round);
}

Result<bool> LastUploads::is_backup(const Kept& kept, Round& round) {
  const archive::PartitionAddress& address = kept.address;
  if (!kept.is_described)
    return ask_shard(*node_.shards[0],
                     [&](Shard& shard) { return shard.archive().is_backed_up(address.topic); });
  if (kept.log.is_backup) return true;
  if (const auto known = round.is_backup.find(address.topic_id); known != round.is_backup.end())
    return known->second;
  TRIBUTARY_ASSIGN(const bool was, archive::was_backed_up(*service_.store, address.cluster_id, address.topic,
                                                          address.topic_id));
  return round.is_backup[address.topic_id] = was;
}

// If two replicas do the work, their objects overlap, which does no harm.
bool LastUploads::waits_for_leader(Kept& kept, const Round& round) const {
  const auto leader = round.image->find_broker(kept.log.leader);
  if (kept.log.leader == node_.node_id || !leader || leader->fenced) return false;
  const int64_t now = node_.clock.monotonic_ns();
  kept.waits_since_ns = kept.waits_since_ns.value_or(now);
  return now - *kept.waits_since_ns < kWaitForLeaderNs;
}

Result<LastUploads::Step> LastUploads::finish(Kept& kept, Round& round) {
  archive::ObjectStore& store = *service_.store;
  const archive::PartitionAddress& address = kept.address;
  if (round.busy_leaders.contains(kept.log.leader) && waits_for_leader(kept, round)) return Step::kWaiting;
  TRIBUTARY_ASSIGN(const archive::SegmentListing marks, archive::list_marks(store, address));
  archive::LastTerm term = kept.log.term;
  if (archive::is_finished(marks, term)) return Step::kDone;
  if (!marks.last_end && waits_for_leader(kept, round)) {
    round.busy_leaders.insert(kept.log.leader);
    return Step::kWaiting;
  }
  if (!kept.is_described) {
    TRIBUTARY_ASSIGN(const auto stored,
                     archive::read_topic(store, address.cluster_id, address.topic, address.topic_id));
    if (!stored.has_manifest) return Step::kLeftToOperator;
    term.is_complete = stored.manifest.replicas == 1;
    term.is_tiered = stored.manifest.is_tiered();
  } else if (!round.with_manifest.contains(address.topic_id)) {
    TRIBUTARY_TRY(keep_manifest(kept));
    round.with_manifest.insert(address.topic_id);
  }
  Lock lock(mutex_);
  open_ = &kept;
  lock.unlock();
  Result<Step> step = upload(kept, term);
  lock.lock();
  open_ = nullptr;
  return step;
}

Result<LastUploads::Step> LastUploads::upload(const Kept& kept, archive::LastTerm term) {
  const std::vector<Offset> bases = segment_bases(fs_, kept.folder);
  storage::LogProbe probe;
  storage::LogOptions options;
  options.fs = &fs_;
  options.directory = kept.folder;
  options.name = {kept.address.topic, kept.address.partition};
  options.probe = &probe;
  options.now = node_.clock.wall_ms();
  options.log_start_offset = std::max(kept.log.start, bases.empty() ? term.end : bases.front());
  options.recovery_point = kept.log.recovery_point;
  options.first_dirty_offset = INT64_MAX;
  options.cancelled = &service_.cancelled;
  const auto log = storage::Log::open(std::move(options));
  if (!log && log.error().code == Errc::kCorruption) return Step::kLeftToOperator;
  if (!log) return tl::unexpected<Error>(log.error());
  if (!kept.is_described) {
    term.leader_epoch = std::max((*log)->latest_epoch(), LeaderEpoch{0});
    term.first_expected = (*log)->start_offset();
  }
  Random random = Random::from_system();
  TRIBUTARY_ASSIGN(const bool is_whole, archive::finish_partition(*service_.store, kept.address, **log, term,
                                                                  random, node_.clock.wall_ms()));
  if (kept.log.is_hourly) {
    // The files of the topic may be closed already. If this fails, the marker tries again.
    (void)archive::HourlyPartition(service_.hourly_writer->target(), kept.address)
        .finish(node_.clock.wall_ms());
    service_.hour_marker->note_deleted(archive::HourlyTopic::of(kept.address));
  }
  return is_whole ? Step::kDone : Step::kLeftToOperator;
}

// The topic may have been promoted, or its source replaced, since its last manifest. With that manifest,
// links would take the last records for those of another topic after a restore, and copy them twice.
Status LastUploads::keep_manifest(const Kept& kept) {
  archive::ObjectStore& store = *service_.store;
  const auto& [cluster_id, topic, id, partition] = kept.address;
  archive::TopicManifest manifest = kept.log.manifest;
  if (manifest.partitions == 0) return {};
  TRIBUTARY_ASSIGN(const auto stored, archive::read_topic(store, cluster_id, topic, id));
  // The notes of the links may have been removed just before the topic.
  if (manifest.layout.empty()) manifest.layout = stored.manifest.layout;
  if (manifest.record.empty()) {
    manifest.record = stored.manifest.record;
    manifest.restored_from = stored.manifest.restored_from;
    manifest.is_restoring = stored.manifest.is_restoring;
  }
  if (manifest.is_tiered()) TRIBUTARY_TRY(archive::mark_backup(store, cluster_id, topic, id));
  // DepartedTopics marks only the topics that it finds in the store, with the time at which it finds them.
  if (stored.deleted == 0 || stored.deleted > kept.log.deleted)
    TRIBUTARY_TRY(archive::mark_deleted(store, cluster_id, topic, id, kept.log.deleted));
  if (stored.has_manifest && manifest == stored.manifest) return {};
  // A later topic of this name must have the later manifest, however long this upload has waited.
  const TimestampMs time = std::max(kept.log.deleted, stored.written + 1);
  return store.put(archive::manifest_key(cluster_id, topic, id, time, Random::from_system().next()),
                   as_bytes(archive::to_json(manifest)));
}

// The replicas of the first partition do this for the whole topic, twice.
Result<LastUploads::Step> LastUploads::purge(Kept& kept, const Round& round) {
  const archive::PartitionAddress& address = kept.address;
  if (address.partition != 0) return Step::kDone;
  if (kept.is_pending) {
    const Lock lock(mutex_);
    remove_segments(kept, INT64_MAX);
  }
  end_pending(kept);
  if (waits_for_leader(kept, round)) return Step::kWaiting;
  const std::string path =
      fmt::format("{}/{}/{}/", address.cluster_id, address.topic, address.topic_id.to_string());
  const Status removed = archive::remove_topic(*service_.store, path, [] { return true; });
  const bool is_locked =
      !removed && removed.error().code == Errc::kInvalidArgument && service_.store_watch->is_write_once();
  if (!is_locked) TRIBUTARY_TRY(removed);
  if (removed && kept.not_before_ns > 0) return Step::kDone;
  kept.not_before_ns = node_.clock.monotonic_ns() + (is_locked ? kLockedObjectsNs : kLateUploadNs);
  return Step::kWaiting;
}

}  // namespace tributary::broker
