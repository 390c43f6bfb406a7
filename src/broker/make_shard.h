// Creates the shards with the parts of all folders, and their threads.
#pragma once
#include "api/broker_context.h"

namespace tributary::broker {

void make_shards(BrokerContext& context, size_t count);

}  // namespace tributary::broker
