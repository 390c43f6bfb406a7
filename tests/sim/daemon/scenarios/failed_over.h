// The state in which scenarios of a failback begin.
#pragma once
#include "scenarios/platform.h"

namespace tributary::sim::daemon {

// Both clusters have the same two records, and the region still accepts writes.
inline void fail_over_orders(Platform& platform) {
  platform.begin();
  const Operator eu = platform.at("eu"), centre = platform.at("central");
  eu.produce("orders", Range{0, 2});
  EVENTUALLY(centre.attempt("topic describe eu.orders"));
  centre.expect_records("eu.orders", Range{0, 2});
  centre.tool("link failover eu");
  EVENTUALLY(eu.attempt("link failback central --dry-run"));
}

}  // namespace tributary::sim::daemon
