// The keys of SCRAM (RFC 5802, section 3). Strings hold bytes.
#pragma once
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace tributary::sasl {

// The values are those in Kafka's messages and records.
enum class ScramHash : int8_t { kSha256 = 1, kSha512 = 2 };

inline constexpr int32_t kFewestIterations = 4096, kMostIterations = 16'384;

std::string_view mechanism_name(ScramHash hash);
std::optional<ScramHash> scram_hash_of(std::string_view mechanism);

// What a server keeps of a password. It does not suffice to log in.
struct ScramCredential {
  std::string salt;
  std::string stored_key;
  std::string server_key;
  int32_t iterations = kFewestIterations;
  bool operator==(const ScramCredential&) const = default;
};

// Takes milliseconds.
std::string salted_password(ScramHash hash, std::string_view password, std::string_view salt,
                            int32_t iterations);
ScramCredential scram_credential(ScramHash hash, std::string_view salted_password, std::string salt,
                                 int32_t iterations);

// Returns 25 random digits and lower-case letters, the form of the salts and nonces of Kafka's tools.
std::string random_text();

}  // namespace tributary::sasl
