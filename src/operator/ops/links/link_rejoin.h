// Lets mirrors go on whose source has lost records that they have (link/offset_shifts.h).
#pragma once
#include <set>

#include "tributary/ops/link_verbs.h"

namespace tributary::ops {

// Returns the mirrors among `options.topics`, or among all, that have failed for that reason.
Result<std::set<std::string>> find_forked_mirrors(Session& session, const LinkTopicsOptions& options);
// Waits until the brokers have found the forks. A mirror whose source has its records again just goes on.
Result<std::vector<MirrorChange>> rejoin_mirrors(Session& session, const LinkTopicsOptions& options,
                                                 std::set<std::string> topics);

}  // namespace tributary::ops
