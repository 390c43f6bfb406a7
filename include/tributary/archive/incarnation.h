// Clusters that follow each other under one id are its incarnations. When an operator ends a hold
// (link/hold.h), the cluster gets a name that sorts behind all earlier ones, and stores this empty object:
//
//   CLUSTER/incarnation-NUMBER-UNIQUE
//
// A cluster that finds a higher name than its own has been replaced. A start alone claims no name, because a
// stray empty node could then stop the real cluster.
#pragma once
#include <functional>
#include <string>

#include "tributary/archive/object_store.h"

namespace tributary::archive {

// Returns an empty text if the cluster has never been replaced.
Result<std::string> highest_incarnation(const std::string& cluster_id,
                                        const std::function<Result<Listing>(const ListRequest&)>& list);
std::string next_incarnation(std::string_view highest, uint64_t unique);
Status claim_incarnation(ObjectStore& store, const std::string& cluster_id, const std::string& name);

}  // namespace tributary::archive
