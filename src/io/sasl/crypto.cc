#include "crypto.h"

#include <openssl/crypto.h>
#include <openssl/evp.h>
#include <openssl/hmac.h>
#include <openssl/rand.h>

#include "tributary/base/assert.h"

namespace tributary::sasl {
namespace {

constexpr std::string_view kSaltAlphabet = "0123456789abcdefghijklmnopqrstuvwxyz";

const EVP_MD* algorithm_of(ScramHash hash) {
  return hash == ScramHash::kSha256 ? EVP_sha256() : EVP_sha512();
}
std::string room_for(ScramHash hash) { return std::string(hash == ScramHash::kSha256 ? 32 : 64, '\0'); }
uint8_t* bytes_of(std::string& text) { return reinterpret_cast<uint8_t*>(text.data()); }

}  // namespace

std::string_view mechanism_name(ScramHash hash) {
  return hash == ScramHash::kSha256 ? "SCRAM-SHA-256" : "SCRAM-SHA-512";
}

std::optional<ScramHash> scram_hash_of(std::string_view mechanism) {
  for (const ScramHash hash : {ScramHash::kSha256, ScramHash::kSha512})
    if (mechanism == mechanism_name(hash)) return hash;
  return std::nullopt;
}

std::string digest(ScramHash hash, std::string_view bytes) {
  std::string code = room_for(hash);
  const int done =
      EVP_Digest(bytes.data(), bytes.size(), bytes_of(code), nullptr, algorithm_of(hash), nullptr);
  TRIBUTARY_ASSERT(done == 1, "OpenSSL has no hash for {}", mechanism_name(hash));
  return code;
}

std::string hmac(ScramHash hash, std::string_view key, std::string_view bytes) {
  std::string code = room_for(hash);
  const auto* done = HMAC(algorithm_of(hash), key.empty() ? "" : key.data(), static_cast<int>(key.size()),
                          as_bytes(bytes).data(), bytes.size(), bytes_of(code), nullptr);
  TRIBUTARY_ASSERT(done != nullptr, "OpenSSL has no HMAC for {}", mechanism_name(hash));
  return code;
}

std::string exclusive_or(std::string a, std::string_view b) {
  TRIBUTARY_ASSERT(a.size() == b.size(), "{} and {} bytes", a.size(), b.size());
  for (size_t i = 0; i < a.size(); ++i) a[i] = static_cast<char>(a[i] ^ b[i]);
  return a;
}

bool same_secret(std::string_view a, std::string_view b) {
  return a.size() == b.size() && CRYPTO_memcmp(a.data(), b.data(), a.size()) == 0;
}

std::string salted_password(ScramHash hash, std::string_view password, std::string_view salt,
                            int32_t iterations) {
  std::string salted = room_for(hash);
  const int done = PKCS5_PBKDF2_HMAC(password.data(), static_cast<int>(password.size()),
                                     as_bytes(salt).data(), static_cast<int>(salt.size()), iterations,
                                     algorithm_of(hash), static_cast<int>(salted.size()), bytes_of(salted));
  TRIBUTARY_ASSERT(done == 1, "OpenSSL has no PBKDF2 for {}", mechanism_name(hash));
  return salted;
}

ScramCredential scram_credential(ScramHash hash, std::string_view salted_password, std::string salt,
                                 int32_t iterations) {
  return {std::move(salt), digest(hash, hmac(hash, salted_password, "Client Key")),
          hmac(hash, salted_password, "Server Key"), iterations};
}

std::string salt_text(std::string_view bytes) {
  std::string text(bytes);
  for (char& c : text) c = kSaltAlphabet[static_cast<uint8_t>(c) % kSaltAlphabet.size()];
  return text;
}

bool is_salt_text(std::string_view bytes) {
  return bytes.find_first_not_of(kSaltAlphabet) == std::string_view::npos;
}

std::string random_text() {
  std::string bytes(kRandomCharacters, '\0');
  const int done = RAND_bytes(bytes_of(bytes), static_cast<int>(bytes.size()));
  TRIBUTARY_ASSERT(done == 1, "OpenSSL has no random numbers");
  return salt_text(bytes);
}

}  // namespace tributary::sasl
