// Tells whether the objects under a cluster's id are its own, or those of a cluster that had this id before.
#pragma once
#include <functional>
#include <string>

#include "tributary/archive/object_store.h"
#include "tributary/base/uuid.h"

namespace tributary::archive {

// Returns one of the archived topics if the cluster has none of them, although not all were deleted.
// Otherwise it returns an empty text. Waits for the store.
Result<std::string> find_lost_topic(ObjectStore& store, const std::string& cluster_id,
                                    const std::function<bool(const Uuid&)>& has_topic);

}  // namespace tributary::archive
