// The interface to the operating system's files. The daemon uses the real file system; tests and the
// simulator use MemoryFileSystem, which can also inject faults. Paths are absolute or relative to the
// process's working directory. Every Error names the call and the path. Several threads may read a File at
// once, but only one thread at a time may write to it.
#pragma once
#include <atomic>
#include <memory>
#include <string>
#include <vector>

#include "tributary/base/bytes.h"
#include "tributary/base/ids.h"
#include "tributary/base/result.h"

namespace tributary::storage {

enum class ReadMode {
  kCached,  // reads only the page cache; kWouldBlock if the first byte is not there (preadv2 RWF_NOWAIT)
  kBlocking,
};

// Whether the page cache has a part of a file.
enum class Residency {
  kCached,
  kNotCached,
  kUnknown,  // the system does not tell, or the file cannot be sent
};

class File {
 public:
  virtual ~File() = default;
  // Reads up to buffer.size() bytes. It reads fewer at the end of the file and, in kCached mode, where the
  // cached part ends.
  virtual Result<size_t> read_at(uint64_t position, MutableBytes buffer, ReadMode mode) const = 0;
  // Writes all pieces. After an error the content above `position` is unknown.
  virtual Status write_at(uint64_t position, std::span<const ByteView> pieces) = 0;
  virtual Status truncate(uint64_t size) = 0;
  // Makes the file `size` bytes long and takes the disk space for it, without writing (fallocate).
  virtual Status allocate(uint64_t /*size*/) { return fail(Errc::kUnsupported, "cannot allocate space"); }
  virtual Status sync() = 0;  // fdatasync; after kIo, unsynced data may never reach the disk
  // Starts write-back of the range without waiting (sync_file_range SYNC_FILE_RANGE_WRITE), up to the end of
  // the file if `size` is 0. Best effort.
  virtual void start_writeback(uint64_t position, uint64_t size) = 0;
  // Waits until the page cache has written everything. Unlike sync(), this makes nothing durable. It reports
  // failed writes (kIo) before the file is closed, while there is still a caller to tell.
  virtual Status finish_writeback() { return sync(); }
  virtual Result<uint64_t> size() const = 0;
  virtual Residency residency(uint64_t /*position*/, uint64_t /*size*/) const { return Residency::kUnknown; }
  // Removes the range from the page cache, unless it is still to be written. Best effort.
  virtual void drop_cached(uint64_t /*position*/, uint64_t /*size*/) const {}
  // Sends up to `size` bytes to a socket without copying them (sendfile). Returns how many it took, 0 if it
  // is full. Waits for the disk if they are not in the page cache. Returns kCorruption if the file ends
  // before. The process must ignore SIGPIPE.
  virtual Result<size_t> send_to(int /*socket*/, uint64_t /*position*/, size_t /*size*/) const {
    return fail(Errc::kUnsupported, "this file cannot be sent");
  }

  // The part of a segment that the kernel may have read ahead for consumers, and that no fetch has checked.
  struct alignas(8) Unchecked {
    uint32_t from, until;
  };
  mutable std::atomic<Unchecked> unchecked;
};

enum class OpenMode { kRead, kReadWrite, kCreate /* or open */, kCreateNew /* kExists if there */ };

struct DirectoryEntry {
  std::string name;
  bool is_directory = false;
};

struct SpaceInfo {
  uint64_t total_bytes = 0;
  uint64_t usable_bytes = 0;
  uint64_t free_inodes = UINT64_MAX;  // UINT64_MAX: the file system has no limit
};

// Holds an advisory lock on a file until destroyed.
class FileLock {
 public:
  virtual ~FileLock() = default;
};

class FileSystem {
 public:
  virtual ~FileSystem() = default;
  virtual Result<std::unique_ptr<File>> open(const std::string& path, OpenMode mode) = 0;
  virtual bool exists(const std::string& path) = 0;
  virtual Result<TimestampMs> modified_ms(const std::string& path) = 0;
  // Returns a number that tells the file from a copy of it. A snapshot of a whole volume keeps the number.
  virtual Result<uint64_t> file_id(const std::string& path) = 0;
  // Takes no descriptor.
  virtual Result<uint64_t> size_of(const std::string& path) = 0;
  // Gives a file a second name (a hard link).
  virtual Status link(const std::string& from, const std::string& to) = 0;
  virtual Status create_directories(const std::string& path) = 0;
  virtual Result<std::vector<DirectoryEntry>> list(const std::string& path) = 0;
  // Atomically replaces `to`. Durable only after sync_directory of the parent.
  virtual Status rename(const std::string& from, const std::string& to) = 0;
  virtual Status remove(const std::string& path) = 0;  // files only; kNotFound if it does not exist
  virtual Status remove_all(const std::string& path) = 0;
  virtual Status sync_directory(const std::string& path) = 0;
  // Syncs everything written to the file system that holds `path` (syncfs).
  virtual Status sync_file_system(const std::string& path) = 0;
  // A log calls this when it no longer knows the state of its files under `path`. watch() reports it like a
  // call that failed with kIo.
  virtual void give_up(const std::string& /*path*/, const Error& /*why*/) {}
  virtual Result<SpaceInfo> space(const std::string& path) = 0;
  virtual Result<std::unique_ptr<FileLock>> lock(const std::string& path) = 0;  // kBusy if held elsewhere
};

// Returns the operating system's file system. It has no state besides open descriptors, so any thread may use
// it.
std::unique_ptr<FileSystem> make_posix_file_system();

// Returns true if the disk failed, or does not let this process read or write. A full disk has not failed.
inline bool is_disk_failure(const Error& error) {
  return error.code == Errc::kIo || error.code == Errc::kDenied;
}

// Reads a whole file, which should be small.
Result<std::string> read_file(FileSystem& fs, const std::string& path);
// Writes PATH.tmp, syncs it, renames it to PATH and syncs the directory.
Status write_file_atomically(FileSystem& fs, const std::string& path, std::string_view content);

}  // namespace tributary::storage
