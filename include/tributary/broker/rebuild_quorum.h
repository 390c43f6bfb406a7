// tributaryd --rebuild-quorum: makes a stopped controller the only voter, after the majority is lost for
// good.
#pragma once
#include <string>

#include "tributary/base/clock.h"
#include "tributary/base/result.h"
#include "tributary/config/values.h"

namespace tributary::broker {

struct RebuildReport {
  std::string text;  // lines for people: what the node has, what may be lost, and what to do next
  Status outcome;
};

// Refuses while a controller of the cluster answers. A dry run writes only to an overlay in memory.
RebuildReport rebuild_quorum(const config::Values& values, const Clock& clock, bool dry_run);

}  // namespace tributary::broker
