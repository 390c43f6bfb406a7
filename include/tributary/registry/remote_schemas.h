// Gets a schema from the registry of another cluster.
#pragma once
#include "tributary/client/cluster.h"
#include "tributary/schema/catalog.h"

namespace tributary::registry {

// Like Catalog::find(). It also fails with kUnsupported if the cluster has no registry, and with kDenied
// without the right to the schema or to one that it refers to.
Result<schema::SchemaPtr> fetch_schema(client::Cluster& cluster, const schema::SchemaName& name,
                                       std::string_view subject);

}  // namespace tributary::registry
