// Reports the loads and the view of one kind of coordinator.
#pragma once
#include "coordinators/shared_view.h"
#include "shard/shard_context.h"

namespace tributary::broker {

// Any thread.
void show_runtime(MetricSink& sink, const ShardContext& context, const SharedView& view);

}  // namespace tributary::broker
