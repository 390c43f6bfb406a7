// Schemas that a registry has stored.
#pragma once
#include "tributary/schema/schema.h"

namespace tributary::schema {

// Like parse(). But Confluent's registry also stores Avro with defaults that do not fit, and with names such
// as my-db. Records with such a schema must be readable.
Result<SchemaPtr> parse_stored(Type type, std::string_view text, std::vector<Import> imports);

}  // namespace tributary::schema
