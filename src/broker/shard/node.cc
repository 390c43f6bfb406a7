#include "shard/node.h"

#include "shard/access_control.h"
#include "shard/anonymous_clients.h"
#include "shard/quota_meters.h"
#include "shard/shard.h"
#include "tributary/config/resolve.h"
#include "tributary/control/access_rules.h"

namespace tributary::broker {

Node::Node(const NodeOptions& options)
    : network(options.clock, options.limits, options.memory_limit, options.disk_threads),
      values(std::make_shared<const config::Values>(options.values)),
      region(options.values.get_string("region")),
      rack(options.values.get_string("broker.rack")),
      has_authorizer(control::has_authorizer(options.values)),
      is_single_node(config::is_single_node(options.values)),
      quota_meters(std::make_unique<QuotaMeters>(options.values)),
      anonymous_clients(std::make_unique<AnonymousClients>()),
      apis(options.apis),
      controller_apis(options.controller_apis),
      access_control(std::make_unique<AccessControl>(options.values, control, options.clock)) {
  const auto wake = [this] {
    for (auto& shard : shards) shard->post([&shard = *shard] { shard.memory_released(); });
  };
  network.request_memory.call_when_freed(wake);
  network.partial_frame_memory.call_when_freed(wake);
  wire::set_inflation_budget(static_cast<size_t>(options.values.get_long("max.decompressed.total.bytes")));
  jobs.start();
}

Node::~Node() = default;

void Node::every(int64_t interval_ms, std::function<void()> work) {
  net::post(control, [this, interval_ms, work = std::move(work)]() mutable {
    timers_.emplace_back(control).every(std::chrono::milliseconds(interval_ms), std::move(work));
  });
}

void Node::drop_handlers() {
  inflation_pool.drop_handlers();
  read_pool.drop_handlers();
  disk_pool.drop_handlers();
  network.name_pool.drop_handlers();
  control.drop_handlers();
}

}  // namespace tributary::broker
