// What a cluster has besides its topics: the settings of all brokers, users, quotas and access rules.
#pragma once
#include <string>

#include "tributary/control/image.h"
#include "tributary/wire/arena.h"
#include "tributary/wire/messages/alter_user_scram_credentials.h"

namespace tributary::control {

// This field of a user has the salt, and the keys that check a password (RFC 5802). Clients must not get it.
inline constexpr const char* kUserKeys = "keys";

// Returns a JSON array. Each item has a "type": config, user, quota or acl. Secret settings and links are
// left out.
std::string describe_settings(const Image& image);

// Gives the users of the request the credentials that they have in such a description. Removes those that
// have none there, and returns the response for them.
wire::AlterUserScramCredentialsResponse add_user_keys(std::string_view description,
                                                      wire::AlterUserScramCredentialsRequest& request,
                                                      wire::Arena& arena);

}  // namespace tributary::control
