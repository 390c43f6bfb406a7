#include "tributary/cloud/digest.h"

#include <openssl/evp.h>
#include <openssl/hmac.h>

#include "tributary/base/assert.h"
#include "tributary/base/crc32c.h"
#include "tributary/base/hex.h"

namespace tributary::cloud {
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

std::string md5_base64(ByteView content) { return to_base64(digest(content, EVP_md5())); }

std::string crc32c_base64(ByteView content) {
  std::array<uint8_t, 4> code;
  store_be(code.data(), crc32c(content));
  return to_base64(as_text(code));
}

std::string hmac_sha256(std::string_view key, std::string_view text) {
  std::array<uint8_t, EVP_MAX_MD_SIZE> code;
  unsigned size = 0;
  HMAC(EVP_sha256(), key.data(), static_cast<int>(key.size()), as_bytes(text).data(), text.size(),
       code.data(), &size);
  return std::string(as_text({code.data(), size}));
}

std::string to_base64(std::string_view bytes) {
  std::vector<uint8_t> text((bytes.size() + 2) / 3 * 4 + 1);  // OpenSSL appends a NUL
  const int size = EVP_EncodeBlock(text.data(), as_bytes(bytes).data(), static_cast<int>(bytes.size()));
  return std::string(as_text({text.data(), static_cast<size_t>(size)}));
}

std::optional<std::string> from_base64(std::string_view text) {
  std::vector<uint8_t> decoded(text.size());
  const int padding = text.ends_with("==") ? 2 : text.ends_with('=') ? 1 : 0;
  const int size = EVP_DecodeBlock(decoded.data(), as_bytes(text).data(), static_cast<int>(text.size()));
  if (size < padding) return std::nullopt;
  std::string bytes(as_text({decoded.data(), static_cast<size_t>(size - padding)}));
  if (to_base64(bytes) != text) return std::nullopt;
  return bytes;
}

}  // namespace tributary::cloud
