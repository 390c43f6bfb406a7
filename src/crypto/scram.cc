#include "tributary/crypto/scram.h"

#include "tributary/base/assert.h"

namespace tributary::crypto {
namespace {

constexpr std::string_view kSaltAlphabet = "0123456789abcdefghijklmnopqrstuvwxyz";

}  // namespace

std::string_view mechanism_name(Hash hash) {
  return hash == Hash::kSha256 ? "SCRAM-SHA-256" : "SCRAM-SHA-512";
}

std::optional<Hash> scram_hash_of(std::string_view mechanism) {
  for (const Hash hash : {Hash::kSha256, Hash::kSha512})
    if (mechanism == mechanism_name(hash)) return hash;
  return std::nullopt;
}

std::string exclusive_or(std::string a, std::string_view b) {
  TRIBUTARY_ASSERT(a.size() == b.size(), "{} and {} bytes", a.size(), b.size());
  for (size_t i = 0; i < a.size(); ++i) a[i] = static_cast<char>(a[i] ^ b[i]);
  return a;
}

ScramCredential scram_credential(Hash hash, std::string_view salted_password, std::string salt,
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

std::string random_text() { return salt_text(random_bytes(kRandomCharacters)); }

}  // namespace tributary::crypto
