// Brokers with a schema registry do not let a link's pattern mirror _schemas into their own.
#pragma once
#include "tributary/link/definition.h"
#include "tributary/ops/links.h"
#include "tributary/wire/schema_topics.h"

namespace tributary::ops {

inline bool spares_schemas(const LinkStatus& running, const link::FlowDefinition& flow,
                           const std::string& topic, std::string_view into) {
  return into == wire::kSchemasTopic && std::ranges::count(flow.topics, topic) == 0 &&
         std::ranges::count(running.partitions, link::kSchemasFlow, &LinkPartition::flow) > 0;
}

}  // namespace tributary::ops
