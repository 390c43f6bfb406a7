
#include <algorithm>

#include "fs/segment_name.h"
#include "fs/whole_file.h"
#include "log/log_impl.h"
#include "segment/producer_snapshot.h"
#include "tributary/base/assert.h"

namespace tributary::storage {

namespace {

// Always the same for a segment, so that a restart does not change when the segment is rolled.
int64_t jitter_of(const TopicPartition& name, Offset base, int64_t maximum) {
  if (maximum <= 0) return 0;
  Random random(std::hash<std::string>{}(name.topic) ^ (static_cast<uint64_t>(name.partition) << 32) ^
                static_cast<uint64_t>(base));
  return static_cast<int64_t>(random.below(static_cast<uint64_t>(maximum)));
}

}  // namespace

// Creates an empty file. If an earlier segment has left a file with this name, its content is removed.
Result<std::shared_ptr<File>> Log::Impl::create_empty(Offset base, std::string_view suffix) {
  TRIBUTARY_ASSIGN(std::shared_ptr<File> file,
                   fs.open(segment_path(*directory, base, suffix), OpenMode::kCreate));
  TRIBUTARY_ASSIGN(const uint64_t size, file->size());
  if (size > 0) TRIBUTARY_TRY(file->truncate(0));
  return file;
}

// The log writes the indexes when it closes the segment, but tools look for them earlier. The index files are
// created first, because they mean nothing without a .log file.
Result<std::shared_ptr<File>> Log::Impl::create_segment_files(Offset base) {
  TRIBUTARY_TRY(create_empty(base, kOffsetIndexSuffix));
  TRIBUTARY_TRY(create_empty(base, kTimeIndexSuffix));
  TRIBUTARY_ASSIGN(auto file, create_empty(base, kLogSuffix));
  note_directory_change();
  return file;
}

void Log::Impl::set_active(Offset base, std::shared_ptr<File> file, TimestampMs created) {
  active = std::make_unique<ActiveSegment>(base, std::move(file), created);
  set_jitter();
}

void Log::Impl::set_jitter() {
  active->roll_jitter_ms = jitter_of(name, active->base, config.segment_jitter_ms);
}

Status Log::Impl::write_snapshot(Offset at, std::span<const ProducerState::Undo> pending) {
  if (!snapshots.empty() && snapshots.back() >= at) return {};
  producers.check_invariants();
  TRIBUTARY_ASSIGN(auto file, write_whole(fs, segment_path(*directory, at, kSnapshotSuffix),
                                          encode_snapshot(producers, pending)));
  snapshots.push_back(at);
  unsynced.push_back(std::move(file));
  note_directory_change();
  return {};
}

// Begins a segment at `base`, the offset of the first staged batch that is not written yet.
Status Log::Impl::roll(Offset base, size_t first_unwritten) {
  TRIBUTARY_ASSERT(!torn_tail, "{} would seal a segment with a torn tail", *directory);
  check_invariants();
  TRIBUTARY_ASSIGN(const auto index_files, active->write_indexes(fs, *directory));
  unsynced.insert(unsynced.end(), index_files.begin(), index_files.end());
  const auto pending = std::count_if(staged.begin() + static_cast<ptrdiff_t>(first_unwritten), staged.end(),
                                     [](const StagedBatch& batch) { return batch.has_undo; });
  TRIBUTARY_TRY(write_snapshot(base, std::span(undo).last(static_cast<size_t>(pending))));
  TRIBUTARY_ASSIGN(auto file, create_segment_files(base));

  unsynced.push_back(active->log);
  if (active->txn_index) unsynced.push_back(active->txn_index);
  note_directory_change();
  SegmentList list = *sealed;
  list.push_back(active->seal(fs, directory));
  replace_sealed(std::move(list));
  set_active(base, std::move(file), last_now);
  return {};
}

}  // namespace tributary::storage
