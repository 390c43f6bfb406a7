// SHA-256.
#pragma once
#include <openssl/sha.h>

#include <string>
#include <string_view>

namespace tributary::platform {

// Returns 32 bytes.
inline std::string digest_of(std::string_view text) {
  std::string digest(SHA256_DIGEST_LENGTH, '\0');
  SHA256(reinterpret_cast<const unsigned char*>(text.data()), text.size(),
         reinterpret_cast<unsigned char*>(digest.data()));
  return digest;
}

}  // namespace tributary::platform
