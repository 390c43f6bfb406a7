// Shows in the health of the cluster which topics refuse writes because of a recovery, a restore or a
// failback.
#pragma once
#include "shard/health_problems.h"
#include "tributary/link/mirror_topic.h"

namespace tributary::broker {

void report_closed_topics(const control::Image& image, const link::MirrorTopics& mirrors,
                          HealthProblems& problems);

}  // namespace tributary::broker
