#include "saved_keys.h"

#include <fcntl.h>
#include <fmt/format.h>

#include <cstring>
#include <filesystem>

#include "tributary/base/descriptor.h"
#include "tributary/base/whole_file.h"

namespace tributary::sasl {

// Keys from another address, or from a server that another authority vouched for, do not count.
SavedKeys::SavedKeys(const std::string& folder, const ProviderAddress& provider)
    : path_(folder.empty() ? "" : fmt::format("{}/{}.json", folder, provider.fingerprint())) {}

Result<std::string> SavedKeys::load() const {
  if (path_.empty()) return fail(Errc::kNotFound, "no keys are saved");
  return read_whole(path_);
}

Status SavedKeys::save(const std::string& text) {
  if (path_.empty()) return fail(Errc::kUnsupported, "it needs the identity provider in order to start");
  const Lock lock(mutex_);
  if (load() == text) return {};
  std::error_code ignored;  // open() tells
  std::filesystem::create_directories(std::filesystem::path(path_).parent_path(), ignored);
  const std::string next = path_ + ".new";
  const Descriptor file(::open(next.c_str(), O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0600));
  if (file) errno = ENOSPC;  // the cause of a short write
  if (file && ::write(file.get(), text.data(), text.size()) == std::ssize(text) &&
      ::fdatasync(file.get()) == 0 && ::rename(next.c_str(), path_.c_str()) == 0)
    return {};
  return fail(Errc::kIo, fmt::format("it cannot save the keys in {}: {}", path_, std::strerror(errno)));
}

}  // namespace tributary::sasl
