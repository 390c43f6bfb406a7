// Creates a shard with the parts of all folders.
#pragma once
#include "api/broker_context.h"

namespace tributary::broker {

std::unique_ptr<Shard> make_shard(BrokerContext& context, size_t index);

}  // namespace tributary::broker
