// The links into and out of a cluster that is recovered.
#pragma once
#include "tributary/ops/recovery.h"

namespace tributary::ops {

// Returns when each link runs, or has stood still for the session's timeout. Reports those, and the records
// that the cluster's sources no longer have.
// `deleted_topics` are those that the cluster had deleted before its loss. Nothing waits for their mirrors.
// Returns whether the links into the cluster run, and miss nothing.
Result<bool> await_links(Session& session, const RecoverOptions& options,
                         const std::vector<std::string>& deleted_topics);

}  // namespace tributary::ops
