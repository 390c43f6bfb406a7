// Reports the loads and the view of one kind of coordinator.
#pragma once
#include "coordinators/shared_view.h"
#include "shard/node.h"

namespace tributary::broker {

// Any thread.
void show_runtime(MetricSink& sink, const Node& node, const SharedView& view);

}  // namespace tributary::broker
