// Checks this broker's place in the cluster: whether clients are sent to it, and whether they arrive.
#pragma once
#include <string>

#include "cluster/cluster_service.h"

namespace tributary::broker {

// The problem of a broker that reaches no active controller, while other brokers may have taken over.
inline constexpr std::string_view kCutOff = "cut_off";
// The problem of a node whose new connections to another one fail for a certificate, a login or a right.
inline constexpr std::string_view kPeerConnection = "peer_connection";

// Raises a problem for each advertised address that another running broker has, too.
void find_shared_addresses(const control::Image& image, NodeId self, HealthProblems& problems);
// For a node without the role broker: raises a problem while the cluster assigns replicas to it.
void find_stranded_replicas(const control::Image& image, NodeId self, HealthProblems& problems);

// Returns why this broker, which has started, may not lead partitions. Empty if it may. Admin thread.
std::string why_fenced(ClusterService& cluster);
// The same, but empty also if the controllers are only gone for all brokers alike. Any thread.
std::string why_left_behind(const ClusterService& cluster);

}  // namespace tributary::broker
