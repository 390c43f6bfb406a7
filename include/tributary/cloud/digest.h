// Checksums and encodings that requests to object stores need.
#pragma once
#include <optional>
#include <string>
#include <string_view>

#include "tributary/base/bytes.h"

namespace tributary::cloud {

std::string sha256_hex(ByteView content);
std::string md5_base64(ByteView content);
// As object stores expect it: the number in network byte order, in base64.
std::string crc32c_base64(ByteView content);
// The 32 bytes of the code.
std::string hmac_sha256(std::string_view key, std::string_view text);

std::string to_base64(std::string_view bytes);
// Returns nothing unless `text` is exactly what to_base64() makes of some bytes.
std::optional<std::string> from_base64(std::string_view text);

}  // namespace tributary::cloud
