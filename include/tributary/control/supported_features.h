// The features that this version supports (KIP-584).
#pragma once
#include <algorithm>
#include <cstdint>
#include <optional>
#include <span>
#include <string_view>
#include <vector>

#include "tributary/base/ids.h"

namespace tributary::control {

class Image;

struct SupportedFeature {
  std::string_view name;
  int16_t min_level;
  int16_t max_level;
};
// Returns the features that a broker of this version registers and reports. All but the last can be
// finalized.
std::span<const SupportedFeature> supported_features();
// Returns these, and kAuthorizerFeature if the node has an authorizer.
std::vector<SupportedFeature> registered_features(bool has_authorizer);
int16_t level_of(const Image& image, std::string_view feature);  // 0 if it is not finalized
inline constexpr std::string_view kGroupVersionFeature = "group.version";
inline constexpr std::string_view kShareVersionFeature = "share.version";
inline constexpr std::string_view kStreamsVersionFeature = "streams.version";
inline constexpr std::string_view kTransactionVersionFeature = "transaction.version";
inline constexpr std::string_view kKRaftVersionFeature = "kraft.version";
// Brokers recognize each other as Tributary by this feature. Apache Kafka's controllers store it, but would
// not know what to do with a finalized level.
inline constexpr std::string_view kTributaryFeature = "tributary.version";
// A node adds this to its registration if it enforces access rules. It is never finalized either.
inline constexpr SupportedFeature kAuthorizerFeature{"tributary.authorizer", 0, 1};
// The level of kTributaryFeature that this version registers, and the lowest one of a broker that may run
// beside it, which is that of 0.3.0.
inline constexpr int16_t kOwnLevel = 6, kOldestPeerLevel = 5;
// From this level on, brokers carry out failbacks, and know which offsets of groups a link has copied.
inline constexpr int16_t kFailbackLevel = 6;

// Takes the features of a registration. Returns false for Apache Kafka's.
bool is_tributary(const auto& features) {
  return std::ranges::any_of(features, [](const auto& feature) { return feature.name == kTributaryFeature; });
}
// Returns false also if the broker is not registered.
bool is_tributary(const Image& image, NodeId broker);
// Returns the unfenced brokers below kOldestPeerLevel, except `self`.
std::vector<int32_t> outdated_peers(const Image& image, NodeId self);
// Returns an unfenced broker below this level, or one of Apache Kafka.
std::optional<NodeId> broker_below(const Image& image, int16_t level);

}  // namespace tributary::control
