// Records as JSON, and back.
//
// It is Protobuf's own JSON, except where filters and columns need something else: fields have their names of
// the .proto file, fields without presence appear also with their default, and all integers are numbers. An
// Any of an unknown type has its bytes in "value".
#pragma once
#include "protobuf/library.h"
#include "protobuf/wire_format.h"

namespace tributary::schema::protobuf {

// How one value of the field is written, if it is not packed.
Wire wire_of(const Field& field);

// `pool` has the extensions, and the types that an Any may name. After a failure, `out` has a part.
Status message_to_json(const pb::DescriptorPool& pool, const Message& type, ByteView bytes, std::string& out);
// Also reads Protobuf's own JSON. It writes the bytes that the library would write, so equal keys stay equal.
Status message_from_json(const pb::DescriptorPool& pool, const Message& type, std::string_view json,
                         std::string& out);

// See Schema::columns(). Bytes are strings in base64.
Result<std::string> columns_of(const Message& type);

}  // namespace tributary::schema::protobuf
