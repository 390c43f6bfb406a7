// Shows in the health of the cluster which topics refuse writes because of a recovery, a restore or a
// failback.
#pragma once
#include "shard/health_problems.h"
#include "tributary/link/failback.h"

namespace tributary::broker {

void report_closed_topics(const control::Image& image, const link::MirrorTopics& mirrors,
                          const link::Failbacks& failbacks, HealthProblems& problems);

}  // namespace tributary::broker
