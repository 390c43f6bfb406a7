#include "tributary/crypto/hash.h"

#include <openssl/crypto.h>
#include <openssl/evp.h>
#include <openssl/hmac.h>
#include <openssl/rand.h>

#include "tributary/base/assert.h"
#include "tributary/base/bytes.h"
#include "tributary/base/hex.h"

namespace tributary::crypto {
namespace {

const EVP_MD* algorithm_of(Hash hash) { return hash == Hash::kSha256 ? EVP_sha256() : EVP_sha512(); }
uint8_t* bytes_of(std::string& text) { return reinterpret_cast<uint8_t*>(text.data()); }

std::string digest(const EVP_MD* algorithm, std::string_view bytes) {
  std::string code(static_cast<size_t>(EVP_MD_get_size(algorithm)), '\0');
  const int done = EVP_Digest(bytes.data(), bytes.size(), bytes_of(code), nullptr, algorithm, nullptr);
  TRIBUTARY_ASSERT(done == 1, "OpenSSL has no {}", EVP_MD_get0_name(algorithm));
  return code;
}

}  // namespace

std::string digest(Hash hash, std::string_view bytes) { return digest(algorithm_of(hash), bytes); }
std::string sha256_hex(std::string_view bytes) { return to_hex(digest(Hash::kSha256, bytes)); }
std::string sha1(std::string_view bytes) { return digest(EVP_sha1(), bytes); }

std::string md5(std::string_view bytes) {
  // With EVP_md5(), OpenSSL searches its providers in each call.
  static const EVP_MD* const algorithm = EVP_MD_fetch(nullptr, "MD5", nullptr);
  return digest(algorithm != nullptr ? algorithm : EVP_md5(), bytes);
}

std::string hmac(Hash hash, std::string_view key, std::string_view bytes) {
  std::string code(size_of(hash), '\0');
  const auto* done = HMAC(algorithm_of(hash), key.empty() ? "" : key.data(), static_cast<int>(key.size()),
                          as_bytes(bytes).data(), bytes.size(), bytes_of(code), nullptr);
  TRIBUTARY_ASSERT(done != nullptr, "OpenSSL has no HMAC");
  return code;
}

std::string salted_password(Hash hash, std::string_view password, std::string_view salt, int32_t iterations) {
  std::string salted(size_of(hash), '\0');
  const int done = PKCS5_PBKDF2_HMAC(password.data(), static_cast<int>(password.size()),
                                     as_bytes(salt).data(), static_cast<int>(salt.size()), iterations,
                                     algorithm_of(hash), static_cast<int>(salted.size()), bytes_of(salted));
  TRIBUTARY_ASSERT(done == 1, "OpenSSL has no PBKDF2");
  return salted;
}

bool same_secret(std::string_view a, std::string_view b) {
  return a.size() == b.size() && CRYPTO_memcmp(a.data(), b.data(), a.size()) == 0;
}

std::string random_bytes(size_t count) {
  std::string bytes(count, '\0');
  const int done = RAND_bytes(bytes_of(bytes), static_cast<int>(count));
  TRIBUTARY_ASSERT(done == 1, "OpenSSL has no random numbers");
  return bytes;
}

}  // namespace tributary::crypto
