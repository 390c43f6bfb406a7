// Hashes and random bytes from OpenSSL. Strings hold bytes. Any thread.
#pragma once
#include <cstdint>
#include <string>
#include <string_view>

namespace tributary::crypto {

// The values are those of SCRAM's mechanisms in Kafka's messages and records.
enum class Hash : int8_t { kSha256 = 1, kSha512 = 2 };

inline size_t size_of(Hash hash) { return hash == Hash::kSha256 ? 32 : 64; }

std::string digest(Hash hash, std::string_view bytes);
std::string sha256_hex(std::string_view bytes);
// Only for formats that prescribe them.
std::string sha1(std::string_view bytes);
std::string md5(std::string_view bytes);

std::string hmac(Hash hash, std::string_view key, std::string_view bytes);
// PBKDF2. Takes milliseconds.
std::string salted_password(Hash hash, std::string_view password, std::string_view salt, int32_t iterations);

// Its time depends only on the sizes.
bool same_secret(std::string_view a, std::string_view b);
std::string random_bytes(size_t count);

}  // namespace tributary::crypto
