#include "tributary/base/whole_file.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/file.h>
#include <sys/stat.h>

#include <cerrno>
#include <cstring>
#include <fstream>

namespace tributary {
namespace {

namespace fs = std::filesystem;

tl::unexpected<Error> cannot(std::string_view verb, const fs::path& path) {
  return fail(Errc::kIo, fmt::format("cannot {} {}: {}", verb, path.string(), std::strerror(errno)));
}

}  // namespace

Result<std::string> read_whole(const std::string& path) {
  std::ifstream file(path, std::ios::binary);
  std::string text;
  // Unlike an iterator, read() does not throw if the path names a directory.
  for (std::array<char, 4096> piece; file.read(piece.data(), piece.size()).gcount() > 0;)
    text.append(piece.data(), static_cast<size_t>(file.gcount()));
  if (!file.is_open() || file.bad())
    return fail(Errc::kIo, fmt::format("cannot read {}: {}", path, std::strerror(errno)));
  return text;
}

Result<Descriptor> lock_directory(const fs::path& directory) {
  std::error_code error;
  fs::create_directories(directory, error);
  if (error) return fail(Errc::kIo, fmt::format("cannot create {}: {}", directory.string(), error.message()));
  Descriptor lock(::open(directory.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
  if (!lock || ::flock(lock.get(), LOCK_EX) != 0) return cannot("lock", directory);
  return lock;
}

Status write_whole(const fs::path& path, std::string_view text, mode_t mode) {
  const fs::path draft = path.parent_path() / ".draft";
  ::unlink(draft.c_str());
  const Descriptor file(::open(draft.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, kPrivateMode));
  struct stat old{};
  bool good = file && ::fchmod(file.get(), mode) == 0 &&
              (::stat(path.c_str(), &old) != 0 || old.st_uid == ::geteuid() ||
               ::fchown(file.get(), old.st_uid, old.st_gid) == 0);
  while (good && !text.empty()) {
    const ssize_t written = ::write(file.get(), text.data(), text.size());
    good = written > 0;
    if (good) text.remove_prefix(static_cast<size_t>(written));
  }
  if (!good || ::fsync(file.get()) != 0 || ::rename(draft.c_str(), path.c_str()) != 0) {
    auto error = cannot("write", path);
    ::unlink(draft.c_str());
    return error;
  }
  const Descriptor directory(::open(path.parent_path().c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
  if (::fsync(directory.get()) != 0) return cannot("sync", path.parent_path());
  return {};
}

}  // namespace tributary
