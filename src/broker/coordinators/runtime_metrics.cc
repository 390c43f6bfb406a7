#include "coordinators/runtime_metrics.h"

#include "coordinators/shard_coordinators.h"

namespace tributary::broker {
namespace {

std::string own_metric(const CoordinatorKind& kind, std::string_view name) {
  return fmt::format("tributary_{}_{}", kind.name, name);
}

void show_loads(MetricSink& sink, const Node& node, const CoordinatorKind& kind) {
  const auto sum = [&](auto member) {
    double total = 0;
    for (const auto& shard : node.shards)
      total += static_cast<double>((coordinators_of(*shard, kind.topic)->loads().*member).value());
    return total;
  };
  const auto count = [&](std::string_view name, std::string_view help, Counter LoadProbe::* counter) {
    sink.counter(own_metric(kind, name), help, {}, sum(counter));
  };
  count("loads_total", fmt::format("Completed loads of {} partitions.", kind.topic), &LoadProbe::loads);
  count("view_rebuilds_total", "Loads that rebuilt the view.", &LoadProbe::rebuilds);
  count("load_failures_total", "Failed loads; the broker retries them.", &LoadProbe::failed);
  count("load_records_total", "Records that loads read from the log.", &LoadProbe::records);
  count("unusable_records_total",
        "Records that loads skipped because they are corrupt or have an unknown version.",
        &LoadProbe::unusable);
  const std::string kafkas = fmt::format("kafka_server_{}_coordinator_metrics_", kind.name);
  sink.gauge(kafkas + "num_partitions",
             fmt::format("Partitions of {} with an active coordinator.", kind.topic), {{"state", "active"}},
             sum(&LoadProbe::active));
  Histogram took;
  for (const auto& shard : node.shards) coordinators_of(*shard, kind.topic)->loads().load_ms.merge_into(took);
  sink.histogram(kafkas + "partition_load_time_ms",
                 fmt::format("Time to load a partition of {}, milliseconds.", kind.topic), {}, took, 1);
}

void show_view(MetricSink& sink, const SharedView& shared) {
  const ViewPtr view = shared.opened();
  if (view == nullptr) return;
  const CoordinatorKind& kind = shared.kind();
  const auto count = [&](std::string_view name, std::string_view help, const Counter& counter) {
    sink.counter(own_metric(kind, name), help, {}, static_cast<double>(counter.value()));
  };
  sink.gauge(own_metric(kind, "view_disk_bytes"), "Size of the view on disk.", {},
             static_cast<double>(view->disk_bytes()));
  sink.gauge(own_metric(kind, "view_unflushed_bytes"), "Data of the view that is not on disk yet.", {},
             static_cast<double>(view->unflushed_bytes()));
  count("view_flushes_total", "Flushes of the view to disk.", shared.flushes);
  count("view_flush_failures_total", "Failed flushes of the view.", shared.failed_flushes);
  count("view_replacements_total", "Views rebuilt because they were corrupt.", shared.replacements);
}

}  // namespace

void show_runtime(MetricSink& sink, const Node& node, const SharedView& view) {
  show_loads(sink, node, view.kind());
  show_view(sink, view);
}

}  // namespace tributary::broker
