// The features that this version supports (KIP-584).
#pragma once
#include <cstdint>
#include <span>
#include <string_view>
#include <vector>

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
// Brokers from this level on send heartbeats often to a controller of this program, so it ends their sessions
// soon.
inline constexpr int16_t kFrequentHeartbeats = 2;
// From this level on, the coordinator of a link writes the layouts of gathered topics (link/gather_layout.h).
inline constexpr int16_t kWritesLayouts = 4;
// From this level on, it also keeps the accounts of its sources (link/account.h).
inline constexpr int16_t kWritesAccounts = 5;

}  // namespace tributary::control
