// The key file of a service account, and the signed claim for which Google hands out a token (RFC 7523).
#pragma once
#include <string>

#include "tributary/cloud/api.h"

namespace tributary::gcs {

struct ServiceAccount {
  std::string email;
  std::string private_key;  // PEM
  std::string key_id;
  std::string token_url;
};

// Errors never show a part of `text`.
Result<ServiceAccount> parse_service_account(std::string_view text);
// Returns a JSON Web Token that is signed with RS256.
Result<std::string> signed_claim(const ServiceAccount& account, cloud::Time now);

}  // namespace tributary::gcs
