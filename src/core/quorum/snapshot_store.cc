#include "snapshot_store.h"

namespace tributary::quorum {

Status SnapshotStore::scan() {
  entries_.clear();
  TRIBUTARY_ASSIGN(const auto listing, fs_->list(directory_));
  for (const auto& file : listing) {
    const std::string path = directory_ + "/" + file.name;
    if (file.name.ends_with(std::string(kSnapshotSuffix) + std::string(kPartSuffix))) {
      TRIBUTARY_TRY(fs_->remove(path));
      continue;
    }
    const auto end = parse_snapshot_name(file.name);
    if (!end) continue;
    TRIBUTARY_ASSIGN(const auto opened, fs_->open(path, storage::OpenMode::kRead));
    TRIBUTARY_ASSIGN(const uint64_t size, opened->size());
    entries_.push_back({*end, size, std::nullopt});
  }
  std::sort(entries_.begin(), entries_.end(), [](const Entry& a, const Entry& b) { return a.end < b.end; });
  return {};
}

uint64_t SnapshotStore::total_bytes() const {
  uint64_t total = 0;
  for (const Entry& entry : entries_) total += entry.size;
  return total;
}

Result<std::unique_ptr<SnapshotFile>> SnapshotStore::read(const OffsetAndEpoch& end) const {
  return read_snapshot_file(*fs_, path_of(end));
}

const SnapshotStore::Entry* SnapshotStore::find(const OffsetAndEpoch& end) const {
  const auto at = std::ranges::find(entries_, end, &Entry::end);
  return at == entries_.end() ? nullptr : &*at;
}

Result<std::vector<uint8_t>> SnapshotStore::read_part(const Entry& snapshot, uint64_t position,
                                                      size_t max_bytes) const {
  TRIBUTARY_ASSIGN(const auto file, fs_->open(path_of(snapshot.end), storage::OpenMode::kRead));
  std::vector<uint8_t> part(std::min<uint64_t>(max_bytes, snapshot.size - position));
  TRIBUTARY_ASSIGN(const size_t read, file->read_at(position, part, storage::ReadMode::kBlocking));
  if (read == part.size()) return part;
  return fail(Errc::kCorruption, "snapshot " + path_of(snapshot.end) + " is shorter than it was");
}

Status SnapshotStore::write(const SnapshotParameters& parameters, const SnapshotSource& content) {
  TRIBUTARY_ASSIGN(const uint64_t size, write_snapshot_file(*fs_, directory_, parameters, content));
  disregard(parameters.end);
  entries_.push_back({parameters.end, size, parameters.last_contained_timestamp});
  return {};
}

Status SnapshotStore::remove(const OffsetAndEpoch& end) {
  TRIBUTARY_TRY(fs_->remove(path_of(end)));
  disregard(end);
  return fs_->sync_directory(directory_);
}

TimestampMs SnapshotStore::oldest_timestamp() {
  Entry& oldest = entries_.front();
  if (!oldest.last_contained_timestamp) {
    const auto file = read(oldest.end);
    oldest.last_contained_timestamp = file ? (*file)->last_contained_timestamp : kNoTimestamp;
  }
  return *oldest.last_contained_timestamp;
}

void SnapshotStore::disregard(const OffsetAndEpoch& end) {
  std::erase_if(entries_, [&](const Entry& entry) { return entry.end == end; });
}

}  // namespace tributary::quorum
