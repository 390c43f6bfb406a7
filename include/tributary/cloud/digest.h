// The checksums of a content, as object stores expect them in headers.
#pragma once
#include "tributary/base/crc32c.h"
#include "tributary/base/text.h"
#include "tributary/crypto/hash.h"

namespace tributary::cloud {

inline std::string md5_base64(ByteView content) { return to_base64(crypto::md5(as_text(content))); }

inline std::string crc32c_base64(ByteView content) {
  uint8_t code[4];
  store_be(code, crc32c(content));
  return to_base64(as_text(code));
}

}  // namespace tributary::cloud
