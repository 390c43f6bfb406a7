#include "share_state/share_state_service.h"

#include "coordinators/runtime_metrics.h"
#include "share_state/shard_share_states.h"

namespace tributary::broker {

constexpr CoordinatorKind kShareStates{
    .topic = control::kShareStateTopic,
    .name = "share",
    .subject = "share group",
    .topic_settings = "share.coordinator.state.topic",
    .min_isr_setting = "share.coordinator.state.topic.min.isr",
    .load_buffer_setting = "share.coordinator.load.buffer.size",
    .open_view = [](const auto& directory, const auto& options) -> Result<ViewPtr> {
      return share::View::open(directory, options);
    },
    .is_compacted = false,
    .is_optional = true};

ShareStateService::ShareStateService(Node& own_node, Coordinators& coordinators)
    : node(own_node), kind(coordinators.add(kShareStates)) {}

void show_share_states(MetricSink& sink, const ShareStateService& service) {
  using Probe = ShareStateProbe;
  const auto sum = [&](auto member) {
    double total = 0;
    for (const auto& shard : service.node.shards)
      total += static_cast<double>((shard->share_states().probe().*member).value());
    return total;
  };
  sink.counter("kafka_server_share_coordinator_metrics_write_total",
               "Share partition state writes received by this broker's share coordinators.", {},
               sum(&Probe::writes));
  sink.counter("tributary_share_state_records_total", "Records appended to __share_group_state.", {},
               sum(&Probe::records));
  sink.counter("tributary_share_state_append_failures_total", "Failed appends to __share_group_state.", {},
               sum(&Probe::failed_batches));
  sink.counter("tributary_share_state_prunes_total",
               "Times that new snapshots let a partition of __share_group_state drop older records.", {},
               sum(&Probe::prunes));
  sink.gauge("tributary_share_state_keys", "Share partitions whose state this broker coordinates.", {},
             sum(&Probe::keys));
  sink.counter("tributary_share_state_retries_total",
               "Requests that this broker retried because a share coordinator was unavailable.", {},
               sum(&Probe::retries));
  sink.counter("tributary_share_state_failures_total",
               "Requests to share coordinators that this broker stopped retrying.", {},
               sum(&Probe::failures));
  show_runtime(sink, service.node, service.kind.view);
}

}  // namespace tributary::broker
