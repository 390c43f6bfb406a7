#include "shard/shard_context.h"

#include "shard/access_control.h"
#include "shard/anonymous_clients.h"
#include "shard/quota_meters.h"
#include "shard/shard.h"
#include "tributary/config/resolve.h"
#include "tributary/control/access_rules.h"

namespace tributary::broker {

ShardContext::ShardContext(const ContextOptions& options)
    : NetContext(options.clock, options.limits, options.memory_limit, options.disk_threads),
      values(std::make_shared<const config::Values>(options.values)),
      region(options.values.get_string("region")),
      has_authorizer(control::has_authorizer(options.values)),
      is_single_node(config::is_single_node(options.values)),
      quota_meters(std::make_unique<QuotaMeters>(options.values)),
      anonymous_clients(std::make_unique<AnonymousClients>()),
      apis(options.apis),
      controller_apis(options.controller_apis),
      control(1),
      access_control(std::make_unique<AccessControl>(options.values, control, options.clock)) {
  const auto wake = [this] {
    for (auto& shard : shards) shard->post([&shard = *shard] { shard.memory_released(); });
  };
  request_memory.call_when_freed(wake);
  partial_frame_memory.call_when_freed(wake);
}

ShardContext::~ShardContext() = default;

}  // namespace tributary::broker
