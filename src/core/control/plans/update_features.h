// UpdateFeatures (KIP-584, KIP-1022).
#pragma once
#include "plans/operation.h"
#include "tributary/quorum/quorum.h"
#include "tributary/wire/messages/update_features.h"

namespace tributary::control {

// `voters` are the controllers that have to support the levels, besides this one.
Planned<wire::UpdateFeaturesResponse> plan_update_features(const OperationContext& context,
                                                           const wire::UpdateFeaturesRequest& request,
                                                           int16_t version,
                                                           const std::vector<quorum::Voter>& voters = {});

inline constexpr std::string_view kMinInsyncReplicas = "min.insync.replicas";
inline constexpr std::string_view kElrFeature = "eligible.leader.replicas.version";
// The cluster-wide setting that is there if an operator has turned eligible leader replicas off.
inline constexpr std::string_view kElrTurnedOff = "tributary.elr.turned.off";

// A single node has eligible leader replicas off. Returns the records that turn them on when it has become
// a cluster, unless that would change min.insync.replicas for a broker.
RecordList enable_elr_of_grown_cluster(const OperationContext& context,
                                       const std::vector<quorum::Voter>& voters);

// Returns whether eligible leader replicas outside the ISR are tracked (KIP-966).
bool elr_enabled(const Image& image);

}  // namespace tributary::control
