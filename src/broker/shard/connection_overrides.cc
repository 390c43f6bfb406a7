#include "shard/connection_overrides.h"

#include "shard/shard.h"
#include "tributary/control/current_settings.h"

namespace tributary::broker {

void apply_connection_overrides(Node& node, const control::Image& image) {
  constexpr std::string_view kOverrides = "max.connections.per.ip.overrides";
  config::Values now = *node.values;
  now.set(kOverrides, control::broker_text(image, now, node.node_id, kOverrides), {});
  auto overrides = net::connection_overrides_of(now);
  if (!overrides) return spdlog::error("ignoring a new value of {}", overrides.error().message);
  node.shards[0]->post([&node, overrides = std::move(*overrides)]() mutable {
    node.network.limits.max_connections_of = std::move(overrides);
  });
}

}  // namespace tributary::broker
