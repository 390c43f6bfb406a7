#include "tributary/ops/session.h"

#include "common/registry_catalog.h"
#include "common/registry_service.h"
#include "tributary/base/assert.h"

namespace tributary::ops {

void Session::open(ClusterOptions options, RegistryOptions registry) {
  catalog_.reset();
  registry_.reset();
  cluster_.emplace(std::move(options));
  registry_options_ = std::move(registry);
}

schema::Service& Session::registry() {
  if (!registry_) registry_ = open_registry(cluster(), registry_options_);
  return *registry_;
}

schema::Catalog& Session::catalog() {
  if (!catalog_) catalog_ = std::make_unique<RegistryCatalog>(registry(), [this] { return now(); });
  return *catalog_;
}

Cluster& Session::cluster() {
  TRIBUTARY_ASSERT(cluster_.has_value(), "the session is not open");
  return *cluster_;
}

TimestampMs Session::now() const {
  return std::chrono::duration_cast<std::chrono::milliseconds>(
             std::chrono::system_clock::now().time_since_epoch())
      .count();
}

}  // namespace tributary::ops
