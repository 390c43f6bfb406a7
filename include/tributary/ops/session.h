// A Session is what an operation works with: the cluster, and the report of what it says beside its result.
// It connects when an operation first needs the cluster. Only one thread may use it.
//
// Each operation is a function `Result<T> name(Session&, const Options&)`. If it returns an error, it has
// stopped there. Items that fail on their own go into the report, and do not stop the others.
#pragma once
#include <optional>

#include "tributary/base/ids.h"
#include "tributary/ops/client_names.h"
#include "tributary/ops/json.h"
#include "tributary/ops/report.h"

namespace tributary::ops {

class Session {
 public:
  Report report;

  // Sends nothing yet.
  void open(ClusterOptions options) { cluster_.emplace(std::move(options)); }
  Cluster& cluster();
  TimestampMs now() const;

 private:
  std::optional<Cluster> cluster_;
};

}  // namespace tributary::ops
