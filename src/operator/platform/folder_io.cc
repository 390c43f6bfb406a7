#include "folder_io.h"

#include <fmt/format.h>

#include <fstream>
#include <sstream>

namespace tributary::platform {

Result<std::string> content_of(const std::filesystem::path& path) {
  std::ifstream file(path, std::ios::binary);
  if (!file && errno == ENOENT) return std::string();
  std::ostringstream bytes;
  if (file && file.peek() != std::ifstream::traits_type::eof()) bytes << file.rdbuf();
  if (file.is_open() && !file.bad()) return std::move(bytes).str();
  return fail(Errc::kIo, fmt::format("cannot read {}: {}", path.string(), std::strerror(errno)));
}

Status put_file(const std::filesystem::path& path, std::string_view text, mode_t mode) {
  std::error_code reported_below;
  std::filesystem::create_directories(path.parent_path(), reported_below);
  return write_whole(path, text, mode);
}

}  // namespace tributary::platform
