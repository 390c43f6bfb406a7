// A failback deletes or aborts the records of open transactions, but their coordinators do not learn of that.
// Unless the producers are fenced, they can still commit, and are told that they have succeeded.
#pragma once
#include "tributary/ops/link_verbs.h"

namespace tributary::ops {

// A dry run only names the transactions. With --force, a failure is a warning.
Status fence_open_transactions(Session& session, const std::vector<FailbackCut>& cuts,
                               const LinkFailbackOptions& options);

}  // namespace tributary::ops
