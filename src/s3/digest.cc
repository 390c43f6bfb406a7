#include "digest.h"

#include <openssl/evp.h>
#include <openssl/hmac.h>

#include "tributary/base/assert.h"
#include "tributary/base/crc32c.h"
#include "tributary/base/hex.h"

namespace tributary::s3 {
namespace {

std::string digest(ByteView content, const EVP_MD* algorithm) {
  std::array<uint8_t, EVP_MAX_MD_SIZE> code;
  unsigned size = 0;
  const int done = EVP_Digest(content.data(), content.size(), code.data(), &size, algorithm, nullptr);
  TRIBUTARY_ASSERT(done == 1, "OpenSSL has no {}", EVP_MD_get0_name(algorithm));
  return std::string(as_text({code.data(), size}));
}

}  // namespace

std::string sha256_hex(ByteView content) { return to_hex(digest(content, EVP_sha256())); }

std::string crc32c_base64(ByteView content) {
  std::array<uint8_t, 4> code;
  store_be(code.data(), crc32c(content));
  std::array<uint8_t, 9> text;  // 8 characters and a NUL
  EVP_EncodeBlock(text.data(), code.data(), static_cast<int>(code.size()));
  return std::string(as_text(text).substr(0, 8));
}

std::string hmac_sha256(std::string_view key, std::string_view text) {
  std::array<uint8_t, EVP_MAX_MD_SIZE> code;
  unsigned size = 0;
  HMAC(EVP_sha256(), key.data(), static_cast<int>(key.size()), as_bytes(text).data(), text.size(),
       code.data(), &size);
  return std::string(as_text({code.data(), size}));
}

}  // namespace tributary::s3
