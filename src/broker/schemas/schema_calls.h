// Calls of the schema registry that come over a Kafka connection (registry/through_brokers.h).
#pragma once
#include "schemas/schema_service.h"
#include "shard/request.h"

namespace tributary::broker {

// Responds to the request later. Returns false, and does nothing, if it has no call or there is no registry.
bool answer_schema_call(SchemaService& service, const RequestPtr& request, const wire::UnknownTags& tags);

}  // namespace tributary::broker
