#include "partitions/open_files.h"

#include <fmt/format.h>

#include <algorithm>

#include "tributary/base/assert.h"

namespace tributary::broker {

using storage::File;
using storage::FileSystem;
using storage::OpenMode;

namespace {

constexpr size_t kMostClosedAtOnce = 64;  // they are written back at the same time
constexpr size_t kMostPassedOver = 1024;  // after that, recently used files are closed too

}  // namespace

OpenFiles::OpenFiles(FileSystem& below, size_t limit) : below_(below), limit_(std::max<size_t>(limit, 1)) {}

size_t OpenFiles::count() const {
  const Lock lock(mutex_);
  return open_.size();
}

Result<std::unique_ptr<File>> OpenFiles::open(const std::string& path, OpenMode mode) {
  make_room();
  return below_.open(path, mode);
}

// Closing a written file waits for the disk. The caller may be a shard, so the background closes files early.
void OpenFiles::make_room() {
  const size_t open = count(), early = limit_ - limit_ / 8;
  if (open >= limit_) {
    close_some(limit_);
  } else if (open >= early && background_ && !closing_.exchange(true)) {
    background_([this, early] {
      while (close_some(early)) {
      }
      closing_ = false;
    });
  }
}

bool OpenFiles::close_some(size_t limit) {
  const auto idle = pin_idle(limit);
  for (const auto& file : idle) {
    if (file->written_.load(std::memory_order_relaxed)) file->file_->start_writeback(0, 0);
  }
  for (const auto& file : idle) close(*file);
  return !idle.empty();
}

std::vector<std::shared_ptr<TrackedFile>> OpenFiles::pin_idle(size_t limit) {
  std::vector<std::shared_ptr<TrackedFile>> idle;
  const Lock lock(mutex_);
  if (open_.size() < limit) return idle;
  const size_t wanted = std::min(std::max(limit / 8, open_.size() - limit + 1), kMostClosedAtOnce);
  for (size_t looked = 0; looked < 2 * open_.size() && idle.size() < wanted; ++looked) {
    hand_ = (hand_ + 1) % open_.size();
    TrackedFile& file = *open_[hand_];
    if (file.used_.exchange(false, std::memory_order_relaxed) && looked < kMostPassedOver) continue;
    uint32_t unused = 0;
    if (!file.state_.compare_exchange_strong(unused, 1, std::memory_order_acquire)) continue;
    // No shared_ptr may be released here: if it is the last one, the destructor waits for our lock.
    if (auto held = file.weak_from_this().lock()) idle.push_back(std::move(held));
  }
  return idle;
}

void OpenFiles::close(TrackedFile& pinned) {
  TRIBUTARY_ASSERT(pinned.is_open());
  if (!pinned.write_back()) return pinned.unpin();
  std::unique_ptr<File> closed;  // destroyed after the lock is released
  const Lock lock(mutex_);
  uint32_t by_us_alone = 1;
  if (!pinned.state_.compare_exchange_strong(by_us_alone, TrackedFile::kClosed, std::memory_order_acq_rel))
    return pinned.unpin();
  if (pinned.written_.load(std::memory_order_relaxed)) {
    pinned.state_.fetch_and(~TrackedFile::kClosed, std::memory_order_release);
    return;
  }
  closed = std::move(pinned.file_);
  drop_open(pinned);
  evictions_.fetch_add(1, std::memory_order_relaxed);
}

void OpenFiles::add_open(TrackedFile& file) {
  TRIBUTARY_ASSERT(file.file_ != nullptr);
  file.place_ = open_.size();
  open_.push_back(&file);
}

void OpenFiles::drop_open(TrackedFile& file) {
  TRIBUTARY_ASSERT(file.place_ < open_.size() && open_[file.place_] == &file);
  open_.back()->place_ = file.place_;
  open_[file.place_] = open_.back();
  open_.pop_back();
}

Status OpenFiles::keep_open(const std::string& path) {
  std::vector<std::shared_ptr<TrackedFile>> held;
  {
    const Lock lock(mutex_);
    const auto add = [&](Names::iterator from, Names::iterator to) {
      for (; from != to; ++from)
        if (auto file = from->second->weak_from_this().lock()) held.push_back(std::move(file));
    };
    add(files_.lower_bound(path), files_.upper_bound(path));
    const std::string first_below = path + '/', behind = path + static_cast<char>('/' + 1);
    add(files_.lower_bound(first_below), files_.lower_bound(behind));
  }
  for (const auto& file : held) {
    const Status pinned = file->pin();  // never unpinned
    if (!pinned && pinned.error().code != Errc::kNotFound) return pinned;
  }
  return {};
}

TrackedFile::TrackedFile(std::shared_ptr<OpenFiles> files, std::string path, OpenMode mode,
                         std::unique_ptr<File> opened)
    : files_(std::move(files)),
      path_(std::move(path)),
      mode_(mode == OpenMode::kRead ? OpenMode::kRead : OpenMode::kReadWrite),
      file_(std::move(opened)) {}

std::shared_ptr<TrackedFile> TrackedFile::make(std::shared_ptr<OpenFiles> files, std::string path,
                                               OpenMode mode, std::unique_ptr<File> opened) {
  auto made = std::make_shared<TrackedFile>(std::move(files), std::move(path), mode, std::move(opened));
  const Lock lock(made->files_->mutex_);
  made->name_ = made->files_->files_.emplace(made->path_, made.get());
  made->files_->add_open(*made);
  return made;
}

TrackedFile::~TrackedFile() {
  const Lock lock(files_->mutex_);
  files_->files_.erase(name_);
  if (file_) files_->drop_open(*this);
}

Result<TrackedFile::Use> TrackedFile::use() {
  TRIBUTARY_TRY(pin());
  return Use(*this);
}

Status TrackedFile::pin() {
  if ((state_.fetch_add(1, std::memory_order_acquire) & kClosed) != 0) {
    if (Status opened = open_again(); !opened) {
      unpin();
      return opened;
    }
  }
  if (!used_.load(std::memory_order_relaxed)) used_.store(true, std::memory_order_relaxed);
  return {};
}

Status TrackedFile::open_again() {
  TRIBUTARY_ASSIGN(auto opened, files_->open(path_, mode_));
  const Lock lock(files_->mutex_);
  if (is_open()) return {};  // another call opened it; `opened` may be a newer file of this name
  file_ = std::move(opened);
  files_->add_open(*this);
  state_.fetch_and(~kClosed, std::memory_order_release);
  return {};
}

bool TrackedFile::write_back() {
  if (!written_.exchange(false, std::memory_order_relaxed)) return true;
  writing_back_.store(true);
  const Status written = file_->finish_writeback();
  if (!written) lost_.store(true);
  writing_back_.store(false);
  writing_back_.notify_all();
  return written.has_value();
}

Status TrackedFile::sync() {
  TRIBUTARY_ASSIGN(const Use used, use());
  written_.store(false, std::memory_order_relaxed);
  TRIBUTARY_TRY(used->sync());
  // The kernel reports a failed write only once, and write_back() may have received that report.
  writing_back_.wait(true);
  if (lost_.load()) return fail(Errc::kIo, fmt::format("cannot sync {}: an earlier write failed", path_));
  return {};
}

}  // namespace tributary::broker
