// Protobuf as a type of schema. Google's library reads and checks the declarations. Records are read and
// written without it, because its messages take memory for every declared field.
#pragma once
#include "tributary/schema/schema.h"

namespace tributary::schema::protobuf {

// `text` is a .proto file, or a FileDescriptorProto in base64. For `is_stored`, see parse_stored().
Result<SchemaPtr> parse(std::string_view text, std::vector<Import> imports, bool is_stored);

}  // namespace tributary::schema::protobuf
