// The controller refuses to turn off remote.storage.enable, because consumers could lose records. Only the
// leaders know whether they would.
#pragma once
#include "tributary/ops/client_names.h"
#include "tributary/wire/messages/incremental_alter_configs.h"

namespace tributary::ops {

// Adds kAllRecordsLocalTag to the topics whose tiering the request may turn off, if the disks have all
// records that consumers can read.
void vouch_for_local_records(Cluster& cluster, wire::IncrementalAlterConfigsRequest& request);

}  // namespace tributary::ops
