#include "activity/activity_context.h"

#include "activity/traffic_sampler.h"

namespace tributary::broker {

ActivityContext::ActivityContext(const ContextOptions& options)
    : TransactionsContext(options), sampler(std::make_unique<TrafficSampler>(*this)) {}
ActivityContext::~ActivityContext() = default;

}  // namespace tributary::broker
