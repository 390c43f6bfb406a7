// What the controllers have written about replicas, held against the disks of the brokers.
#pragma once
#include "tributary/control/image.h"
#include "world/cluster.h"
#include "world/ledger.h"

namespace tributary::sim::daemon {

// From the most advanced metadata log. It has all that is committed, and may have more.
control::ImagePtr newest_metadata(const Nodes& controllers);

// Each replica that may become leader has the last record that was acknowledged or read, and two replicas
// have it. This holds while no disk loses data.
void check_in_sync(const Cluster& cluster, Ledger& ledger, const Topic& topic);

}  // namespace tributary::sim::daemon
