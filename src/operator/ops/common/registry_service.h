// The two ways to a schema registry. One thread.
#pragma once
#include <memory>

#include "tributary/ops/client_names.h"
#include "tributary/ops/registry_options.h"
#include "tributary/schema/service.h"

namespace tributary::ops {

// Without a URL, it asks the cluster's brokers. It connects with the first call. The cluster must outlive it.
std::unique_ptr<schema::Service> open_registry(Cluster& cluster, const RegistryOptions& options);

}  // namespace tributary::ops
