// The links into and out of a cluster that is recovered.
#pragma once
#include "tributary/ops/links.h"
#include "tributary/ops/recovery.h"

namespace tributary::ops {

// By the name of the target. It lacks those that do not answer, which is noted.
using Readers = std::map<std::string, LinkStatus>;
Result<Readers> read_readers(Session& session, const RecoverOptions& options);

// Returns when each link runs, or has stood still for the session's timeout. Reports those, and the records
// that the cluster's sources no longer have.
Status await_links(Session& session, const RecoverOptions& options);

}  // namespace tributary::ops
