// Hashes for the mechanisms. Strings hold bytes.
#pragma once
#include <string>
#include <string_view>

#include "tributary/sasl/scram.h"

namespace tributary::sasl {

std::string digest(ScramHash hash, std::string_view bytes);
std::string hmac(ScramHash hash, std::string_view key, std::string_view bytes);
// Both must have the same size.
std::string exclusive_or(std::string a, std::string_view b);
// Its time depends only on the sizes.
bool same_secret(std::string_view a, std::string_view b);

inline constexpr size_t kRandomCharacters = 25;  // of random_text()
// Turns each byte into a digit or a lower-case letter.
std::string salt_text(std::string_view bytes);
bool is_salt_text(std::string_view bytes);

}  // namespace tributary::sasl
