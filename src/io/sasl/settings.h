// Reads single settings.
#pragma once
#include "tributary/base/parse_number.h"
#include "tributary/config/security_settings.h"

namespace tributary::sasl {

inline constexpr std::string_view kMechanismNames =
    "PLAIN, SCRAM-SHA-256, SCRAM-SHA-512, OAUTHBEARER or GSSAPI";

// Returns `otherwise` if the setting has no default, or if a client's file has something else than a number.
inline int64_t number_of(const config::SecuritySettings& settings, std::string_view key,
                         int64_t otherwise = 0) {
  return parse_number<int64_t>(settings.get(key)).value_or(otherwise);
}

}  // namespace tributary::sasl
