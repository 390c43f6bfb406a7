#include <dirent.h>
#include <fcntl.h>
#include <fmt/format.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <filesystem>
#include <memory>

#include "fs/page_cache.h"
#include "fs/posix_file.h"
#include "fs/segment_name.h"

namespace tributary::storage {

namespace {

int open_flags(OpenMode mode) {
  switch (mode) {
    case OpenMode::kRead:
      return O_RDONLY | O_CLOEXEC;
    case OpenMode::kReadWrite:
      return O_RDWR | O_CLOEXEC;
    case OpenMode::kCreate:
      return O_RDWR | O_CREAT | O_CLOEXEC;
    case OpenMode::kCreateNew:
      return O_RDWR | O_CREAT | O_EXCL | O_CLOEXEC;
  }
  return O_RDONLY | O_CLOEXEC;
}

// The metadata log, its snapshots and its copies can hold passwords.
bool is_private(std::string_view path) { return path.find("/__cluster_metadata-") != std::string_view::npos; }

Result<int> open_descriptor(const std::string& path, int flags) {
  int descriptor = -1;
  do {
    descriptor = ::open(path.c_str(), flags, is_private(path) ? 0600 : 0640);
  } while (descriptor < 0 && errno == EINTR);
  if (descriptor < 0) return system_error("open", path);
  return descriptor;
}

bool is_directory(const std::string& path, const dirent& entry) {
  if (entry.d_type != DT_UNKNOWN && entry.d_type != DT_LNK) return entry.d_type == DT_DIR;
  struct stat status;
  return ::stat(fmt::format("{}/{}", path, entry.d_name).c_str(), &status) == 0 && S_ISDIR(status.st_mode);
}

// What a file system or a file server shows in directories: its snapshots, and files that are deleted but
// still open. The directory of a partition is never among them, because its name has a dash.
bool belongs_to_file_system(std::string_view name) {
  constexpr std::string_view kNames[] = {"lost+found", ".snapshot", ".snapshots", "~snapshot", "#snapshot",
                                         ".snap",      ".zfs",      "#recycle",   "@eaDir"};
  constexpr std::string_view kBeforeNumber[] = {".nfs", ".fuse_hidden", ".__smb"};
  return std::ranges::count(kNames, name) > 0 || std::ranges::any_of(kBeforeNumber, [&](auto prefix) {
           return name.starts_with(prefix) &&
                  name.find_first_not_of("0123456789abcdefABCDEF", prefix.size()) == std::string_view::npos;
         });
}

class PosixFileLock final : public FileLock {
 public:
  explicit PosixFileLock(int descriptor) : descriptor_(descriptor) {}
  ~PosixFileLock() override { ::close(descriptor_); }
  PosixFileLock(const PosixFileLock&) = delete;
  PosixFileLock& operator=(const PosixFileLock&) = delete;

 private:
  int descriptor_;
};

class PosixFileSystem final : public FileSystem {
 public:
  Result<std::unique_ptr<File>> open(const std::string& path, OpenMode mode) override {
    TRIBUTARY_ASSIGN(const int descriptor, open_descriptor(path, open_flags(mode)));
    // Not POSIX_FADV_SEQUENTIAL: with twice the read-ahead, live records wait several times as long.
    return std::make_unique<PosixFile>(descriptor, path);
  }

  bool exists(const std::string& path) override { return ::access(path.c_str(), F_OK) == 0; }

  Result<TimestampMs> modified_ms(const std::string& path) override {
    struct stat status;
    if (::stat(path.c_str(), &status) != 0) return system_error("stat", path);
    return static_cast<TimestampMs>(status.st_mtim.tv_sec) * 1000 + status.st_mtim.tv_nsec / 1'000'000;
  }

  // The time of creation, where the file system has it: inode numbers are used again, and some file systems
  // make them up at each mount.
  Result<uint64_t> file_id(const std::string& path) override {
    struct statx status;
    if (::statx(AT_FDCWD, path.c_str(), 0, STATX_BTIME | STATX_INO, &status) != 0)
      return system_error("statx", path);
    if ((status.stx_mask & STATX_BTIME) == 0 || status.stx_btime.tv_sec == 0) return status.stx_ino;
    return static_cast<uint64_t>(status.stx_btime.tv_sec) * 1'000'000'000 + status.stx_btime.tv_nsec;
  }

  Result<uint64_t> size_of(const std::string& path) override {
    struct stat status;
    if (::stat(path.c_str(), &status) != 0) return system_error("stat", path);
    return static_cast<uint64_t>(status.st_size);
  }

  Status link(const std::string& from, const std::string& to) override {
    if (::link(from.c_str(), to.c_str()) != 0) return system_error("link", from);
    return {};
  }

  Status create_directories(const std::string& path) override {
    if (::mkdir(path.c_str(), is_private(path) ? 0700 : 0750) == 0) return {};
    std::error_code error;
    std::filesystem::create_directories(path, error);
    errno = error.value();
    if (error) return system_error("create directory", path);
    return {};
  }

  Result<std::vector<DirectoryEntry>> list(const std::string& path) override {
    const std::unique_ptr<DIR, int (*)(DIR*)> directory(::opendir(path.c_str()), &::closedir);
    if (!directory) return system_error("list", path);
    std::vector<DirectoryEntry> entries;
    errno = 0;
    while (const dirent* entry = ::readdir(directory.get())) {
      const std::string_view name = entry->d_name;
      if (name != "." && name != ".." && !belongs_to_file_system(name))
        entries.push_back({std::string(name), is_directory(path, *entry)});
      errno = 0;
    }
    if (errno != 0) return system_error("list", path);
    return entries;
  }

  Status rename(const std::string& from, const std::string& to) override {
    if (::rename(from.c_str(), to.c_str()) != 0) return system_error("rename", from);
    return {};
  }

  Status remove(const std::string& path) override {
    if (::unlink(path.c_str()) != 0) return system_error("remove", path);
    return {};
  }

  // A directory stays if the file system keeps entries of its own in it, as NFS does for open files.
  Status remove_all(const std::string& path) override {
    std::error_code error;
    std::filesystem::remove_all(path, error);
    if (!error) return {};
    if (!std::filesystem::is_directory(std::filesystem::symlink_status(path, error))) return remove(path);
    TRIBUTARY_ASSIGN(const auto entries, list(path));
    for (const DirectoryEntry& entry : entries) TRIBUTARY_TRY(remove_all(join_path(path, entry.name)));
    if (::rmdir(path.c_str()) != 0 && errno != ENOTEMPTY) return system_error("remove", path);
    return {};
  }

  Status sync_directory(const std::string& path) override {
    TRIBUTARY_ASSIGN(const int descriptor, open_descriptor(path, O_RDONLY | O_DIRECTORY | O_CLOEXEC));
    const PosixFile directory(descriptor, path);
    if (::fsync(descriptor) != 0) return sync_error("sync directory", path);
    return {};
  }

  Status sync_file_system(const std::string& path) override {
    TRIBUTARY_ASSIGN(const int descriptor, open_descriptor(path, O_RDONLY | O_CLOEXEC));
    const PosixFile held(descriptor, path);
    if (::syncfs(descriptor) != 0) return sync_error("syncfs", path);
    return {};
  }

  Result<SpaceInfo> space(const std::string& path) override {
    struct statvfs status;
    if (::statvfs(path.c_str(), &status) != 0) return system_error("statvfs", path);
    return SpaceInfo{status.f_blocks * status.f_frsize, status.f_bavail * status.f_frsize,
                     status.f_files == 0 ? UINT64_MAX : status.f_favail};
  }

  // A lock of the open file excludes Kafka's record lock, another holder in this process, and other machines
  // on NFS. A kernel without such locks gets Kafka's kind.
  Result<std::unique_ptr<FileLock>> lock(const std::string& path) override {
    TRIBUTARY_ASSIGN(const int descriptor, open_descriptor(path, O_RDWR | O_CREAT | O_CLOEXEC));
    auto held = std::make_unique<PosixFileLock>(descriptor);
    struct flock whole{};
    whole.l_type = F_WRLCK;
    whole.l_whence = SEEK_SET;
    if (::fcntl(descriptor, F_OFD_SETLK, &whole) == 0) return held;
    if (errno == EINVAL && ::fcntl(descriptor, F_SETLK, &whole) == 0) return held;
    if (errno == EWOULDBLOCK || errno == EACCES)
      return fail(Errc::kBusy, fmt::format("{} is locked by another process", path));
    if (errno != ENOLCK && errno != EOPNOTSUPP && errno != ENOSYS) return system_error("lock", path);
    return fail(
        Errc::kUnsupported,
        fmt::format("cannot lock {}: its file system grants no locks, so a second broker could overwrite "
                    "the data; on NFS, use version 4 or start the lock service (rpc.statd)",
                    path));
  }
};

}  // namespace

std::unique_ptr<FileSystem> make_posix_file_system() {
  probe_page_cache();
  return std::make_unique<PosixFileSystem>();
}

}  // namespace tributary::storage
