// Says what a change of settings would do.
#pragma once
#include "tributary/ops/configs.h"

namespace tributary::ops {

// The resources are those whose change the cluster has found valid. What cannot be found out is said to be
// unknown, and does not make the report fail.
void note_old_and_new_values(Session& session, const std::vector<ConfigResource>& resources,
                             const std::vector<ConfigChange>& changes);
// For topics, and for the settings of brokers that topics inherit.
void note_lost_records(Session& session, const std::vector<ConfigResource>& resources,
                       const std::vector<ConfigChange>& changes);

}  // namespace tributary::ops
