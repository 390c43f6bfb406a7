// Shows what a failback would save and cut if it began now. The brokers count again when writes have ended.
#pragma once
#include "tributary/ops/link_verbs.h"

namespace tributary::ops {

// Reads only offsets.
Result<std::vector<FailbackCut>> find_cuts(Session& session, const std::vector<LinkReturn>& returns);
// Reads the records, and names the side topics.
Status survey_cuts(Session& session, const std::vector<LinkReturn>& returns, std::vector<FailbackCut>& cuts);

}  // namespace tributary::ops
