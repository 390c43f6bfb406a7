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
  // One in so many milliseconds; 0: never.
  uint64_t kill_all = 0;
  // One in so many starts of a machine, as long as no other one has lost records.
  uint64_t damage = 0;
};

}  // namespace tributary::sim
