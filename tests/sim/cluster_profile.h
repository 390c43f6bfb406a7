// What one seed of cluster_sim plays. The quorum's profile has the faults of whole machines and of the
// network.
#pragma once
#include "controller_profile.h"
#include "replication_profile.h"

namespace tributary::sim {

struct ClusterProfile {
  explicit ClusterProfile(Random& random);

  Profile replicas;
  ControllerProfile controllers;
};

}  // namespace tributary::sim
