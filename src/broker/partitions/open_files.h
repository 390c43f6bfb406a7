// Tracks which files of a BoundedFileSystem are open, and chooses those to close when another one is needed.
#pragma once
#include <atomic>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "tributary/base/mutex.h"
#include "tributary/storage/file_system.h"

namespace tributary::broker {

class TrackedFile;

class OpenFiles {
 public:
  using Names = std::multimap<std::string_view, TrackedFile*>;

  OpenFiles(storage::FileSystem& below, size_t limit);

  // Runs work that closes files early. Any thread may call it, and the work may wait for the disk.
  using Background = std::function<void(std::function<void()>)>;
  void set_background(Background background) { background_ = std::move(background); }

  // Closes others first if there are too many.
  Result<std::unique_ptr<storage::File>> open(const std::string& path, storage::OpenMode mode);
  // `path` will soon refer to something else. The files in use at and below this path stay open as long as
  // they are used.
  Status keep_open(const std::string& path);

  size_t limit() const { return limit_; }
  size_t count() const;
  uint64_t evictions() const { return evictions_.load(std::memory_order_relaxed); }

 private:
  friend class TrackedFile;

  void make_room();
  // False if fewer than `limit` are open, or all are in use.
  bool close_some(size_t limit);
  std::vector<std::shared_ptr<TrackedFile>> pin_idle(size_t limit);
  void close(TrackedFile& pinned);
  void add_open(TrackedFile& file) REQUIRES(mutex_);
  void drop_open(TrackedFile& file) REQUIRES(mutex_);

  storage::FileSystem& below_;
  const size_t limit_;
  Background background_;
  std::atomic<bool> closing_ = false;  // in the background
  std::atomic<uint64_t> evictions_ = 0;

  mutable Mutex mutex_;             // also guards which files are open; never held during file IO
  Names files_ GUARDED_BY(mutex_);  // all files in use, open or not
  std::vector<TrackedFile*> open_ GUARDED_BY(mutex_);
  size_t hand_ GUARDED_BY(mutex_) = 0;  // a clock hand over `open_`; skips files used since its last visit
};

// A file in use, which may be closed at the moment.
class TrackedFile : public std::enable_shared_from_this<TrackedFile> {
 public:
  // Other threads can find the file only when a shared_ptr owns it.
  static std::shared_ptr<TrackedFile> make(std::shared_ptr<OpenFiles> files, std::string path,
                                           storage::OpenMode mode, std::unique_ptr<storage::File> opened);
  TrackedFile(std::shared_ptr<OpenFiles> files, std::string path, storage::OpenMode mode,
              std::unique_ptr<storage::File> opened);  // for make
  ~TrackedFile();
  TrackedFile(const TrackedFile&) = delete;
  TrackedFile& operator=(const TrackedFile&) = delete;

  // Keeps the file open during its lifetime.
  class Use {
   public:
    explicit Use(TrackedFile& file) : file_(&file) {}
    Use(Use&& other) noexcept : file_(std::exchange(other.file_, nullptr)) {}
    Use& operator=(Use&&) = delete;
    ~Use() {
      if (file_ != nullptr) file_->unpin();
    }
    storage::File* operator->() const { return file_->file_.get(); }

   private:
    TrackedFile* file_;
  };
  Result<Use> use();

  const std::string& path() const { return path_; }
  bool is_open() const { return (state_.load(std::memory_order_relaxed) & kClosed) == 0; }
  // To be called before the Use that has written ends.
  void note_written() { written_.store(true, std::memory_order_relaxed); }
  Status sync();

 private:
  friend class OpenFiles;
  static constexpr uint32_t kClosed = 1U << 31;

  Status pin();
  void unpin() { state_.fetch_sub(1, std::memory_order_release); }
  Status open_again();
  // Writes the file back before it is closed, so that a failed write is not overlooked.
  bool write_back();

  const std::shared_ptr<OpenFiles> files_;
  const std::string path_;
  const storage::OpenMode mode_;     // for opening it again
  std::atomic<uint32_t> state_ = 0;  // calls in progress, plus kClosed; they may use file_
  std::atomic<bool> used_ = true;    // since the clock hand's last visit
  std::atomic<bool> written_ = false;
  std::atomic<bool> writing_back_ = false;
  std::atomic<bool> lost_ = false;  // a write did not reach the disk
  std::unique_ptr<storage::File> file_;
  size_t place_ = 0;  // in OpenFiles::open_
  OpenFiles::Names::iterator name_;
};

}  // namespace tributary::broker
