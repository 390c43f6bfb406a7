// Asks AWS's security token service for the keys of a role.
#pragma once
#include "tributary/s3/credentials.h"

namespace tributary::s3 {

struct Role {
  std::string arn;
  std::string session_name;  // may be empty
  std::string external_id;   // may be empty
};

// `token_file` has the token of an identity that may take the role, such as a Kubernetes service account.
Result<Credentials> assume_role_with_token(const cloud::Surroundings& surroundings, const Role& role,
                                           const std::string& token_file);
Result<Credentials> assume_role_with_keys(const cloud::Surroundings& surroundings, const Role& role,
                                          const Credentials& keys);

}  // namespace tributary::s3
