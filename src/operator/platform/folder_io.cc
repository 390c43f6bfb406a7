#include "folder_io.h"

namespace tributary::platform {

Result<std::string> content_of(const std::filesystem::path& path) {
  if (::access(path.c_str(), F_OK) != 0 && errno == ENOENT) return std::string();
  return read_whole(path);
}

Status put_file(const std::filesystem::path& path, std::string_view text, mode_t mode) {
  std::error_code reported_below;
  std::filesystem::create_directories(path.parent_path(), reported_below);
  return write_whole(path, text, mode);
}

}  // namespace tributary::platform
