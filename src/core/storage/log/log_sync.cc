#include <algorithm>

#include "fs/segment_name.h"
#include "log/log_impl.h"
#include "tributary/base/assert.h"

namespace tributary::storage {

namespace {

constexpr uint64_t kWritebackStep = 4 << 20;

}  // namespace

// Lets a SyncTicket also sync the partition's directory and small files in it. It opens them by name: an idle
// partition may wait months for its next sync, and should not keep descriptors open for them.
class DirectorySync final : public File {
 public:
  DirectorySync(FileSystem& fs, std::shared_ptr<const std::string> path) : fs_(&fs), path_(std::move(path)) {}
  Result<size_t> read_at(uint64_t, MutableBytes, ReadMode) const override { return not_a_file(); }
  Status write_at(uint64_t, std::span<const ByteView>) override { return not_a_file(); }
  Status truncate(uint64_t) override { return not_a_file(); }
  void start_writeback(uint64_t, uint64_t) override {}
  Result<uint64_t> size() const override { return not_a_file(); }
  void add(std::string_view name) {
    if (std::ranges::find(written_, name) == written_.end()) written_.push_back(name);
  }
  // Also syncs the parent, because the partition's directory itself may be new.
  Status sync() override {
    for (const auto name : written_) TRIBUTARY_TRY(sync_file(name));
    TRIBUTARY_TRY(fs_->sync_directory(*path_));
    return fs_->sync_directory(parent_path(*path_));
  }

 private:
  static tl::unexpected<Error> not_a_file() { return fail(Errc::kUnsupported, "a directory is not a file"); }
  Status sync_file(std::string_view name) {
    auto file = fs_->open(join_path(*path_, name), OpenMode::kReadWrite);
    if (!file)
      return file.error().code == Errc::kNotFound ? Status{} : tl::unexpected(std::move(file.error()));
    return (*file)->sync();
  }

  FileSystem* fs_;
  std::shared_ptr<const std::string> path_;
  std::vector<std::string_view> written_;
};

Status SyncTicket::run() {
  for (const auto& file : files_) TRIBUTARY_TRY(file->sync());
  return {};
}

bool SyncTicket::settles(const std::shared_ptr<File>& file) const {
  const auto end_of_growing = files_.begin() + static_cast<ptrdiff_t>(growing_);
  return std::find(files_.begin(), end_of_growing, file) == end_of_growing &&
         std::find(end_of_growing, files_.end(), file) != files_.end();
}

void Log::Impl::note_directory_change() {
  if (directory_pending) return;
  directory_pending = std::make_shared<DirectorySync>(fs, directory);
  unsynced.push_back(directory_pending);
}

void Log::Impl::note_small_file(std::string_view file) {
  note_directory_change();
  directory_pending->add(file);
}

std::optional<SyncTicket> Log::Impl::begin_sync() {
  if (closed || in_doubt || cut_expected || recovery_point >= end_offset) return std::nullopt;
  std::vector<std::shared_ptr<File>> files{active->log};
  if (active->txn_index) files.push_back(active->txn_index);
  const size_t growing = files.size();
  files.insert(files.end(), unsynced.begin(), unsynced.end());
  directory_pending.reset();
  positions.syncing = positions.written;
  return SyncTicket(std::move(files), growing, end_offset, directory, generation);
}

Status Log::Impl::sync_done(const SyncTicket& ticket) {
  if (!ticket.is_of(directory, generation)) return {};
  TRIBUTARY_ASSERT(ticket.up_to() <= end_offset);
  recovery_point = std::max(recovery_point, ticket.up_to());
  tail_settled = true;
  if (positions.syncing < recovery_point) positions.synced = positions.syncing;
  positions.hold_up_deletion = false;
  // Keep files that were written to and closed during the sync: their last batches are not on the disk yet.
  std::erase_if(unsynced, [&](const auto& file) { return ticket.settles(file); });
  if (unsynced.empty()) unsynced.shrink_to_fit();
  unsynced_since = recovery_point < end_offset ? last_now : -1;
  return {};
}

// It ends at a whole step, so that the next append changes no page that is being written.
std::optional<Writeback> Log::Impl::begin_writeback() {
  const uint64_t begin = active->written_back, end = active->size - active->size % kWritebackStep;
  if (end <= begin) return std::nullopt;
  active->written_back = end;
  return Writeback{active->log, begin, end - begin};
}

bool Log::Impl::sync_due(TimestampMs now) {
  last_now = std::max(last_now, now);
  if (closed || in_doubt || cut_expected || recovery_point >= end_offset) return false;
  return recovery_point < active->base || positions.hold_up_deletion ||
         end_offset - recovery_point >= config.flush_messages ||
         (config.flush_ms < INT64_MAX && now - unsynced_since >= config.flush_ms);
}

bool Log::Impl::awaits_sync() const {
  if (closed || in_doubt || recovery_point >= end_offset) return false;
  return !tail_settled || recovery_point < active->base || positions.hold_up_deletion ||
         end_offset - recovery_point >= config.flush_messages || config.flush_ms < INT64_MAX;
}

Status Log::Impl::close(CloseSync sync) {
  if (closed) return {};
  TRIBUTARY_TRY(check_open());
  TRIBUTARY_ASSERT(staged.empty(), "{} is closed with staged batches", *directory);
  cancel_cleaning();
  TRIBUTARY_TRY(repair_tail());
  // Kafka looks for the indexes of every segment, even an empty one.
  const bool indexed =
      active->size > 0 ? !touched : fs.exists(segment_path(*directory, active->base, kOffsetIndexSuffix));
  if (!indexed) {
    TRIBUTARY_ASSIGN(const auto files, active->write_indexes(fs, *directory));
    unsynced.insert(unsynced.end(), files.begin(), files.end());
    note_directory_change();
  }
  // Do not save an epoch without records. The next start does not need it, and every leader begins one.
  if (epochs.is_dirty_below(end_offset)) TRIBUTARY_TRY(save_epochs());
  if (touched) TRIBUTARY_TRY(write_snapshot(end_offset));
  if (sync == CloseSync::kNow) TRIBUTARY_TRY(sync_all());
  unsynced.clear();
  recovery_point = end_offset;
  closed = true;
  return {};
}

Status Log::Impl::sync_all() {
  if (touched || recovery_point < end_offset) TRIBUTARY_TRY(active->log->sync());
  if (active->txn_index) TRIBUTARY_TRY(active->txn_index->sync());
  for (const auto& file : unsynced) TRIBUTARY_TRY(file->sync());
  return {};
}

}  // namespace tributary::storage
