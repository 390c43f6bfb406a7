// The settings of a cluster (control/describe_settings.h) are stored whenever they have changed. The offset
// is that of the metadata log, so the highest one counts:
//
//   CLUSTER/settings-OFFSET-UNIQUE.json
#pragma once
#include <string>

#include "tributary/archive/object_store.h"
#include "tributary/base/ids.h"

namespace tributary::archive {

Status store_cluster(ObjectStore& store, const std::string& cluster_id, Offset offset, uint64_t unique,
                     std::string_view description);
// Returns the newest description, or an empty array if there is none.
Result<std::string> read_cluster(ObjectStore& store, const std::string& cluster_id);

}  // namespace tributary::archive
