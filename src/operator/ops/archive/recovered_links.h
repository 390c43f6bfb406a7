// The links into and out of a cluster that is recovered.
#pragma once
#include "tributary/ops/recovery.h"

namespace tributary::ops {

// Returns when each link runs, or has stood still for the session's timeout. Reports those, and the records
// that the cluster's sources no longer have.
Status await_links(Session& session, const RecoverOptions& options);

}  // namespace tributary::ops
