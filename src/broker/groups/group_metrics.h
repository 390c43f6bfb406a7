// Reports the counters of the coordinators and their view, with the names of Kafka's dashboards if there are
// any.
#pragma once
#include "groups/group_service.h"
#include "tributary/base/metrics.h"

namespace tributary::broker {

// Any thread.
void show_groups(MetricSink& sink, const GroupService& service);

}  // namespace tributary::broker
