// The finalized level of the feature metadata.version. It determines which records the metadata log has, and
// which requests the brokers send each other.
#pragma once
#include "tributary/control/image.h"

namespace tributary::control {

inline constexpr std::string_view kMetadataVersionFeature = "metadata.version";
inline constexpr int16_t kMinMetadataVersion = 7;
inline constexpr int16_t kMaxMetadataVersion = 33;
// The newest level that Kafka 4.3 and the released versions of this program know, so that they can join.
inline constexpr int16_t kNewClusterMetadataVersion = 30;
// The first level at which controllers register, too (KIP-919).
inline constexpr int16_t kControllersMetadataVersion = 15;
// The first level at which replicas have directories (KIP-858).
inline constexpr int16_t kDirectoriesMetadataVersion = 17;
// The first level at which the host of an access rule can be a network (KIP-1276).
inline constexpr int16_t kNetworksMetadataVersion = 32;
// The first level at which controllers can be unregistered (KIP-1312).
inline constexpr int16_t kUnregisteringMetadataVersion = 33;

// Returns the level of a new cluster if the log has none yet.
int16_t metadata_version(const Image& image);

}  // namespace tributary::control
