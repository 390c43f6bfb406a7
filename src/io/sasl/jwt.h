// JSON web tokens (RFC 7519) and the keys that sign them (RFC 7517). No IO. Errors name the cause for the
// log, and never quote a token.
#pragma once
#include <openssl/types.h>

#include <memory>
#include <string>
#include <vector>

#include "mechanism.h"
#include "tributary/base/json.h"
#include "tributary/base/text.h"

namespace tributary::sasl {

// A token whose signature has not been checked. The views point into its text.
struct Jwt {
  std::string algorithm;
  std::string key_id;
  std::string_view signed_part;
  std::string_view encoded_claims;
  std::string signature;

  Result<nlohmann::json> claims() const;
};
Result<Jwt> parse_jwt(std::string_view token);

struct SigningKey {
  std::string id;
  std::string algorithm;  // empty: any that fits
  std::string kind;       // RSA, or the name of a curve
  std::shared_ptr<EVP_PKEY> key;
};
using KeySet = std::vector<SigningKey>;

// Leaves out keys that are not for signatures, of unknown kinds, or too short.
Result<KeySet> parse_key_set(std::string_view text);
bool is_signature_algorithm(std::string_view name);
// Fails with kNotFound if the set does not have the token's key.
Status verify_signature(const Jwt& token, const KeySet& keys);

struct ClaimRules {
  std::string subject_claim = "sub";
  int64_t skew_ms = 0;
  bool is_signed = true;  // else iat, the issuer and the audience are not required
  std::string issuer = {};
  std::vector<std::string> audiences = {};
};
Result<Login> check_claims(const nlohmann::json& claims, const ClaimRules& rules, TimestampMs now);
// Returns null unless the claim is a number.
std::optional<TimestampMs> time_claim(const nlohmann::json& claims, const std::string& name);
// Returns the texts of a claim that is one text or a list of them.
std::vector<std::string> list_claim(const nlohmann::json& claims, const std::string& name);

}  // namespace tributary::sasl
