// The keys of SCRAM (RFC 5802, section 3). Strings hold bytes.
#pragma once
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "tributary/crypto/hash.h"

namespace tributary::crypto {

inline constexpr int32_t kFewestIterations = 4096, kMostIterations = 16'384;

std::string_view mechanism_name(Hash hash);
std::optional<Hash> scram_hash_of(std::string_view mechanism);

// What a server keeps of a password. It does not suffice to log in.
struct ScramCredential {
  std::string salt;
  std::string stored_key;
  std::string server_key;
  int32_t iterations = kFewestIterations;
  bool operator==(const ScramCredential&) const = default;
};

ScramCredential scram_credential(Hash hash, std::string_view salted_password, std::string salt,
                                 int32_t iterations);

// Both must have the same size.
std::string exclusive_or(std::string a, std::string_view b);

// Returns 25 random digits and lower-case letters, the form of the salts and nonces of Kafka's tools.
std::string random_text();
inline constexpr size_t kRandomCharacters = 25;
// Turns each byte into a digit or a lower-case letter.
std::string salt_text(std::string_view bytes);
bool is_salt_text(std::string_view bytes);

}  // namespace tributary::crypto
