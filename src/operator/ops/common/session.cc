#include "tributary/ops/session.h"

#include "tributary/base/assert.h"

namespace tributary::ops {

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
