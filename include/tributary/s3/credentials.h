// Where the keys for a store with the S3 API come from.
#pragma once
#include <functional>
#include <optional>
#include <string>

#include "tributary/cloud/api.h"
#include "tributary/cloud/surroundings.h"

namespace tributary::s3 {

struct Credentials {
  std::string access_key_id;
  std::string secret_access_key;
  std::string session_token;  // empty for long-lived keys
  std::optional<cloud::Time> expires_at;
};

// Returns the keys that are valid now. A client calls it again when they are about to expire and when the
// store has refused them. Any thread.
using CredentialSource = std::function<Result<Credentials>()>;

// AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY and AWS_SESSION_TOKEN, or else the profile AWS_PROFILE ("default")
// of the files AWS_SHARED_CREDENTIALS_FILE (~/.aws/credentials) and AWS_CONFIG_FILE (~/.aws/config), which
// are read each time. The profile may name a role. The error says what was looked for.
CredentialSource environment_credentials(cloud::Surroundings surroundings);

// Returns AWS_REGION, or else AWS_DEFAULT_REGION, or else the region of the profile, or else "".
std::string environment_region(const cloud::Surroundings& surroundings);
// Returns surroundings that name `region` if they named none. The token service is asked there.
cloud::Surroundings with_default_region(cloud::Surroundings surroundings, std::string region);

// Addresses of the services that know the keys of roles: http://address[:port].
struct RoleServices {
  std::string machine;    // IMDSv2, unless AWS_EC2_METADATA_SERVICE_ENDPOINT or the profile names another
  std::string container;  // completes AWS_CONTAINER_CREDENTIALS_RELATIVE_URI
};

// The role AWS_ROLE_ARN if AWS_WEB_IDENTITY_TOKEN_FILE is set, or else that of the container if
// AWS_CONTAINER_CREDENTIALS_FULL_URI or AWS_CONTAINER_CREDENTIALS_RELATIVE_URI is set, or else that of the
// machine, unless AWS_EC2_METADATA_DISABLED is true.
CredentialSource role_credentials(RoleServices services, cloud::Surroundings surroundings);

}  // namespace tributary::s3
