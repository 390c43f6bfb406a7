// A client of the schema registry, and records that name its schemas.
#pragma once
#include "scenarios/site.h"
#include "world/requests.h"

namespace tributary::sim::daemon {

// Returns the body, or the code of the error; 0 if there is no reply.
Json call_registry(const Site& site, int node, const std::string& method, const std::string& target,
                   const Json& body = {});
// Registers a record with the fields `event` and `field_NUMBER`, which may follow all others. Returns its id,
// or 0.
int register_schema(const Site& site, int node, const std::string& subject, int number);
// Returns the number in the schema with this id, or -1 if the registry has none. It must reply.
int number_of_schema(const Site& site, int node, int id, const std::string& subject = "");

std::string value_with_schema(int id, std::string_view event);
// Returns the error of a producer for partition 0.
ErrorCode produce_value(const Site& site, int node, const std::string& topic, std::string_view value);
// Of the records in all partitions.
Ids schema_ids_in(const Operator& cluster, const std::string& topic);

}  // namespace tributary::sim::daemon
