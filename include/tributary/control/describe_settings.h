// What a cluster has besides its topics: the settings of all brokers, users, quotas and access rules.
#pragma once
#include <string>

#include "tributary/control/image.h"
#include "tributary/wire/arena.h"
#include "tributary/wire/messages/alter_user_scram_credentials.h"

namespace tributary::control {

// This field of a user has the salt, and the keys that check a password (RFC 5802). Clients must not get it.
inline constexpr const char* kUserKeys = "keys";

// What becomes of a cluster-wide setting in a recovery.
enum class SettingKind {
  kConfig,   // it comes back, also with `restore --all`
  kState,    // of links and declarations; it comes back
  kOfTopic,  // it is in the manifest of its topic, or else comes back as kState
  kOwn,      // it is about this incarnation, or is made again
  kSecret,   // only its name is archived; so it is with a setting that this version does not know
};
SettingKind kind_of_setting(std::string_view name);
// See erasure/copies.h.
inline constexpr std::string_view kCopiedPrefix = "tributary.copied.",
                                  kUsedArchivePrefix = "tributary.copied.@",
                                  kFormerClusterPrefix = "tributary.copied.+";

// The first item of a description has this type. It has the feature levels, and counts the delegation tokens.
// Those of earlier versions have only the types config, user, quota and acl.
inline constexpr const char* kFormatItem = "format";

// Returns a JSON array. Each item has a "type". Besides those above, there are state, secret, group_config,
// client_metrics and broker_config.
std::string describe_settings(const Image& image);

// Gives the users of the request the credentials that they have in such a description. Removes those that
// have none there, and returns the response for them.
wire::AlterUserScramCredentialsResponse add_user_keys(std::string_view description,
                                                      wire::AlterUserScramCredentialsRequest& request,
                                                      wire::Arena& arena);

}  // namespace tributary::control
