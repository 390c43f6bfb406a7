#include "tributary/ops/text_file.h"

#include <fmt/format.h>

#include <cerrno>
#include <cstring>
#include <fstream>
#include <iostream>
#include <sstream>

namespace tributary::ops {

Result<std::string> read_text_file(const std::string& path, DecodeText decode) {
  std::ifstream file;
  if (path != "-") file.open(path, std::ios::binary);
  std::istream& in = path == "-" ? std::cin : file;
  std::ostringstream bytes;
  if (in && in.peek() != std::istream::traits_type::eof()) bytes << in.rdbuf();
  if ((path != "-" && !file.is_open()) || in.bad())
    return fail(Errc::kInvalidArgument, fmt::format("cannot read {}: {}", path, std::strerror(errno)));
  return decode_file(path == "-" ? "standard input" : path, bytes.str(), decode);
}

}  // namespace tributary::ops
