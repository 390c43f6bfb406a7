// Other records will get the offsets that a failback cuts, and a group that has committed one of them would
// skip these. So the failback rewinds such groups.
#pragma once
#include "tributary/ops/link_verbs.h"

namespace tributary::ops {

// Changes nothing. Fails if a group that must be rewound has members, and requires --force if a group may
// still commit an offset that is cut. A dry run only warns.
Status check_groups(Session& session, const std::vector<FailbackCut>& cuts,
                    const LinkFailbackOptions& options);

// If a group refuses, the consumer groups before it get their offsets back. Share groups come last, because
// a rewind makes them forget their acknowledgments.
Status rewind_groups(Session& session, const std::vector<FailbackCut>& cuts);

}  // namespace tributary::ops
