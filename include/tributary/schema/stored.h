// Schemas that a registry has stored.
#pragma once
#include "tributary/schema/schema.h"

namespace tributary::schema {

// Like parse(). But other registries store more: Avro with defaults that do not fit or with names such as
// my-db, Protobuf with unknown options, and JSON Schema with malformed keywords. Records with such a schema
// must be readable.
Result<SchemaPtr> parse_stored(Type type, std::string_view text, std::vector<Import> imports);

}  // namespace tributary::schema
