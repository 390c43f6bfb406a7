// The SCRAM users in the metadata. Pure functions; the results point into the image.
#pragma once

#include "tributary/control/image.h"
#include "tributary/wire/records/metadata.h"

namespace tributary::control {

using ScramRecord = wire::metadata::UserScramCredentialRecord;

inline constexpr int16_t kScramMetadataVersion = 11;

std::optional<ScramRecord> find_scram_user(const Image& image, int8_t mechanism, std::string_view name);
// Returns the mechanism's first user whose name is not less than `name`, or else its very first.
std::optional<ScramRecord> scram_user_near(const Image& image, int8_t mechanism, std::string_view name);

// Adds a user to the records with which a cluster is founded, unless they have that user already.
Status add_founding_user(std::vector<std::string>& records, const ScramRecord& user);

}  // namespace tributary::control
