// Checksums and encodings that requests to object stores need.
#pragma once
#include <string>
#include <string_view>

#include "tributary/base/bytes.h"

namespace tributary::s3 {

std::string sha256_hex(ByteView content);
// As object stores expect it: the number in network byte order, in base64.
std::string crc32c_base64(ByteView content);
// The 32 bytes of the code.
std::string hmac_sha256(std::string_view key, std::string_view text);

}  // namespace tributary::s3
