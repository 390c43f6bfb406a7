#include "tributary/http/text.h"

#include <fmt/format.h>

#include <cerrno>
#include <fstream>

namespace tributary::http {

Result<std::string> read_text(const std::string& path) {
  std::ifstream file(path, std::ios::binary);
  std::string text;
  // Unlike an iterator, read() does not throw if the path names a directory.
  for (std::array<char, 4096> piece; file.read(piece.data(), piece.size()).gcount() > 0;)
    text.append(piece.data(), static_cast<size_t>(file.gcount()));
  if (!file.is_open() || file.bad())
    return fail(Errc::kIo, fmt::format("cannot read {}: {}", path, std::strerror(errno)));
  return text;
}

}  // namespace tributary::http
